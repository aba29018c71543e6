import DockerAPI
import FoundationEssentials
import Logging
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// Runs the leader's maintenance: it records which nodes are up, changes their roles, removes orphaned store members, replaces the
/// store's keys and finishes certificate rotations.
///
/// Every write is fenced by the leader's term, so a replaced leader that does not know it yet cannot change anything.
struct LeaderLoops: Sendable {
    let nodeID: String
    let fence: Fence
    let objects: ClusterStore
    let members: any StoreMembers
    let view: ClusterView
    let sessions: Sessions
    let orchestration: OrchestrationLoop
    let dataKeys: DataKeyRing
    let now: @Sendable () -> Timestamp
    let logger: Logger
    /// Errors that were logged, so that each appears once.
    private let logged = LoggedErrors()

    /// Runs until cancelled, or until another manager leads.
    func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                while true {
                    try await Task.sleep(for: NodeMonitor.checkInterval)
                    sessions.check(at: now())
                }
            }
            group.addTask {
                try await performing("convert the stored swarm") {
                    try await StoredSwarmMigration(objects: objects, view: view, fence: fence).run()
                }
                try await performing("create the ingress network") {
                    try await objects.createMissingIngress(fence: fence, now: now())
                }
                try await orchestration.run()
            }
            group.addTask {
                for await updates in sessions.updates where !updates.isEmpty {
                    try await record(updates)
                    // Collects updates that follow each other closely into one transaction.
                    try await Task.sleep(for: .milliseconds(50))
                }
            }
            // Role changes may wait for a node without any change in the store, so they are also retried every second.
            let (wakeups, wakeup) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
            group.addTask {
                for await state in view.states() {
                    if let desired = DesiredNodeStates(state) { sessions.update(to: desired) }
                    wakeup.yield()
                }
            }
            group.addTask {
                while true {
                    try await Task.sleep(for: .seconds(1))
                    if view.current?.isChangingRoles == true || sessions.hasReportedFailure(nodeID) { wakeup.yield() }
                }
            }
            group.addTask {
                for await _ in wakeups {
                    try await performing("change roles and certificates") {
                        // Read anew for each attempt.
                        if let state = view.current { try await reconcile(state) }
                    }
                }
            }
            group.addTask {
                while true {
                    try await Task.sleep(for: .seconds(15))
                    try await performing("remove an orphaned store member") { try await removeOrphan() }
                    // The next step may have waited for this removal.
                    wakeup.yield()
                }
            }
            group.addTask {
                while true {
                    try await performing("forget removed nodes") { try await dropExpiredRemovals() }
                    try await Task.sleep(for: .seconds(3600))
                }
            }
            try await group.next()
            group.cancelAll()
        }
    }

    /// Performs a step, and repeats it while the store is unavailable, because a node's report must not be lost.
    ///
    /// Any other error concerns a single object. It is logged, and everything else goes on.
    ///
    /// - Throws: if this manager no longer leads.
    private func performing(_ step: String, _ body: () async throws -> Void) async throws {
        var backoff = Backoff()
        while true {
            do {
                return try await body()
            } catch let error where error.isTemporary {
                if backoff.isNew(error) { logger.warning("cannot \(step), retrying", metadata: ["error": "\(error)"]) }
                try await backoff.wait()
            } catch let error where !error.endsLeadership {
                if logged.insert("\(step) \(error)") {
                    logger.error("cannot \(step)", metadata: ["error": "\(error)"])
                }
                return
            }
        }
    }

    /// Records updates of nodes in one transaction. If one of them cannot be written, the others are written without it.
    private func record(_ updates: [NodeUpdate]) async throws {
        try await performing("record the state of \(updates.count == 1 ? "node \(updates[0].node)" : "nodes")") {
            do {
                let changes = try await objects.write(updates, copies: view.current?.nodes ?? [:], fence: fence, now: now())
                for (old, new) in changes where old.state != new.state { log(new) }
            } catch let error where updates.count > 1 && !error.endsLeadership && !error.isTemporary {
                for update in updates { try await record([update]) }
            } catch let error as APIError where error.status == 400 {
                // The store refuses the report. `docker node inspect` shows why the description is outdated.
                let update = updates[0]
                try await change(update.node) { node in
                    update.applyState(to: &node)
                    if !update.isLost { node.message = error.message }
                }
                throw error
            }
        }
    }

    private func log(_ node: Node) {
        switch node.state {
        case .ready: logger.notice("Node \(node.id)/\(node.address) joined")
        case .unknown: logger.notice("node's state is unknown", metadata: ["node": "\(node.id)", "reason": "\(node.message)"])
        default: logger.notice("node is down", metadata: ["node": "\(node.id)"])
        }
    }

    private func change(_ id: String, _ body: @Sendable (inout Node) -> Void) async throws {
        try await objects.changeNode(id, fence: fence) { node in
            var changed = node
            body(&changed)
            guard changed != node else { return nil }
            changed.touch(now())
            return changed
        }
    }

    /// Applies role changes and certificate rotation to a new state of the swarm.
    private func reconcile(_ state: ClusterState) async throws {
        sessions.expect(state.nodes.keys, forget: state.removed)
        if state.isChangingRoles {
            let plan = RolePlan.actions(
                nodes: state.nodes.values.map(\.value), leader: nodeID, voters: try await members.voters(),
                active: sessions.activeNodes(within: RolePlan.freshness))
            for action in plan { try await perform(action) }
        }
        try await finishRootRotation(state)
        if !state.isChangingRoles { try await replaceStoreKeys(state) }
        if sessions.hasReportedFailure(nodeID) { try await yieldLeadership(state) }
    }

    /// Lets another manager lead while this node's engine has failed. A single manager goes on.
    private func yieldLeadership(_ state: ClusterState) async throws {
        guard
            let successor = RolePlan.successor(
                ofFailed: nodeID, nodes: state.nodes.values.map(\.value), voters: try await members.voters(),
                active: sessions.activeNodes(within: RolePlan.freshness))
        else { return }
        logger.notice("another manager takes over, because this node's engine has failed", metadata: ["member": "\(successor)"])
        try await members.transferLeadership(to: successor)
    }

    private func perform(_ action: RoleAction) async throws {
        logger.notice("changing a role", metadata: ["action": "\(action)"])
        switch action {
        case .promote(let id): try await change(id) { $0.role = .manager }
        case .removeMember(let id, let member):
            try await members.remove(member)
            // The next state triggers the demotion.
            try await change(id) { $0.manager = nil }
        case .demote(let id): try await change(id) { $0.role = .worker }
        case .transferLeadership(let member): try await members.transferLeadership(to: member)
        }
    }

    /// Removes a store member that belongs to no node, because it would count towards the quorum forever.
    func removeOrphan() async throws {
        let voters = try await members.voters()
        let state = try await view.latest().state
        // A node that cannot be read may own the member.
        guard !state.hasUnreadableNodes else { return }
        let nodes = state.nodes.values.map(\.value)
        let active = sessions.activeNodes(within: RolePlan.freshness)
        guard let orphan = RolePlan.orphan(nodes: nodes, leader: nodeID, voters: voters, active: active) else { return }
        logger.notice("removing orphaned store member", metadata: ["member": "\(orphan)"])
        try await members.remove(orphan)
    }

    /// Retires the old root certificate once every node has a certificate of the new one.
    private func finishRootRotation(_ state: ClusterState) async throws {
        guard let next = state.cluster?.nextRoot, let issuer = state.cluster?.newestIssuer, !state.hasUnreadableNodes,
            state.nodes.values.allSatisfy({ $0.value.description.tlsInfo?.issuerPublicKey == issuer })
        else { return }
        let current = try await objects.cluster()
        guard current.value.nextRoot == next else { return }
        var cluster = current.value
        cluster.root = Cluster.Root(pair: next.pair)
        cluster.nextRoot = nil
        // The digest is public, so a leaked token would stay usable with its former secret.
        var generator = SystemRandomNumberGenerator()
        cluster.joinTokens = Swarm.JoinTokens(
            worker: try cluster.newToken(using: &generator), manager: try cluster.newToken(using: &generator))
        cluster.touch(now())
        var transaction = Transaction()
        transaction.require(StoreKey.cluster, modRevision: current.version)
        try transaction.put(cluster)
        try await objects.commit(transaction.fenced(by: fence))
        logger.notice("root certificate rotation finished")
    }

    /// Drops removed nodes whose certificates have expired: they need no revocation any more.
    private func dropExpiredRemovals() async throws {
        let time = now()
        var transaction = Transaction()
        for removed in try await objects.removed().filter({ $0.certificateExpiry < time }).prefix(Transaction.sizeLimit) {
            transaction.delete(StoreKey.removed(removed.id))
        }
        if !transaction.operations.isEmpty { try await objects.commit(transaction.fenced(by: fence)) }
    }
}

extension Error {
    /// True if the store is unavailable, so that the same attempt may succeed later.
    fileprivate var isTemporary: Bool { (self as? APIError).map { $0.status >= 500 } ?? false }
}

extension ClusterState {
    /// True while a node's role differs from its desired role.
    fileprivate var isChangingRoles: Bool { nodes.values.contains { $0.value.desiredRole != $0.value.role } }
}

/// The replacement of the store's keys: see `StoreKeys`.
extension LeaderLoops {
    /// Takes the next step, if there is one and all managers are ready for it.
    ///
    /// The whole progress is in the store, so any leader can continue. A step from an outdated state changes nothing.
    func replaceStoreKeys(_ state: ClusterState) async throws {
        guard let cluster = state.cluster else { return }
        var transaction = Transaction()
        var keys: StoreKeys
        if let present = state.storeKeys {
            // This manager writes the values, so it needs the last keys even while it counts as unreachable.
            guard state.managersBehindStoreKeys.isEmpty, !state.isBehindStoreKeys(nodeID) else { return }
            keys = present.value
            if keys.isBeingReplaced {
                keys.advance()
            } else if !keys.hasNewValues {
                guard dataKeys.keys.newest == keys.dataKeys?.newest else { return }
                try await objects.encryptAgain(fence: fence)
                keys.hasNewValues = true
            } else {
                let former = state.formerKeyHolders
                let root = cluster.signingRoot.pair.certificate
                guard !former.isEmpty || keys.root != root, try await hasSettledMembers(state) else { return }
                logger.notice("replacing the keys of the store", metadata: ["former managers": "\(former)"])
                let authority = try PeerAuthority.create(now: Date(now()))
                keys = keys.introducing(
                    StoreKeys.Pair(
                        authority: Cluster.KeyPair(certificate: authority.certificatePEM, key: authority.keyPEM),
                        data: DataKey().bytes),
                    root: root)
                if state.managers.count == 1 {
                    // No other manager would need the steps between, each of which may restart the store.
                    keys.advance()
                    keys.advance()
                }
                for node in former { transaction.delete(StoreKey.keyStep(node)) }
            }
            transaction.require(StoreKey.keys, modRevision: present.version)
        } else {
            keys = StoreKeys(
                StoreKeys.Pair(authority: cluster.peerAuthority, data: dataKeys.keys.newest.bytes),
                root: cluster.signingRoot.pair.certificate)
            transaction.require(absent: StoreKey.keys)
        }
        transaction.put(StoreKey.keys, try JSONEncoder().encode(keys))
        _ = try await objects.attempt(transaction.fenced(by: fence))
    }

    /// Returns true if no manager is joining, and no former one has a member in the store, which would receive the new keys.
    private func hasSettledMembers(_ state: ClusterState) async throws -> Bool {
        let voters = try await members.voters()
        let known = Set(state.managers.compactMap(\.manager?.member))
        return !state.isManagerJoining(at: now(), voters: voters) && voters.isSubset(of: known)
    }
}

extension ClusterStore {
    /// The maximum size of a transaction that encrypts values again.
    private static let batch = (count: 128, bytes: 1 << 20)

    /// Writes all values once more, which encrypts them with the newest key.
    fileprivate func encryptAgain(fence: Fence) async throws {
        // The leader's record is the fence. It is written anew at each election; `StoreKeys` by the caller.
        // A damaged value stays as it is: it may become readable again.
        var rest = try await entries("").filter { $0.key != Leader.key && $0.key != StoreKey.keys && $0.damage == nil }[...]
        while !rest.isEmpty {
            var batch: [StoreEntry] = []
            var size = 0
            while let entry = rest.first, batch.isEmpty || batch.count < Self.batch.count && size < Self.batch.bytes {
                batch.append(entry)
                size += entry.value.count
                rest.removeFirst()
            }
            while !batch.isEmpty {
                var transaction = Transaction()
                for entry in batch {
                    guard entry.key == StoreKey.version else {
                        transaction.reencrypt(entry)
                        continue
                    }
                    // This stays in the first format, so that any older swarmd can tell that the swarm is too new for it.
                    transaction.require(entry.key, modRevision: entry.modRevision)
                    transaction.put(entry.key, entry.value)
                }
                guard let conflict = try await attempt(transaction.fenced(by: fence)) else { break }
                if conflict.isFencedOff { throw conflict }
                // Changed meanwhile, and thus encrypted with the newest key already.
                batch.removeAll { $0.key == conflict.condition.key }
            }
        }
    }
}
