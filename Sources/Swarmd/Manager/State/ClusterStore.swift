import DockerAPI
import FoundationEssentials
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmStore

/// A value with its version. An update must name the version that it was made from.
///
/// Copies share the value, because each change of the swarm copies the collections of its objects.
public struct Versioned<Value: Sendable>: Sendable {
    private final class Storage: Sendable {
        let value: Value

        init(_ value: Value) { self.value = value }
    }

    private var storage: Storage
    /// The store's revision at the value's last change.
    public let version: UInt64

    public init(_ value: Value, version: UInt64) {
        storage = Storage(value)
        self.version = version
    }

    public var value: Value {
        get { storage.value }
        set { storage = Storage(newValue) }
    }
}

/// Typed access to the swarm's objects in the store. Store errors are thrown as the API's errors.
public struct ClusterStore: Sendable {
    public let store: any Store

    public init(_ store: any Store) { self.store = store }

    public func cluster(within limit: Duration = defaultStoreTimeout) async throws -> Versioned<Cluster> {
        guard let cluster: Versioned<Cluster> = try await read(StoreKey.cluster, within: limit) else {
            throw APIError.noCluster
        }
        return cluster
    }

    public func version() async throws -> SwarmVersion { try await read(StoreKey.version)?.value ?? .first }

    /// Checks that this swarmd can manage the swarm. If the version is unreadable, for example because the store's keys were replaced
    /// while this manager was away, it counts as supported.
    public func requireSupport() async throws(UnsupportedVersion) {
        guard let version = try? await self.version() else { return }
        try version.requireSupport()
    }

    public func node(_ id: String) async throws -> Versioned<Node>? { try await read(StoreKey.node(id)) }

    public func nodes() async throws -> [Versioned<Node>] { try await all(StoreKey.nodes) }

    /// Returns the objects below a prefix, except those that cannot be read.
    func all<Value: Decodable>(_ prefix: String) async throws -> [Versioned<Value>] {
        try await entries(prefix).compactMap { try? Versioned(Self.decode($0), version: $0.modRevision) }
    }

    /// Removed nodes whose certificates may still be valid.
    public func removed() async throws -> [RemovedNode] { try await all(StoreKey.removed).map(\.value) }

    func read<Value: Decodable>(
        _ key: String, within limit: Duration = defaultStoreTimeout
    ) async throws -> Versioned<Value>? {
        try await mappingErrors { try await store.read(key: key, within: limit) }
            .map { Versioned(try Self.decode($0), version: $0.modRevision) }
    }

    /// Commits changes to objects at the versions that the transaction requires.
    ///
    /// - Throws: `update out of sequence` if one of the objects has changed since; a `StoreConflict` if a fence refuses the commit.
    @discardableResult
    public func commit(_ transaction: Transaction) async throws -> UInt64 {
        try await mappingErrors { try await store.commit(transaction) }
    }

    /// Commits changes, or returns the condition that failed.
    ///
    /// - Returns: nil if the changes were committed.
    public func attempt(_ transaction: Transaction) async throws -> StoreConflict? {
        do {
            try await store.commit(transaction)
            return nil
        } catch let conflict as StoreConflict {
            return conflict
        } catch let error as StoreError {
            throw APIError(error)
        }
    }

    /// Returns all raw entries whose keys begin with a prefix.
    func entries(_ prefix: String) async throws -> [StoreEntry] {
        try await mappingErrors { try await store.read(prefix: prefix) }.entries
    }

    /// Returns a key's raw entry.
    func entry(_ key: String) async throws -> StoreEntry? { try await mappingErrors { try await store.read(key: key) } }

    /// Applies a change to a node, and retries if another change to the node interferes.
    ///
    /// - Parameter change: returns nil to leave the node unchanged.
    /// - Returns: the new value; nil if the node does not exist or was left unchanged.
    @discardableResult
    public func changeNode(
        _ id: String, fence: Fence? = nil, _ change: @Sendable (Node) throws -> Node?
    ) async throws -> Node? {
        while true {
            guard let node = try await node(id), var changed = try change(node.value) else { return nil }
            changed.followUp(on: node.value, version: node.version)
            var transaction = Transaction()
            transaction.require(StoreKey.node(id), modRevision: node.version)
            try transaction.put(changed)
            if let fence { transaction = transaction.fenced(by: fence) }
            do {
                try await store.commit(transaction)
                return changed
            } catch let conflict as StoreConflict where !conflict.isFencedOff {
                continue
            } catch let error as StoreError {
                throw APIError(error)
            }
        }
    }

    private func mappingErrors<Answer>(_ body: () async throws -> Answer) async throws -> Answer {
        do {
            return try await body()
        } catch let error as StoreError {
            throw APIError(error)
        } catch let conflict as StoreConflict where !conflict.isFencedOff {
            throw APIError.outOfSequence
        }
    }

    /// - Throws: `UnreadableObject`.
    static func decode<Value: Decodable>(_ entry: StoreEntry) throws -> Value {
        if let damage = entry.damage { throw UnreadableObject(key: entry.key, reason: damage) }
        do {
            return try JSONDecoder().decode(Value.self, from: entry.value)
        } catch {
            throw UnreadableObject(key: entry.key, reason: "\(error)")
        }
    }
}

extension Transaction {
    mutating func put(_ version: SwarmVersion) throws { put(StoreKey.version, try JSONEncoder().encode(version)) }
    mutating func put(_ node: Node) throws { put(StoreKey.node(node.id), try JSONEncoder().encode(node)) }
    mutating func put(_ cluster: Cluster) throws { put(StoreKey.cluster, try JSONEncoder().encode(cluster)) }
    mutating func put(_ service: Service) throws { put(StoreKey.service(service.id), try JSONEncoder().encode(service)) }
    mutating func put(_ task: TaskRecord) throws { put(StoreKey.task(task.id), try JSONEncoder().encode(task)) }
    mutating func put(_ network: Network) throws { put(StoreKey.network(network.id), try JSONEncoder().encode(network)) }
    mutating func put(_ peer: NetworkPeer) throws {
        put(StoreKey.peer(peer.networkID, peer.nodeID), try JSONEncoder().encode(peer))
    }
    mutating func put(_ data: TaskData) throws { put(StoreKey.data(data.kind, data.id), try JSONEncoder().encode(data)) }
    mutating func put(_ removed: RemovedNode) throws {
        put(StoreKey.removed(removed.id), try JSONEncoder().encode(removed))
    }
}

extension APIError {
    /// Returned by managers without a leader: without one, nothing can be decided.
    public static let noLeader = APIError(StoreError.noLeader)

    static let noCluster = APIError.remote(.notFound, "cluster not found")

    /// An update made from an old version of the object.
    static let outOfSequence = APIError.remote(.unknown, "update out of sequence")

    /// Translates store errors into the messages of Swarm mode's managers, where those have one.
    init(_ error: StoreError) {
        switch error {
        case .noLeader: self = .remote(.unknown, error.description)
        case .timedOut: self = .remote(.deadlineExceeded, "context deadline exceeded")
        case .noSpace, .failed, .compacted: self = .remote(.unknown, error.description)
        case .tooLarge, .invalid: self = .remote(.invalidArgument, error.description)
        case .closed, .unavailable: self = .remote(.unavailable, error.description)
        }
    }
}

extension ClusterStore {
    /// Writes the first objects of a new swarm: the cluster, its first node and the ingress network.
    ///
    /// - Parameter host: the networks of the node's host, which the ingress network avoids.
    public func initialize(_ cluster: Cluster, with node: Node, host: [IPv4Block] = []) async throws {
        var transaction = Transaction()
        transaction.require(absent: StoreKey.cluster)
        try transaction.put(cluster)
        try transaction.put(SwarmVersion.current)
        try transaction.put(node)
        var generator = SystemRandomNumberGenerator()
        let ingress = try Transaction.creating(
            .ingress, id: Identifier.make(using: &generator), now: cluster.createdAt, allocations: nil, cluster: cluster,
            networks: [], nodes: [node], host: host)
        transaction.conditions += ingress.conditions
        transaction.operations += ingress.operations
        try await commit(transaction)
    }

    /// Creates the ingress network in swarms that were set up without one. An ingress network that a user removed stays removed.
    func createMissingIngress(fence: Fence, now: Timestamp) async throws {
        guard try await entry(StoreKey.networkAllocations) == nil else { return }
        var generator = SystemRandomNumberGenerator()
        let transaction = try await Transaction.creating(
            .ingress, id: Identifier.make(using: &generator), now: now, allocations: nil, cluster: cluster().value, networks: [],
            nodes: nodes().map(\.value))
        try await commit(transaction.fenced(by: fence))
    }

    /// Makes a node the only manager, after the store's other members were lost or given up (`docker swarm init
    /// --force-new-cluster`). Former managers that return become workers.
    ///
    /// - Parameter address: the manager's new address; nil if it is unchanged.
    public func makeOnlyManager(_ id: String, member: UInt64, at address: HostPort? = nil, now: Timestamp) async throws {
        var transaction = Transaction()
        for current in try await nodes() {
            var node = current.value
            if node.id == id {
                let endpoint = address?.description ?? node.manager?.address ?? ""
                node.manager = Node.ManagerPart(address: endpoint, member: member, reachability: .reachable)
                (node.role, node.spec.role, node.specBase) = (.manager, NodeRole.manager.rawValue, nil)
                if let address { node.address = address.host }
            } else if node.manager != nil || node.desiredRole == .manager {
                node.manager = nil
                node.role = .worker
                (node.spec.role, node.specBase) = (NodeRole.worker.rawValue, nil)
            } else {
                continue
            }
            node.touch(now)
            transaction.require(StoreKey.node(node.id), modRevision: current.version)
            try transaction.put(node)
        }
        try await commit(transaction)
    }

    /// Applies the options of `docker swarm init` to an existing swarm.
    ///
    /// - Parameter plan: the new swarm that the same options would create.
    public func apply(_ request: SwarmInitRequest, like plan: Cluster, now: Timestamp) async throws {
        let current = try await cluster()
        var cluster = current.value
        var changes = request.spec ?? SwarmSpec()
        if request.autoLockManagers == true { changes.encryption = SwarmSpec.Encryption(autoLockManagers: true) }
        try cluster.change(to: cluster.spec.merging(changes), now: now)
        if request.defaultAddressPool?.isEmpty == false {
            (cluster.defaultAddressPool, cluster.subnetSize) = (plan.defaultAddressPool, plan.subnetSize)
        }
        if request.dataPathPort ?? 0 != 0 { cluster.dataPathPort = plan.dataPathPort }
        guard cluster != current.value else { return }
        cluster.touch(now)
        var transaction = Transaction()
        transaction.require(StoreKey.cluster, modRevision: current.version)
        try transaction.put(cluster)
        try await commit(transaction)
    }
}
