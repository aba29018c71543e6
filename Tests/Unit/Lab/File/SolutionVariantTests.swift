import Testing

@testable import LabFile

@Suite struct SolutionVariantTests {
    private func variants(of command: String) -> [String: String] {
        let step = Step(name: "", action: .run(command, on: .machine("m1")))
        let all = SolutionVariant.all(of: step, machines: ["m1", "w1"])
        return all.reduce(into: [:]) { if case .run(let text, _) = $1.action { $0[$1.name] = text } }
    }

    @Test(arguments: [
        ("kill: [a, b]", ["without a: kill b", "c for a: kill b c", "without b: kill a", "c for b: kill a c"]),
        ("kill: c, process: p", ["a for c: kill a --process p", "without --process: kill c"]),
        ("pause: a, process: p", ["b for a: pause b --process p"]),
        ("cut: a, to: c", ["b for a: cut b --to c", "without --to: cut a"]),
        ("cut: a, from: b", ["without --from: cut a"]),
    ])
    func `a fault hits other machines, and loses each setting that it can do without`(fault: String, expected: [String]) throws {
        let file = "name: t\nmachines: {a: none, b: none, c: none}\nsteps: [{fault: {\(fault)}}]"
        let step = try #require(TopologyReader.read(file).topology?.steps.first)
        let found = SolutionVariant.all(of: step, machines: ["a", "b", "c"]).compactMap { variant in
            if case .fault(let fault) = variant.action { "\(variant.name): \(fault)" } else { nil }
        }
        #expect(found == expected)
    }

    @Test(arguments: [(Fault.Verb.start, ["a", "b"]), (.kill, ["c"])])
    func `only a machine that is off can start, and only one that runs can fail`(verb: Fault.Verb, off: [String]) throws {
        let all = SolutionVariant.all(
            of: Step(name: "", action: .fault(try Fault(verb, ["a", "b"]))), machines: ["a", "b", "c"])
        #expect(all.filter { $0.isPossible(whileOff: off) }.map(\.name) == ["without a", "without b"])
    }

    @Test func `each option is left out, and each value is changed`() {
        #expect(
            variants(of: "docker service update --detach --force --publish-add 8080:80 web") == [
                "without --force": "docker service update --detach  --publish-add 8080:80 web",
                "without --publish-add 8080:80": "docker service update --detach --force  web",
                "8081:80 for 8080:80": "docker service update --detach --force --publish-add 8081:80 web",
                "8080:81 for 8080:80": "docker service update --detach --force --publish-add 8080:81 web",
                "webx for web": "docker service update --detach --force --publish-add 8080:80 webx",
            ])
    }

    @Test func `another machine is named, and another one runs what is not for the whole swarm`() {
        #expect(variants(of: "docker node promote w1") == ["m1 for w1": "docker node promote m1"])
        #expect(variants(of: "docker swarm leave") == ["on w1": "docker swarm leave"])
    }

    @Test func `each command is skipped, but quotes and substitutions stay whole`() {
        let found = variants(of: "echo 'a; b' && sleep 2\nrm $(ls; ls) \\\n  ${machine.w1.ip}")
        #expect(Set(found.keys) == ["without command 1", "without command 2", "'a; b'x for 'a; b'", "on w1"])
        #expect(found["without command 2"] == "echo 'a; b' && sleep 2\n:")
    }

    @Test func `the lines of a file are left out and changed`() {
        let found = variants(of: "cat >a <<'EOF'\nweb:\n  replicas: 3\nEOF\nsync")
        #expect(Set(found.keys) == ["without replicas: 3", "replicas: 4 for replicas: 3", "without command 2", "on w1"])
        #expect(found["replicas: 4 for replicas: 3"] == "cat >a <<'EOF'\nweb:\n  replicas: 4\nEOF\nsync")
    }

    @Test func `a command on another machine is changed, and not the way there`() {
        #expect(Set(variants(of: "ssh w1 sudo systemctl stop docker").keys) == ["dockerx for docker", "on w1"])
    }

    @Test func `equal changes get distinct names`() {
        #expect(variants(of: "docker node rm a a")["ax for a (2)"] == "docker node rm a ax")
    }

    @Test(arguments: ["", "'", "\\", "a $(", "a <<E", "&&", "a&&", "||a", "# a", "a 99999999999999999999", "a\r\nb", "a;\u{301}"])
    func `any text has an end`(command: String) { #expect(variants(of: command).values.allSatisfy { $0.count < 40 }) }
}
