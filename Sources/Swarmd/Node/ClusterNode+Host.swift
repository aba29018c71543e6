import FoundationEssentials
import IPAddresses
import SwarmModel

/// Changes of the host's address and firewall.
extension ClusterNode {
    /// Checks the host's address from time to time, until cancelled.
    func followHost() async {
        while !Task.isCancelled {
            try? await Task.sleep(for: .seconds(5))
            guard !Task.isCancelled, case .active(let node) = state else { continue }
            guard await node.record.membership.hasMoved() || hasLostAddress else { continue }
            interruptManagerStart()
            await operations.with { await self.useNewAddress() }
        }
    }

    /// Saves the host's new address in a membership.
    ///
    /// - Returns: the new membership; nil if the address is unchanged, or if this node has to keep its former one.
    func saveAddressChange(of membership: Membership) throws -> Membership? {
        let moved = membership.isOnlyManager ? nil : membership.moved(to: .current())
        let isLost = moved.map { membership.keepsFormerAddress(after: $0, atEngineStart: addressesAtStart) } ?? false
        if isLost, !hasLostAddress {
            logger.error(
                membership.hasStore
                    ? "this manager has lost its vote with its address: give the address back, or demote the node and let it join again"
                    : "this node's containers are cut off with its address: give the address back, or leave the swarm and join it again",
                metadata: ["address": "\(membership.advertiseAddress)"])
        }
        hasLostAddress = isLost
        guard let moved, !isLost else { return nil }
        try files.save(moved)
        logger.notice(
            "this node has a new address",
            metadata: ["old": "\(membership.advertiseAddress)", "new": "\(moved.advertiseAddress)"])
        return moved
    }

    private func useNewAddress() async {
        guard case .active(let node) = state else { return }
        let hadLostAddress = hasLostAddress
        do {
            let moved = try saveAddressChange(of: node.record.membership)
            if let moved { state.updateNode { $0.record.membership = moved } }
            // The store and the management server read their addresses only when they start.
            let stops = moved != nil || hasLostAddress && node.runningManager != nil
            if stops { await stopManager(namingSuccessor: !hasLostAddress) }
            if stops || hasLostAddress != hadLostAddress { report() }
        } catch {
            logger.error("cannot save the node's new address", metadata: ["error": "\(error)"])
        }
        startManager()
    }

    /// Checks a worker's way to the port of Docker's gossip, until cancelled. Managers need that port for their store.
    func followGossipPort() async {
        var probe = GossipProbe(group: group)
        while hasOverlayNetworks, !Task.isCancelled {
            guard state.hasSession, let desired = state.node?.desired else {
                try? await Task.sleep(for: .seconds(1))
                continue
            }
            let managers = desired.managers.values.compactMap { HostPort($0) }
            let isBlocked = desired.role == .worker ? await probe.isBlocked(at: managers) : false
            if let isBlocked, !Task.isCancelled { recordGossipPort(isBlocked: isBlocked) }
            try? await Task.sleep(for: GossipProbe.interval)
        }
    }

    private func recordGossipPort(isBlocked: Bool) {
        guard isBlocked != state.node?.isGossipBlocked else { return }
        state.updateNode { $0.isGossipBlocked = isBlocked }
        report()
        guard isBlocked else { return logger.notice("this node no longer lacks port 7946") }
        logger.warning(
            "this node's containers are cut off from other nodes, because it reaches no manager on port 7946: open it for TCP and UDP"
        )
    }
}
