import Logging

/// Decides whether the node follows its host to a new address, or has lost the one at which the others know it.
@NodeActor
final class AdvertisedAddress {
    /// True while the node lacks its address. Its containers are cut off meanwhile, and its store does not run.
    private(set) var isLost = false
    private var addressesAtStart = HostAddresses([])
    private let logger: Logger

    nonisolated init(logger: Logger) { self.logger = logger }

    /// Notes the host's addresses at a start of the engine, when Docker's worker would choose among them.
    func recordEngineStart() { addressesAtStart = .current() }

    /// Ends the loss, because the node gives its former address up.
    func forget() { isLost = false }

    /// Puts the host's new address into a membership, and saves that.
    ///
    /// - Returns: the new membership; nil if the address is unchanged, or if this node has to keep its former one.
    func follow(_ membership: Membership, save: (Membership) throws -> Void) throws -> Membership? {
        let moved = membership.isOnlyManager ? nil : membership.moved(to: .current())
        let keepsFormer = moved.map { membership.keepsFormerAddress(after: $0, atEngineStart: addressesAtStart) } ?? false
        if keepsFormer, !isLost {
            logger.error(
                membership.hasStore
                    ? "this manager has lost its vote with its address: give the address back, or demote the node and let it join again"
                    : "this node's containers are cut off with its address: give the address back, or leave the swarm and join it again",
                metadata: ["address": "\(membership.advertiseAddress)"])
        }
        isLost = keepsFormer
        guard let moved, !keepsFormer else { return nil }
        try save(moved)
        logger.notice(
            "this node has a new address",
            metadata: ["old": "\(membership.advertiseAddress)", "new": "\(moved.advertiseAddress)"])
        return moved
    }
}
