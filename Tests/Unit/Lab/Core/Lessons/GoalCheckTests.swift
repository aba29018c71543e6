import DockerAPI
import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct GoalCheckTests {
    private static let lab = "name: t\nmachines: {a: {role: none}, b: {role: none}}\n"

    private func message(_ check: String, _ fixture: LabFixture) async throws -> String? {
        let lab = try fixture.workspace(Self.lab + "steps: [{text: x, check: \(check)}]")
        let goal = try #require(lab.topology.steps[0].exercise?.checks[0].goal)
        return try await GoalCheck(lab: lab, goal: goal).difference()?.message["en"]
    }

    @Test func `a machine with a swarm of its own has not joined`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(Self.lab)
        let (a, b) = (try await fixture.fleet.swarm(of: "a"), try await fixture.fleet.swarm(of: "b"))
        try await a.initialize(advertise: "192.168.99.101", listen: "", spec: nil)
        #expect(try await message("{node: a, role: manager}", fixture) == nil)
        #expect(try await message("{node: a, role: worker}", fixture) == "`a` is a manager, not a worker.")
        #expect(try await message("{node: b}", fixture) == "`b` is not part of the swarm yet.")
        try await b.initialize(advertise: "192.168.99.102", listen: "", spec: nil)
        #expect(try await message("{node: b}", fixture)?.hasPrefix("`b` has a swarm of its own") == true)
        try await fixture.fleet.kill("a")
        #expect(try await message("{node: b}", fixture) == "`a` is off: start it.")
    }

    @Test func `the name of a service cannot become Markdown or a variable`() {
        #expect(LessonMessage.code("a`\n${token}") == "`a' $${token}`")
    }
}
