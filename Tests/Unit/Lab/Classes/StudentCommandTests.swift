import LabFile
import Testing

@testable import LabClasses

@Suite struct StudentCommandTests {
    private func arguments(_ line: String, language: String = "en") throws -> String {
        let lab = try #require(TopologyReader.read("name: t\nmachines: {a: none, b: {role: none, create: steps}}").topology)
        let words = line.split(separator: " ").map(String.init)
        let program = try #require(StudentCommand.Program(rawValue: words[0]))
        return try StudentCommand(program, Array(words.dropFirst()), in: lab, language: language).arguments.joined(separator: " ")
    }

    @Test(arguments: [
        ("docker-machine create b --driver=virtualbox --swarm", "create --driver virtualbox --swarm b"),
        ("docker-machine env --swarm a", "env --swarm a"), ("docker-machine rm b", "rm -y b"),
        ("lab fault cut a --for 1m", "fault --for 1m t cut a"), ("lab fault t kill a", "fault t kill a"), ("lab heal", "heal t"),
        ("docker-machine upgrade a --engine-version=28", "upgrade --engine-version 28 a"),
    ])
    func `commands for the student's own lab run`(line: String, expected: String) throws {
        #expect(try arguments(line) == expected)
    }

    @Test(arguments: [
        "docker-machine -s /root/.docker/machine ls", "docker-machine scp /etc/passwd a:", "docker-machine ssh a",
        "docker-machine create --share /:/host b", "docker-machine create -d generic b", "docker-machine create c",
        "docker-machine create", "docker-machine rm a", "docker-machine kill workstation", "docker-machine ls --filter -s=/tmp",
        "docker-machine ip $(id)", "lab run /tmp/x.yaml", "lab fault /tmp/x.yaml kill a", "lab fault kill a --host other",
        "lab status other", "lab heal --instance t-02", "docker-machine upgrade --engine-version /etc/docker.tgz a",
        "docker-machine upgrade --engine-version 28.tgz a",
    ])
    func `everything else is refused`(line: String) { #expect(throws: LabError.self) { try arguments(line) } }

    @Test func `a refusal is in the student's language`() {
        let error = #expect(throws: LabError.self) { try arguments("docker-machine rm a", language: "fr") }
        #expect(error?.description == "en classe, docker-machine rm s'applique à b, pas à « a »")
    }

    @Test func `a spreadsheet reads names as text`() {
        var seat = ClassStatus.Seat(number: 1, phase: .ready, exercise: 3, exercises: 14)
        seat.done = 2
        (seat.shown, seat.missing) = ([1], #"no "web", yet"#)
        let lines = ClassResults.csv([(1, "=1+1", seat), (2, "Zoé", nil)]).split(separator: "\r\n")
        #expect(lines[0].unicodeScalars.first == "\u{FEFF}")
        #expect(lines.dropFirst() == [#"1,"'=1+1",2,14,0,1,0,0,0,"no ""web"", yet""#, #"2,"Zoé",,,,,,,,"#])
    }
}
