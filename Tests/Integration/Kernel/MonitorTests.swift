import IPAddresses
import Netlink
import NetworkNamespaces
import SwarmModel
import Synchronization
import TestRequirements
import Testing

/// Notifications about changes by other programs.
@Suite(.needsRoot, .timeLimit(.minutes(5)))
struct MonitorTests {
    private let host: NetworkNamespace
    private let monitor: NetlinkMonitor

    init() throws {
        let host = try NetworkNamespace()
        self.host = host
        monitor = try host.run { try NetlinkMonitor() }
    }

    /// Returns the first change of a kind and skips others.
    private func first(_ isIt: (NetlinkChange) -> Bool) async -> NetlinkChange? { await monitor.first(where: isIt) }

    @Test func `removals by other programs are reported`() async throws {
        try host.sh("ip link add swb-1 type bridge && ip link set swb-1 up")
        let made = await first { if case .link(let link, false) = $0 { link.name == "swb-1" && link.isUp } else { false } }
        guard case .link(let bridge, _)? = made else {
            Issue.record("no notification about the bridge")
            return
        }
        #expect(bridge.kind == "bridge")
        try host.sh("ip addr add 10.0.1.4/24 dev swb-1 && ip addr del 10.0.1.4/24 dev swb-1")
        let address = InterfaceAddress(link: bridge.index, prefix: try #require(IPPrefix("10.0.1.4/24")))
        #expect(await first { $0 == .address(address, isRemoved: true) } != nil)
        try host.sh("ip neigh add 10.0.1.7 lladdr 02:42:0a:00:01:07 dev swb-1 nud permanent && ip neigh del 10.0.1.7 dev swb-1")
        #expect(
            await first {
                if case .neighbour(let neighbour, true) = $0 { neighbour.address == IPAddress("10.0.1.7") } else { false }
            } != nil)
        try host.sh(
            "ip link add swv-1 master swb-1 type vxlan id 5 dstport 4789 && bridge fdb add 02:42:0a:00:01:07 dev swv-1 master static"
        )
        try host.sh("bridge fdb del 02:42:0a:00:01:07 dev swv-1 master")
        #expect(
            await first {
                if case .forwarding(let entry, true) = $0 { entry.mac == MACAddress("02:42:0a:00:01:07") } else { false }
            } != nil)
        try host.sh("ip link del swb-1")
        #expect(await first { if case .link(let link, true) = $0 { link.index == bridge.index } else { false } } != nil)
    }

    @Test func `an nftables transaction reports its tables`() async throws {
        func next() async -> RulesetChange? {
            guard case .ruleset(let change) = await first({ if case .ruleset = $0 { true } else { false } }) else { return nil }
            return change
        }
        try host.sh("nft 'table inet swarmd { chain a { counter; }; }; table ip other { set s { type ipv4_addr; }; }'")
        let made = await next()
        #expect(made?.tables == ["swarmd", "other"] && made?.program == "nft" && made?.process ?? 0 > 0)
        try host.sh("unshare --pid --fork nft add element ip other s { 10.0.0.1 }")
        let inContainer = await next()
        #expect(inContainer?.tables == ["other"] && inContainer?.process == 1)
        try host.sh("nft flush ruleset")
        #expect(await next()?.tables == ["swarmd", "other"])
    }

    @Test func `a slow reader learns that it missed changes`() async throws {
        let small = try host.run { try NetlinkMonitor(room: 3) }
        // Each round causes more changes than the test reads.
        var read: NetlinkChange?
        while read != .missed, !Task.isCancelled {
            try host.sh("ip link add swb-1 type bridge && ip link set swb-1 up && ip link del swb-1")
            read = await small.first { _ in true }
        }
        // Later changes arrive normally.
        let isHeard = Flag()
        await withDiscardingTaskGroup { group in
            group.addTask { [small] in
                let change = await small.first { if case .link(let link, false) = $0 { link.name == "swb-2" } else { false } }
                #expect(change != nil)
                isHeard.value.store(true, ordering: .relaxed)
            }
            while !isHeard.value.load(ordering: .relaxed), !Task.isCancelled {
                _ = try? host.sh("ip link add swb-2 type bridge && ip link del swb-2")
            }
        }
    }

    @Test func `the monitor ends with its task`() async throws {
        let task = Task { [monitor] in
            var count = 0
            for await _ in monitor { count += 1 }
            return count
        }
        task.cancel()
        #expect(await task.value >= 0)
    }

    private final class Flag: Sendable {
        let value = Atomic(false)
    }
}
