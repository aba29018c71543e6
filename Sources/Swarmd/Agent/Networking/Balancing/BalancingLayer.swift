import Basics
import Logging
import NFTables
import Netlink
import SwarmModel
import SwarmSupport

/// Writes the nftables rules for overlay networks: virtual addresses, published ports, isolation.
///
/// Each change replaces the rules in one transaction, so no packet sees half of them. Call `apply` again if another program
/// has removed the rules.
///
/// Published ports are closed while the engine's own rules are missing. Docker loses its ports in the same flush.
actor BalancingLayer: NetworkLayer {
    private let nodeID: String
    private let routes: RouteConnection
    private let nft: NFTCommand
    private let iptables: IPTablesCommand
    private let transactions: LocalTransactionTracker
    private let removeFlows: @Sendable (StaleFlows) async -> Void
    private let logger: Logger

    private var reservations: PortReservations
    /// Nil until the kernel has been asked.
    private var roundRobin: RoundRobin?
    /// The rules in the kernel; nil if unknown.
    private var applied: Table?
    /// The rules in the kernel that preserve client addresses; nil if unknown.
    private var returnRules: Table?
    private var returnRulesError: String?
    private var destinations = StaleFlows.Destinations()
    private var engineRulesError: String?
    private let engineRulesUpdates = OperationLock()
    /// True until the engine's chains have been checked once.
    private var engineRulesAreUnknown = true
    /// True if another program has removed the engine's rules. Nil until they have been seen, because an engine need not have any.
    private var isFlushed: Bool?
    private var flushRecord: Task<Void, any Error>?

    /// - Parameters:
    ///   - address: the address to reserve published ports on, in network byte order; 0 for all addresses.
    ///   - transactions: tells if another program may have changed the engine's chains.
    ///   - removeFlows: removes outdated UDP entries from connection tracking.
    init(
        nodeID: String, routes: RouteConnection, nft: NFTCommand = NFTCommand(), iptables: IPTablesCommand = IPTablesCommand(),
        transactions: LocalTransactionTracker = LocalTransactionTracker(),
        address: UInt32 = 0,
        removeFlows: @escaping @Sendable (StaleFlows) async -> Void = { _ in }, logger: Logger
    ) {
        self.nodeID = nodeID
        self.routes = routes
        self.nft = nft
        self.iptables = iptables
        self.transactions = transactions
        self.removeFlows = removeFlows
        self.logger = logger
        reservations = PortReservations(address: address, logger: logger)
    }

    /// - Throws: `NFTablesError` if the kernel rejects the rules. The previous ones stay in force.
    func apply(_ networks: NodeNetworks) async throws {
        if roundRobin == nil, !networks.networks.isEmpty { roundRobin = await .supported(by: nft) }
        let addresses = try routes.addresses().map(\.prefix.address)
        let ports = PublishedPort.all(of: networks)
        // Reserve ports before any rule refers to them, and release them after the last rule is gone, so that no other program
        // can bind them in between.
        reservations.reserve(ports)
        let input = RuleInput(networks, nodeID: nodeID, addresses: addresses)
        let wasFlushed = isFlushed == true
        let closed = wasFlushed ? ports : reservations.occupied
        let table = BalancingRules(input, occupied: closed, shared: reservations.shared, roundRobin: roundRobin ?? .counter).table
        let next = StaleFlows.Destinations(input, occupied: closed)
        let earlier = applied
        applied = nil
        try await nft.put(table, after: earlier)
        applied = table
        await updateReturnRules(input)
        reservations.release(except: ports)
        if !networks.networks.isEmpty { await updateEngineRules() }

        let stale = StaleFlows(from: destinations, to: next)
        destinations = next
        if !stale.isEmpty { await removeFlows(stale) }
        recordFlush(isFlushed == true && !ports.isEmpty)
        if wasFlushed != (isFlushed == true) { try await apply(networks) }
    }

    /// Logs a flush once, if it lasts. An engine that starts removes its own rules for a moment.
    private func recordFlush(_ concernsPorts: Bool) {
        guard concernsPorts else {
            flushRecord.take()?.cancel()
            return
        }
        guard flushRecord == nil else { return }
        flushRecord = Task { [logger] in
            try await Task.sleep(for: Timeouts.ofThisHost.connection)
            logger.warning("published ports are closed, because the engine's iptables rules were removed: restart Docker")
        }
    }

    /// Puts the rules before those of a new network, without waiting for the kernel's report. iptables-legacy sends none.
    func engineNetworksChanged() async {
        engineRulesAreUnknown = true
        await updateEngineRules()
    }

    /// Returns true if another program has released a published port.
    func poll() async -> Bool { reservations.reserveReleased() }

    func removeAll() async {
        (applied, returnRules) = (nil, nil)
        flushRecord.take()?.cancel()
        do {
            try await nft.apply(BalancingRules.none.script + ReturnRules.none.script)
        } catch {
            logger.warning("cannot remove nftables rules", metadata: ["error": "\(error)"])
        }
        do {
            try await iptables.apply(EngineFilter(iptables.rules()).removal)
        } catch {
            logger.debug("cannot remove rules from the engine's iptables chains", metadata: ["error": "\(error)"])
        }
        reservations.release(except: [])
        engineRulesAreUnknown = true
        let stale = StaleFlows(from: destinations, to: StaleFlows.Destinations())
        destinations = StaleFlows.Destinations()
        if !stale.isEmpty { await removeFlows(stale) }
    }

    /// Writes the return rules separately, because the other rules must work on kernels that lack support for these.
    private func updateReturnRules(_ input: RuleInput) async {
        let table = ReturnRules(input).table
        let earlier = returnRules
        returnRules = nil
        do {
            try await nft.put(table, after: earlier)
            (returnRules, returnRulesError) = (table, nil)
        } catch is CancellationError {
        } catch {
            if returnRulesError != "\(error)" {
                logger.error(
                    "cannot route replies of services that preserve client addresses",
                    metadata: ["error": "\(error)"])
            }
            returnRulesError = "\(error)"
        }
    }

    /// Lets overlay traffic pass the engine's chains. An engine without `iptables` has no chains and drops nothing.
    private func updateEngineRules() async {
        // Two updates at once would both add what is missing.
        try? await engineRulesUpdates.withoutInterruption { await self.repairEngineRules() }
    }

    private func repairEngineRules() async {
        do {
            let ensure = {
                let filter = try await EngineFilter(self.iptables.rules())
                try await self.iptables.apply(filter.repair)
                let hasRules = try await filter.hasEngineRules(translation: self.iptables.rules(in: "nat"))
                if hasRules || self.isFlushed != nil { self.isFlushed = !hasRules }
                return self.isFlushed != true
            }
            _ =
                try await engineRulesAreUnknown
                ? ensure() : transactions.areIntact("iptables", tables: EngineFilter.tables, check: ensure)
            engineRulesAreUnknown = false
            engineRulesError = nil
        } catch {
            if engineRulesError != "\(error)" {
                logger.warning("cannot add rules to the engine's iptables chains", metadata: ["error": "\(error)"])
            }
            engineRulesError = "\(error)"
        }
    }
}
