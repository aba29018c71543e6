import IPAddresses
import NIOPosix
import Netlink
import SwarmModel

/// Applies a `LinkPlan` to this node's kernel.
///
/// It compares and changes only what differs, so it also repairs changes by other programs. Only links named `swb-*` and `swv-*`
/// are managed. Bridge ports added by the engine get the hairpin mode, and entries learnt by the kernel stay.
///
/// Netlink calls run on NIO's thread pool. Callers must not overlap them.
public struct LinkTable: Sendable {
    let route: RouteConnection

    /// Opens a connection to the calling thread's network namespace.
    public init() throws(NetlinkError) { route = try RouteConnection() }

    /// Applies a plan. An error in one network does not affect the others.
    public func apply(_ plan: LinkPlan) async -> LinkOutcome {
        await onThread { [route] in
            var reconciler = LinkReconciler(route: route, plan: plan)
            return reconciler.run()
        }
    }

    /// Removes all managed links.
    public func removeAll() async -> LinkOutcome { await apply(.empty) }

    public func hasAddress(_ address: IPAddress) async throws(NetlinkError) -> Bool {
        let result: Result<Bool, NetlinkError> = await onThread { [route] in
            Result { () throws(NetlinkError) in
                try route.addresses(ipv6: !address.isIPv4).contains { $0.prefix.address == address }
            }
        }
        return try result.get()
    }

    func onThread<Result: Sendable>(_ work: @escaping @Sendable () -> Result) async -> Result {
        do {
            return try await NIOThreadPool.singleton.runIfActive { work() }
        } catch {
            // The pool rejects cancelled tasks. The work is short, so run it on the calling thread.
            return work()
        }
    }
}

/// The result of applying a `LinkPlan`.
public struct LinkOutcome: Sendable, Equatable {
    /// The number of changes to the kernel.
    public var changes = 0
    public var problems: [Problem] = []

    public struct Problem: Error, Sendable, Equatable, CustomStringConvertible {
        /// Nil if the problem affects all networks.
        public var bridge: String?
        public var error: NetlinkError

        public var description: String { (bridge.map { "\($0): " } ?? "") + "\(error)" }
    }
}
