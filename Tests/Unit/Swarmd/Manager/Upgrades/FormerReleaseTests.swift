import Checkout
import Foundation
import Orchestration
import SwarmModel
import Testing

@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmNodeRuntime
@testable import SwarmStore

/// Recorded files of former releases, which this one must open: a backup of a swarm, and the record of a node's membership.
@Suite struct FormerReleaseTests {
    private static let releases = ["d5fae4e", "0.1.0", "03b500b", "483fc378", "19af1a04", "06bdfc3c", "9c9f9315"]
    /// The fields that only served mixed releases or a second behaviour.
    private static let retiredFields = ["newestVersion", "isFaithful", "hasHeartbeatPeriod"]

    private func file(_ name: String) -> URL {
        Checkout.file("Tests/Unit/Swarmd/Manager/Upgrades/Recorded/\(name)")
    }

    @Test(arguments: releases) func `no object and no field of a former release is lost`(_ release: String) async throws {
        let store = InMemoryStore()
        try await RestoredSwarm(path: file("\(release).backup").path, unlockKey: nil).fill(store)
        var state = ClusterState()
        for entry in try await store.read(prefix: "").entries {
            state.apply(.put(entry))
            if let written = try rewritten(entry) { #expect(try text(written) == text(entry.value), "\(entry.key)") }
        }
        #expect(state.unreadable == [:])
        #expect(state.cluster != nil && !state.nodes.isEmpty && !state.services.isEmpty && !state.networks.isEmpty)
    }

    @Test(arguments: releases.filter { $0 != "0.1.0" })
    func `a node remembers its membership`(_ release: String)
        throws
    {
        let data = try Data(contentsOf: file("\(release).membership.json"))
        let membership = try JSONDecoder().decode(Membership.self, from: data)
        #expect(membership.hasStore && membership.managers.count == 1)
        #expect(try text(JSONEncoder().encode(membership)) == text(data))
    }

    /// Its service was updated without a change, which only sorted the mounts.
    @Test func `a swarm of version 5 keeps a task that Docker would have replaced`() async throws {
        let store = InMemoryStore()
        try await RestoredSwarm(path: file("06bdfc3c.backup").path, unlockKey: nil).fill(store)
        let (objects, view) = (ClusterStore(store), ControlFixture.view(of: store))
        func isCurrent() async throws -> [Bool] {
            let (state, tasks) = try await view.latest()
            let service = try #require(state.services.values.first).value
            return tasks.values.map { $0.value.isCurrent(of: service, on: nil) }
        }
        #expect(try await isCurrent() == [false])
        #expect(try await objects.cluster().value.spec.taskDefaults?.logDriver != nil)

        var election = Transaction()
        election.put(Leader.key, Data(#"{"nodeID":"a","address":"","memberID":1,"clusterID":1,"term":1}"#.utf8))
        let fence = Fence(modRevision: try await objects.commit(election))
        try await StoredSwarmMigration(objects: objects, view: view, fence: fence).run()
        #expect(try await isCurrent() == [true])
        #expect(try await objects.cluster().value.spec.taskDefaults?.logDriver == nil)
        #expect(try await objects.version() == .current)
    }

    /// Returns an object as this release writes it; nil for entries that are no objects.
    private func rewritten(_ entry: StoreEntry) throws -> Data? {
        func object<Value: Codable>(_: Value.Type) throws -> Data {
            let value: Value = try ClusterStore.decode(entry)
            return try JSONEncoder().encode(value)
        }
        return switch entry.key.split(separator: "/").first {
        case "cluster": try object(Cluster.self)
        case "version": try object(SwarmVersion.self)
        case "keys" where entry.key == StoreKey.keys: try object(StoreKeys.self)
        case "nodes": try object(Node.self)
        case "removed": try object(RemovedNode.self)
        case "services": try object(Service.self)
        case "tasks": try object(TaskRecord.self)
        case "networks": try object(Network.self)
        case "peers": try object(NetworkPeer.self)
        case "secrets", "configs": try object(TaskData.self)
        default: nil
        }
    }

    private func text(_ json: Data) throws -> String {
        let fields = try #require(try JSONSerialization.jsonObject(with: json) as? [String: Any])
        let object = fields.filter { !Self.retiredFields.contains($0.key) }
        return String(decoding: try JSONSerialization.data(withJSONObject: object, options: .sortedKeys), as: UTF8.self)
    }
}
