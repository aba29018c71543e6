import Basics
import Logging
import NFTables
import Netlink
import SwarmModel
import SwarmSupport

/// Keeps the fast path's rules in step with the networks and their containers. If the kernel rejects them, frames still pass the
/// bridge.
///
/// `apply` returns at once; the rules follow in the background.
actor FastPathLayer: NetworkLayer {
    private let nodeID: String
    private let links: LinkTable
    private let externalChanges: @Sendable () -> AsyncStream<Void>
    private let nft: NFTCommand
    private let logger: Logger

    private var plan = LinkPlan.empty
    /// The rules in the kernel, as far as known.
    private var applied: FastPathRules?
    /// The rules that the kernel rejected last, and how often.
    private var refused: (rules: FastPathRules, count: Int)?
    private let writes = OperationLock()
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    /// - Parameters:
    ///   - links: must not be shared.
    ///   - externalChanges: signals that containers may have joined or left a bridge.
    init(
        nodeID: String, links: LinkTable, externalChanges: @escaping @Sendable () -> AsyncStream<Void>,
        nft: NFTCommand = NFTCommand(), logger: Logger
    ) {
        self.nodeID = nodeID
        self.links = links
        self.externalChanges = externalChanges
        self.nft = nft
        self.logger = logger
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    func apply(_ networks: NodeNetworks) {
        plan = LinkPlan(networks, node: nodeID)
        wake.yield()
    }

    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { for await _ in self.externalChanges() { self.wake.yield() } }
            for await _ in wakes {
                await writeRules()
                // Combine changes that arrive together.
                try? await Task.sleep(for: .milliseconds(200))
            }
            group.cancelAll()
        }
    }

    func removeAll() async {
        plan = .empty
        await writeRules()
    }

    /// Writes the current rules, after any write in progress.
    func writeRules() async { try? await writes.withoutInterruption { await self.write() } }

    private func write() async {
        let plan = plan
        guard let ports = try? await links.containers(of: plan) else {
            // The bridge is being removed, which triggers another update.
            return
        }
        let rules = FastPathRules(plan, ports)
        let refusals = refused?.rules == rules ? refused?.count ?? 0 : 0
        guard refusals < 2 else { return }
        let earlier = rules == applied ? rules.table : nil
        applied = nil
        do {
            try await nft.put(rules.table, after: earlier)
            (applied, refused) = (rules, nil)
        } catch {
            refused = (rules, refusals + 1)
            // The old rules would send frames to containers that are gone.
            try? await nft.put(FastPathRules.none)
            // Usually a container has just been removed, and the next attempt finds other interfaces.
            if refusals == 0 {
                wake.yield()
            } else {
                logger.notice("cannot enable the fast path between containers", metadata: ["error": "\(error)"])
            }
        }
    }
}
