import FoundationEssentials
import Orchestration
import SwarmModel
import SwarmStore

/// Changes that the leader writes in one transaction. The limits are Swarm mode's; others can write between two transactions.
struct WriteBatch {
    static let countLimit = 200
    static let byteLimit = 3 << 19

    private(set) var changes: [Change] = []
    private var parts = Transaction()
    private var byteCount = 0
    private var joinedNetworks: Set<String> = []

    /// Removes as many changes from the front as fit into one transaction, but at least one.
    ///
    /// - Parameter services: the known versions of services.
    init(taking rest: inout ArraySlice<Change>, services: [String: UInt64]) throws {
        while let change = rest.first, try add(change, services: services) { rest.removeFirst() }
    }

    /// - Returns: false if the transaction would become too large.
    private mutating func add(_ change: Change, services: [String: UInt64]) throws -> Bool {
        var part = Transaction()
        var networks: [String] = []
        switch change {
        case .create(let task), .update(let task):
            try part.put(task)
            if task.isAttachment, case .create = change { networks = task.networks.map(\.networkID) }
        case .deleteTask(let id): part.delete(StoreKey.task(id))
        case .service(let service):
            part.require(StoreKey.service(service.id), modRevision: services[service.id] ?? 0)
            try part.put(service)
        case .deleteService(let id):
            part.require(StoreKey.service(id), modRevision: services[id] ?? 0)
            part.delete(StoreKey.service(id))
        case .peer(let peer): try part.put(peer)
        case .removePeer(let network, let node): part.delete(StoreKey.peer(network, node))
        }
        let size = part.byteCount
        guard changes.isEmpty || changes.count < Self.countLimit && byteCount + size <= Self.byteLimit else { return false }
        changes.append(change)
        parts.conditions += part.conditions
        parts.operations += part.operations
        byteCount += size
        joinedNetworks.formUnion(networks)
        return true
    }

    var transaction: Transaction {
        guard !joinedNetworks.isEmpty else { return parts }
        var transaction = parts
        // Prevents the networks from being removed at the same time.
        for network in joinedNetworks.sorted() { transaction.require(present: StoreKey.network(network)) }
        transaction.put(StoreKey.networkReferences, Data(joinedNetworks.sorted().joined(separator: " ").utf8))
        return transaction
    }
}
