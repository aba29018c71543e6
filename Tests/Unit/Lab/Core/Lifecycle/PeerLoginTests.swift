import Foundation
import LabFakes
import Synchronization
import Testing

@testable import LabCore

/// The key with which the machines of a lab log in to each other.
@Suite struct PeerLoginTests {
    private let lab = "name: peers\nmachines: {Node1: manager, node2: worker}\n"

    private func logins(_ fixture: LabFixture) -> [String] {
        fixture.fleet.state.withLock { $0.logins.sorted() }
    }

    @Test func `all machines get the lab's key, once`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        #expect(logins(fixture) == ["Node1", "node2"])
        let record = try #require(try fixture.store.load("peers")?.logins)
        #expect(record.privateKey.contains("PRIVATE KEY"))
        _ = try await fixture.up(lab)
        #expect(logins(fixture).count == 2)
        // A machine that was added later, or recreated, gets the same key.
        _ = try await fixture.up(lab.replacing("node2: worker", with: "node2: worker, node3: worker"))
        #expect(logins(fixture).count == 5)
        try await fixture.fleet.remove("node2")
        _ = try await fixture.up(lab.replacing("node2: worker", with: "node2: worker, node3: worker"))
        #expect(logins(fixture).count == 8)
        #expect(try fixture.store.load("peers")?.logins?.privateKey == record.privateKey)
    }

    @Test func `the settings apply to the lab's machines only`() {
        let settings = PeerLogins.settings(names: ["Node1", "node2"], addresses: ["192.168.99.102", "192.168.99.101"])
        #expect(settings.contains("\nHost Node1 node2 node1 192.168.99.101 192.168.99.102\n"))
    }

    @Test func `two labs have different keys`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        _ = try await fixture.up("name: others\nmachines: {a: manager, b: worker}\n")
        let keys = fixture.store.labs().compactMap(\.logins?.publicKey)
        #expect(Set(keys).count == 2)
    }

    @Test func `a lab of an older version gets the key, also after a rewind`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        func shiftKey(by seconds: Double) throws {
            var key = try fixture.store.loadUp("peers").logins
            key?.date += seconds
            try fixture.store.record(.loginsChanged(key), for: "peers")
        }
        try fixture.store.record(.loginsChanged(nil), for: "peers")
        let checkpoints = SnapshotManager(try fixture.workspace(lab))
        try await checkpoints.create("old")
        _ = try await fixture.up(lab)
        #expect(logins(fixture).count == 4)
        // The state has whole seconds.
        try shiftKey(by: 2)
        _ = try await checkpoints.rewind(to: "old")
        #expect(logins(fixture).count == 6)
        try await checkpoints.create("new")
        try shiftKey(by: -60)
        _ = try await checkpoints.rewind(to: "new")
        #expect(logins(fixture).count == 6)
    }

    @Test func `machines that a step creates get the key`() async throws {
        let fleet = Mutex<FakeFleet?>(nil)
        let fixture = LabFixture(
            FakeFleet(onHost: { _ in
                for name in ["a", "b"] { fleet.withLock { $0 }?.add(name) }
                return CommandResult(status: 0)
            }))
        defer { fixture.end() }
        fleet.withLock { $0 = fixture.fleet }
        let text =
            "name: t\ndefaults: {role: none, create: steps}\nmachines: {a: {}, b: {}}\nsteps:\n  - {run: create, on: host}\n"
        _ = try await LabRun(fixture.workspace(text)).run()
        #expect(logins(fixture) == ["a", "b"])
    }

    @Test func `a failure is reported and does not fail the lab`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["logins"] }
        let notes = Mutex<[String]>([])
        var workspace = try fixture.workspace(lab)
        workspace.events = { if case .note(let text) = $0 { notes.withLock { $0.append(text) } } }
        _ = try await MachineReconciler(workspace).run()
        #expect(notes.withLock { $0 }.last?.contains("no space left on device. lab up peers tries again") == true)
        #expect(try fixture.store.load("peers")?.logins == nil)
        fixture.fleet.state.withLock { $0.failing = [] }
        _ = try await fixture.up(lab)
        #expect(logins(fixture) == ["Node1", "node2"])
    }
}
