import Foundation
import LabFakes
import Testing

@testable import LabCore

@Suite struct SuspensionTests {
    let three = "name: three\nmanagers: {count: 1, names: \"m{n}\"}\nworkers: {count: 2, names: \"w{n}\"}\n"

    private func fixture() async throws -> (LabFixture, LabSuspension) {
        let fixture = LabFixture()
        _ = try await fixture.up(three)
        return (fixture, LabSuspension(try fixture.workspace(three), timeout: .seconds(60)))
    }

    private func message(_ body: () async throws -> some Any) async -> String {
        do {
            _ = try await body()
            return "no error"
        } catch { return "\(error)" }
    }

    @Test func `a lab is suspended and resumed`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        #expect(try await suspension.suspend().machines == ["m1", "w1", "w2"])
        #expect(try await fixture.fleet.machines().allSatisfy { $0.state == .saved })
        #expect(fixture.fleet.calls.last == "suspend m1 w1 w2", "all in one call: at one instant")
        #expect(try fixture.store.load("three")?.suspension?.swarm?.members.count == 3)
        let outcome = try await suspension.resume()
        #expect(outcome.machines == ["m1", "w1", "w2"])
        #expect(outcome.recovery != nil)
        #expect(try await fixture.nodes(from: "m1").allSatisfy { $0.isReady })
        #expect(try fixture.store.load("three")?.suspension == nil)
    }

    @Test func `suspend and resume can be repeated`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        #expect(try await suspension.resume().machines == [])
        _ = try await suspension.suspend()
        #expect(try await suspension.suspend().machines == [])
        _ = try await suspension.resume()
        #expect(try await suspension.resume().machines == [])
    }

    @Test func `stopped machines are not suspended`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        try await fixture.fleet.stop("w2")
        #expect(try await suspension.suspend().machines == ["m1", "w1"])
        // w2 was down before, so resume does not wait for its node.
        #expect(try await suspension.resume().machines == ["m1", "w1"])
        for machine in ["m1", "w1"] { try await fixture.fleet.stop(machine) }
        #expect(
            await message { try await suspension.suspend() }
                == "no machine of lab \"three\" is running (m1 is Stopped, w1 is Stopped, w2 is Stopped); start them with lab up three"
        )
        #expect(
            await message { try await suspension.resume() }
                == "no machine of lab \"three\" is suspended (m1 is Stopped, w1 is Stopped, w2 is Stopped); start them with lab up three"
        )
    }

    @Test func `suspend needs a lab that is up`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let suspension = LabSuspension(try fixture.workspace(three))
        #expect(await message { try await suspension.suspend() } == "lab \"three\" is not up (lab up three)")
        #expect(await message { try await suspension.resume() } == "lab \"three\" is not up (lab up three)")
    }

    @Test func `a failed suspension can be repeated or undone`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["suspend"] }
        #expect(
            await message { try await suspension.suspend() } == """
                cannot suspend lab "three": no space left on device
                Try again with lab suspend three, or resume the suspended machines with lab resume three
                """)
        #expect(try await fixture.fleet.machines().map(\.state) == [.saved, .running, .running])
        fixture.fleet.state.withLock { $0.failing = [] }
        // The manager is already suspended, so the health recorded by the first attempt must be saved.
        #expect(try await suspension.suspend().machines == ["w1", "w2"])
        #expect(try fixture.store.load("three")?.suspension?.swarm?.members.count == 3)
        #expect(try await suspension.resume().machines == ["m1", "w1", "w2"])
    }

    @Test func `resume names a node that does not recover`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        _ = try await suspension.suspend()
        fixture.fleet.swarms.state.withLock { $0.late = ["w1": .max, "w2": .max] }
        let impatient = LabSuspension(try fixture.workspace(three), timeout: .milliseconds(200))
        #expect(await message { try await impatient.resume() }.contains("not recovered after 200 ms: w1 is down; w2 is down\n"))
        fixture.fleet.swarms.state.withLock { $0.late = [:] }
        let outcome = try await suspension.resume()
        #expect(outcome.machines == [] && outcome.recovery != nil)
        #expect(try fixture.store.load("three")?.suspension == nil)
    }

    @Test func `up resumes a suspended lab`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        _ = try await suspension.suspend()
        let calls = fixture.fleet.swarms.calls
        let summary = try await fixture.up(three)
        #expect(summary.resumed == ["m1", "w1", "w2"])
        #expect(summary.started == [] && summary.created == [] && summary.swarm == [])
        #expect(fixture.fleet.swarms.calls == calls, "the swarm needs no mending")
        #expect(try fixture.store.load("three")?.suspension == nil)
    }

    @Test func `a suspended lab can be rewound and taken down`() async throws {
        let (fixture, suspension) = try await fixture()
        defer { fixture.end() }
        let checkpoints = SnapshotManager(try fixture.workspace(three))
        try await checkpoints.create("a")
        _ = try await suspension.suspend()
        _ = try await checkpoints.rewind(to: "a")
        #expect(try await fixture.fleet.machines().allSatisfy { $0.state == .running })
        #expect(try fixture.store.load("three")?.suspension == nil)
        _ = try await suspension.suspend()
        #expect(try await fixture.down("three") == ["m1", "w1", "w2"])
    }
}
