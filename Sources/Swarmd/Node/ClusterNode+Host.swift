import FoundationEssentials
import SwarmModel

/// Changes of the host's address.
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
    /// - Returns: the new membership; nil if the address is unchanged, or if this manager has to keep its former one.
    func saveAddressChange(of membership: Membership) throws -> Membership? {
        let moved = membership.moved(to: .current())
        let concernsQuorum = moved != nil && membership.hasStore && membership.managers.count > 1
        let isLost = concernsQuorum && membership.isFaithful == true
        if isLost, !hasLostAddress {
            logger.error(
                "this manager has lost its vote with its address: give the address back, or demote the node and promote it again",
                metadata: ["address": "\(membership.advertiseAddress)"])
        }
        hasLostAddress = isLost
        guard let moved, !isLost else { return nil }
        if concernsQuorum { logger.notice("\(Kindness.managerWithNewAddress)") }
        try files.save(moved)
        logger.notice(
            "this node has a new address",
            metadata: ["old": "\(membership.advertiseAddress)", "new": "\(moved.advertiseAddress)"])
        return moved
    }

    private func useNewAddress() async {
        guard case .active(let node) = state else { return }
        do {
            if let moved = try saveAddressChange(of: node.record.membership) {
                state.updateNode { $0.record.membership = moved }
                // The store and the management server read their addresses only when they start.
                await stopManager()
                report()
            } else if hasLostAddress, node.runningManager != nil {
                await stopManager(namingSuccessor: false)
                report()
            }
        } catch {
            logger.error("cannot save the node's new address", metadata: ["error": "\(error)"])
        }
        startManager()
    }
}
