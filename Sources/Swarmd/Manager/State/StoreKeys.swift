import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity

/// The secrets that only managers share: the authority of the store's members, and the key for its values.
///
/// A former manager still knows them, so the leader replaces them. All managers take each step before the next one begins:
///
/// | step | authorities that members trust | certificates, new values |
/// |---|---|---|
/// | `introduce` | both | old |
/// | first `advance` | both | new |
/// | second `advance` | new | new |
///
/// Two managers that are one step apart therefore understand each other. `ClusterState.keySteps` records the progress of each.
public struct StoreKeys: Codable, Sendable, Equatable {
    struct Pair: Codable, Sendable, Equatable {
        /// Signs the certificates of the store's members.
        var authority: Cluster.KeyPair
        /// Encrypts the store's values.
        var data: Data
    }

    private var current: Pair
    private var next: Pair?
    private var isNextInUse = false
    /// Decrypts values that were written before the last replacement.
    private var formerData: Data?
    /// False until the leader has encrypted all values with the new key.
    var hasNewValues = true
    /// Increases with each step.
    public private(set) var step: UInt64 = 1
    /// The swarm's root certificate when the keys were made. A new one replaces the keys too, because it is meant to shut out
    /// whoever has copied a manager.
    let root: String

    init(_ current: Pair, root: String) {
        self.current = current
        self.root = root
    }

    var isBeingReplaced: Bool { next != nil }

    /// Begins a replacement.
    func introducing(_ new: Pair, root: String) -> StoreKeys {
        var keys = StoreKeys(current, root: root)
        (keys.next, keys.formerData, keys.step) = (new, formerData, step + 1)
        return keys
    }

    /// Continues a replacement.
    mutating func advance() {
        guard let next else { return }
        step += 1
        if isNextInUse {
            (formerData, hasNewValues) = (current.data, false)
            (current, self.next) = (next, nil)
        }
        isNextInUse.toggle()
    }

    /// Signs new certificates of members.
    public var issuer: Cluster.KeyPair { (isNextInUse ? next : nil)?.authority ?? current.authority }

    /// The authorities that members trust, PEM, the issuer first.
    public var trustedAuthorities: String {
        let all = [current.authority.certificate] + (next.map { [$0.authority.certificate] } ?? [])
        return (isNextInUse ? all.reversed() : all).joined()
    }

    /// Returns nil if one of the keys is damaged.
    public var dataKeys: DataKeys? {
        let pair = [current.data] + (next.map { [$0.data] } ?? [])
        return DataKeys(bytes: ((isNextInUse ? pair.reversed() : pair) + (formerData.map { [$0] } ?? [])).joined())
    }
}

extension ClusterState {
    /// Returns true if a manager has to take the last step in the replacement of the store's keys.
    public func isBehindStoreKeys(_ manager: String) -> Bool {
        guard let keys = storeKeys?.value else { return false }
        return nodes[manager]?.value.manager != nil && keySteps[manager] != keys.step
    }

    /// Returns true if the keys were replaced without this manager. It cannot decrypt their record then. While the replacement is under way,
    /// it may only be unable to decrypt its own node, which has new values since its return.
    public func lacksStoreKeys(_ manager: String) -> Bool {
        unreadable[StoreKey.keys] != nil || unreadable[StoreKey.node(manager)] != nil
    }

    /// Returns true if it is this manager's turn to take the step, which may restart its member of the store. The leader goes last, so
    /// that its role moves only once.
    public func mayFollowStoreKeys(_ manager: String) -> Bool {
        let waiting = managersBehindStoreKeys
        let next = waiting.first { $0 != leader?.nodeID } ?? waiting.first
        return isBehindStoreKeys(manager) && (next == nil || next == manager)
    }

    /// The managers that have yet to take the last step. Unreachable ones do not hold up the others: they ask another manager for the
    /// keys when they return.
    var managersBehindStoreKeys: [String] {
        managers.filter { $0.manager?.reachability != .unreachable && isBehindStoreKeys($0.id) }.map(\.id)
    }

    /// True until all managers have taken the last step of a replacement. New managers, at step 0, have the present keys already.
    var isReplacingStoreKeys: Bool {
        storeKeys?.value.isBeingReplaced == true || managersBehindStoreKeys.contains { keySteps[$0, default: 0] > 0 }
    }

    /// Returns true if a manager is about to join the store. A replacement of the keys would disturb that.
    ///
    /// - Parameter voters: the store's voting members. Reachability alone cannot tell, because each report of the node overwrites it.
    func isManagerJoining(at time: Timestamp, voters: Set<UInt64>) -> Bool {
        nodes.values.map(\.value).contains { node in
            // A change of the leader leaves nodes in the state `unknown` until they connect again.
            let isPresent = [.ready, .unknown].contains(node.state)
            guard node.role == .manager, isPresent, time < node.updatedAt + Self.joinLimit else { return false }
            guard let part = node.manager else { return true }
            return part.reachability == .unknown || !voters.contains(part.member)
        }
    }

    /// A node that cannot join must not leave the former managers their keys.
    private static let joinLimit: Duration = .seconds(180)

    /// Nodes that know the store's keys and are no managers any more.
    var formerKeyHolders: [String] { keySteps.keys.filter { nodes[$0]?.value.manager == nil }.sorted() }
}
