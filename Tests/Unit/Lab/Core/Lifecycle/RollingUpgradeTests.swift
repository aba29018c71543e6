import LabFakes
import MachineModel
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct RollingUpgradeTests {
    private let fixture = LabFixture()
    private let text = "name: t\nmachines: {w1: {availability: pause}, m1: manager, m2: manager, m3: manager, outside: none}"

    private func upgrade(maxFailures: Int? = nil) async throws -> RollingUpgrade.Report {
        let lab = try fixture.workspace(text)
        var upgrade = EngineUpgrade(to: try EngineSource("28"), machines: lab.topology.machines.map(\.name))
        upgrade.maxFailures = maxFailures
        return try await RollingUpgrade(lab: lab, upgrade: upgrade, timeout: .seconds(2)).run()
    }

    private func availabilities() async throws -> [String] { try await fixture.nodes(from: "m1").map(\.spec.availability) }

    @Test func `the leader is the last manager, and nodes keep their availability`() async throws {
        defer { fixture.end() }
        _ = try await fixture.up(text)
        #expect(try await upgrade().lines.map { $0.split(separator: ":")[0] } == ["m2", "m3", "m1", "w1", "outside"])
        #expect(try await availabilities() == ["active", "active", "active", "pause"])
    }

    @Test func `a limit of failures needs a port to ask`() async throws {
        defer { fixture.end() }
        _ = try await fixture.up(text)
        #expect(try await upgrade(maxFailures: 0).mismatches.map(\.actual) == ["no service publishes a port to ask"])
    }

    @Test func `a node whose engine does not start takes tasks again`() async throws {
        defer { fixture.end() }
        _ = try await fixture.up(text)
        fixture.fleet.state.withLock { $0.failing = ["changeEngine"] }
        await #expect(throws: (any Error).self) { try await upgrade() }
        #expect(try await availabilities() == ["active", "active", "active", "pause"])
    }
}
