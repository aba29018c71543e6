import Foundation
import LabFakes
import Testing

@testable import LabClasses
@testable import LabFile
@testable import LabHosts

struct ClassPlanTests {
    private func plan() -> ClassPlan {
        var plan = ClassPlan(name: "swarm", lab: "/labs/x.yaml", language: "en", port: 8443)
        plan.hosts = ["big1", "big2"].map { .init(name: $0, lab: "/there/x.yaml", isLight: true) }
        plan.add(["anna", "bob", "carla"]) { $0.students.count == 1 ? "big2" : "big1" }
        return plan
    }

    @Test func `students keep their keys when others come`() {
        var plan = plan()
        let before = plan.students
        plan.add(["dora", "Carla ", "bob"]) { _ in "big2" }
        #expect(plan.students.prefix(3) == before[...])
        #expect(plan.students.map(\.name) == ["anna", "bob", "carla", "dora"])
        #expect(plan.students.map(\.number) == [1, 2, 3, 4])
        #expect(Set(plan.students.map(\.key)).count == 4)
        #expect(plan.newcomers(among: ["bob", "bob"]) == ["bob"])
        #expect(plan.newcomers(among: Array(repeating: "", count: 5)) == [""])
    }

    @Test func `only a whole list names the places of a class without names`() {
        var plan = ClassPlan(name: "swarm", lab: "/labs/x.yaml", language: "en", port: 8443)
        plan.add(["", ""]) { _ in "big" }
        #expect(plan.newcomers(among: ["dora"]) == ["dora"])
        plan.add(["anna", "bob", "carla"]) { _ in "big" }
        #expect(plan.students.map(\.name) == ["anna", "bob", "carla"])
    }

    @Test func `each host knows its own students, and where the others are`() {
        var plan = plan()
        plan.hosts[0].address = "https://10.0.0.1:8443"
        plan.students[1].finishedSteps = 5
        let roster = plan.roster(of: plan.hosts[1])
        #expect(roster.students.map(\.name) == ["bob"])
        #expect(roster.students[0].finishedSteps == 5)
        #expect(
            roster.elsewhere == [
                ClassKey.digest(plan.students[0].key): "https://10.0.0.1:8443",
                ClassKey.digest(plan.students[2].key): "https://10.0.0.1:8443",
            ])
        // The other host has not reported its address.
        #expect(plan.roster(of: plan.hosts[0]).elsewhere.isEmpty)
    }

    @Test func `plans are stored for their owner only`() throws {
        let root = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: root) }
        let (plans, plan) = (ClassPlans(root: root), plan())
        #expect(throws: LabError.self) { try plans.find(nil) }
        try plans.save(plan)
        #expect(try plans.find(nil) == plan)
        #expect(throws: LabError.self) { try plans.find("other") }
        let folder = try FileManager.default.attributesOfItem(atPath: root.appending(path: "classes").path)
        #expect(folder[.posixPermissions] as? Int == 0o700)
        try plans.remove("swarm")
        #expect(plans.names.isEmpty)
    }

    @Test func `students go to the host with the largest part of its room left`() throws {
        let host = try #require(RemoteHost("x"))
        let small = try #require(HostReport("0.1.0 4096 64000 2 0.1", of: host))
        let large = try #require(HostReport("0.1.0 32768 64000 8 0.1", of: host))
        var lab = try #require(TopologyReader.read("name: x\nmanagers: 1\nworkers: 2").topology)
        lab.isLight = true
        let rooms = [HostCapacity(small, of: "small", lab: lab), HostCapacity(large, of: "large", lab: lab)]
        #expect(rooms[0].students < rooms[1].students && rooms[0].students > 0)
        #expect(HostCapacity(large, of: "large", lab: lab, present: 90).students < rooms[1].students)
        #expect(rooms[0].limit.contains("\(small.freeMemory) MiB are free"))
        #expect(HostCapacity(large, of: "large", lab: lab, present: 90).limit.contains("CPUs"))
        var load: [String: Int] = [:]
        for _ in 0..<10 { load[HostCapacity.best(of: rooms, load: load) ?? "", default: 0] += 1 }
        #expect(load["small", default: 0] > 0 && load["large", default: 0] > load["small", default: 0])
    }

    @Test(arguments: [
        ("a.csv", Data("Name;Vorname;E-Mail\r\nMüller;Zoë;z@example.test\r\nBob;;\r\n".utf8), ["Müller Zoë", "Bob"]),
        ("a.csv", Data("sep=,\nNr,Prénom,Group\n1,\"Zoë, Z.\",blue\n".utf8), ["Zoë, Z."]),
        ("a.txt", Data("1\tZoë\tz@example.test\n2\tBob\tb@example.test".utf8), ["Zoë", "Bob"]),
        ("a,b.txt", Data("Müller, Zoë\nBob".utf8), ["Müller, Zoë", "Bob"]),
        ("a.txt", Data("anna;bob;carla".utf8), ["anna", "bob", "carla"]),
    ])
    func `lists from spreadsheets are read`(name: String, content: Data, students: [String]) throws {
        let folder = TestFolder.path()
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try content.write(to: folder.appending(path: name))
        #expect(try StudentNames.read(folder.appending(path: name).path) == students)
    }

    /// "Zoë" in Windows-1252, "Иван" in Windows-1251, UTF-16 without a byte order mark, and the start of an Excel workbook.
    @Test(
        arguments: [[0x5A, 0x6F, 0xEB], [0xC8, 0xE2, 0xE0, 0xED], [0x42, 0, 0x6F, 0], [0x50, 0x4B, 3, 4, 0x14, 0]] as [[UInt8]])
    func `a list in another encoding is rejected instead of garbled`(bytes: [UInt8]) throws {
        let file = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(bytes).write(to: file)
        let error = #expect(throws: LabError.self) { try StudentNames.read(file.path) }
        #expect(error?.description.contains(#"save it as "CSV UTF-8""#) == true)
    }

    @Test func `names come from a number, a list or a file`() throws {
        #expect(try StudentNames.read("3") == ["", "", ""])
        #expect(try StudentNames.read("anna, bob ,") == ["anna", "bob"])
        let file = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: file) }
        try Data("\u{FEFF}Anna Müller\r\n\r\n \"Bob\" \r\n".utf8).write(to: file)
        #expect(try StudentNames.read(file.path) == ["Anna Müller", "Bob"])
        #expect(try StudentNames.read("anna;bob") == ["anna", "bob"])
        #expect(throws: LabError.self) { try StudentNames.read("studnets.txt") }
        #expect(throws: LabError.self) { try StudentNames.read("0") }
        #expect(throws: LabError.self) { try StudentNames.read(",") }
    }
}
