import IPAddresses
import NFTables
import Netlink
import NetworkNamespaces
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// Decides which changes reported by the kernel need a repair.
struct RepairTests {
    private let transactions = LocalTransactionTracker()

    @Test func `a managed link that goes down needs a repair`() {
        func needsRepair(_ name: String, isUp: Bool) -> Bool {
            NetlinkChange.link(Link(index: 1, name: name, isUp: isUp), isRemoved: false).needsRepair(ignoring: transactions)
        }
        #expect(needsRepair("swv-mesh", isUp: false) && needsRepair("swb-mesh", isUp: false))
        #expect(!needsRepair("swb-mesh", isUp: true) && !needsRepair("eth0", isUp: false))
    }

    @Test func `a new IPv4 address needs a repair, because it gets the published ports`() throws {
        func needsRepair(_ text: String) throws -> Bool {
            let address = InterfaceAddress(link: 1, prefix: try #require(IPPrefix(text)))
            return NetlinkChange.address(address, isRemoved: false).needsRepair(ignoring: transactions)
        }
        #expect(try needsRepair("192.0.2.7/32"))
        #expect(try !needsRepair("fe80::1/64"))
    }

    @Test func `missed messages need a repair`() {
        #expect(NetlinkChange.missed.needsRepair(ignoring: transactions))
    }

    @Test(.needsRoot)
    func `rules written by other programs need a repair`() async throws {
        let host = try NetworkNamespace()
        var changes = try host.run { try NetlinkMonitor([.nftables]) }.makeAsyncIterator()
        let nft = NFTCommand(host.program("nft"), transactions: transactions)
        var table = BalancingRules.none
        table.chains = [Chain("first", rules: ["accept"])]

        try await nft.apply(table.script)
        #expect(await changes.next()?.needsRepair(ignoring: transactions) == false)
        // The same program, but not started by the tracked command.
        try await NFTCommand(host.program("nft")).apply(table.script)
        #expect(await changes.next()?.needsRepair(ignoring: transactions) == true)
        try await host.run("nft add table inet other")
        #expect(await changes.next()?.needsRepair(ignoring: transactions) == false)

        await #expect(throws: NFTablesError.self) { try await nft.apply("no such thing") }
        try await nft.put(BalancingRules.none)
        #expect(await changes.next()?.needsRepair(ignoring: transactions) == false)
    }
}
