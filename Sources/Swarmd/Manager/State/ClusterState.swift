import SwarmModel
import SwarmStore

/// An in-memory copy of the store's objects, without tasks: they are many and change far more often than the rest.
public struct ClusterState: Sendable {
    public var cluster: Cluster?
    public var version = SwarmVersion.first
    public var nodes: [String: Versioned<Node>] = [:]
    public var removed: Set<String> = []
    public var storeKeys: Versioned<StoreKeys>?
    /// The last step that each node has taken: see `StoreKey.keySteps`.
    var keySteps: [String: UInt64] = [:]
    public var services: [String: Versioned<Service>] = [:]
    public var secrets: [String: Versioned<TaskData>] = [:]
    public var configs: [String: Versioned<TaskData>] = [:]
    public var networks: [String: Versioned<Network>] = [:]
    /// Nodes' own addresses in networks, by `<network>/<node>`.
    public var peers: [String: Versioned<NetworkPeer>] = [:]
    /// The current leader, or the last one while there is none.
    public var leader: Leader?
    /// The entries that guard changes spanning several objects, by their keys; see `StoreKey.portAllocations`.
    var allocations: [String: StoreEntry] = [:]
    /// Objects that cannot be read, by their keys, with the reasons. They count as absent, so that they harm no others.
    public private(set) var unreadable: [String: String] = [:]
    /// The store's revision of the newest change included.
    public var revision: UInt64 = 0
    /// Incremented when a node, a service or a network changes.
    public var topology: UInt64 = 0

    /// Services that are not marked as removed, in order of their IDs.
    var livingServices: [Versioned<Service>] { services.inOrder.filter { !$0.value.isRemoved } }

    /// Returns all secrets or all configs, in order of their IDs.
    func data(_ kind: TaskData.Kind) -> [Versioned<TaskData>] {
        switch kind {
        case .secret: secrets.inOrder
        case .config: configs.inOrder
        }
    }

    /// Returns the nodes in a network, in order of their IDs.
    func peers(of network: String) -> [NetworkPeer] { peers.inOrder.map(\.value).filter { $0.networkID == network } }

    /// Managers, in order of their IDs.
    public var managers: [Node] {
        nodes.values.lazy.map(\.value).filter { $0.manager != nil }.sorted { $0.id < $1.id }
    }

    mutating func apply(_ change: StoreChange) {
        do {
            try read(change)
            unreadable[change.key] = nil
        } catch {
            try? read(.delete(key: change.key))
            unreadable[change.key] = (error as? UnreadableObject)?.reason ?? "\(error)"
        }
    }

    /// Warnings for `docker info`.
    public var warnings: [String] {
        guard !unreadable.isEmpty else { return [] }
        let keys = unreadable.keys.sorted()
        let rest = keys.count > 3 ? " and \(keys.count - 3) more" : ""
        return [
            "WARNING: Ignoring objects of the swarm that a later version of swarmd wrote or that are damaged: "
                + keys.prefix(3).joined(separator: ", ") + rest
        ]
    }

    /// True if `nodes` is not complete.
    var hasUnreadableNodes: Bool { unreadable.keys.contains { $0.hasPrefix(StoreKey.nodes) } }

    private mutating func read(_ change: StoreChange) throws {
        switch change.key {
        case StoreKey.cluster: if case .put(let entry) = change { cluster = try ClusterStore.decode(entry) }
        case StoreKey.version: if case .put(let entry) = change { version = try ClusterStore.decode(entry) }
        case Leader.key: if case .put(let entry) = change { leader = try ClusterStore.decode(entry) }
        case StoreKey.keys:
            if case .put(let entry) = change {
                storeKeys = Versioned(try ClusterStore.decode(entry), version: entry.modRevision)
            }
        default: try readIntoCollections(change)
        }
    }

    private mutating func readIntoCollections(_ change: StoreChange) throws {
        guard let slash = change.key.firstIndex(of: "/") else { return }
        let id = String(change.key[change.key.index(after: slash)...])
        func value<Value: Decodable>() throws -> Versioned<Value>? {
            guard case .put(let entry) = change else { return nil }
            return Versioned(try ClusterStore.decode(entry), version: entry.modRevision)
        }
        switch change.key[...slash] {
        case StoreKey.nodes, StoreKey.services, StoreKey.networks: topology += 1
        default: break
        }
        switch change.key[...slash] {
        case StoreKey.nodes: nodes[id] = try value()
        case StoreKey.services: services[id] = try value()
        case StoreKey.all(.secret): secrets[id] = try value()
        case StoreKey.all(.config): configs[id] = try value()
        case StoreKey.networks: networks[id] = try value()
        case StoreKey.peers: peers[id] = try value()
        case StoreKey.allocations:
            if case .put(let entry) = change { allocations[entry.key] = entry } else { allocations[change.key] = nil }
        case StoreKey.keySteps:
            if case .put(let entry) = change {
                keySteps[id] = UInt64(String(decoding: entry.value, as: UTF8.self)) ?? 0
            } else {
                keySteps[id] = nil
            }
        case StoreKey.removed:
            if case .put = change { removed.insert(id) } else { removed.remove(id) }
        case StoreKey.tasks:
            // `ClusterView` keeps the tasks.
            if case .put(let entry) = change, let damage = entry.damage { throw UnreadableObject(key: entry.key, reason: damage) }
        default: break
        }
    }
}

extension Dictionary where Key == String {
    /// The values, in order of their keys.
    var inOrder: [Value] { sorted { $0.key < $1.key }.map(\.value) }
}
