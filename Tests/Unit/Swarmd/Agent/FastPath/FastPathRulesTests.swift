import IPAddresses
import NFTables
import Netlink
import SwarmModel
import Testing

@testable import SwarmAgent

struct FastPathRulesTests {
    /// Two networks on two nodes. Only the first has containers on this node.
    private let plan: LinkPlan

    init() throws {
        var sample = NetworksSample()
        for number in 1...2 { try sample.add(network: number, nodes: 2) }
        for host in [5, 6] { try sample.add(task: "here\(host)", network: 1, host: host, on: 1) }
        for number in 1...2 { try sample.add(task: "there\(number)", network: number, host: 7, on: 2) }
        plan = LinkPlan(sample.all, node: "node-1")
    }

    /// Returns the containers 10.0.1.<host> at the given bridge ports.
    private func links(_ ports: [(name: String, host: Int)], index: Int32 = 7) -> ContainerPorts {
        var found = ContainerPorts()
        found.tunnels = [LinkPlan.tunnel(of: NetworksSample.id(1)): index]
        found.all = ports.map { name, host in
            let mac = MACAddress(overlay: IPv4Address(0x0A00_0100 + UInt32(host)))
            return ContainerPort(bridge: Network.bridge(of: NetworksSample.id(1)), name: name, index: 8, mac: mac)
        }
        return found
    }

    private func rules(_ ports: (name: String, host: Int)...) -> FastPathRules { FastPathRules(plan, links(ports)) }

    @Test func `frames are forwarded to the port of their destination`() {
        let rules = self.rules(("veth2", 6), ("veth1", 5))
        let local = ["02:42:0a:00:01:05 : \"veth1\"", "02:42:0a:00:01:06 : \"veth2\""]
        let remote = ["02:42:0a:00:01:07 : \"swv-network1ab\"", "02:42:0a:00:01:fc : \"swv-network1ab\""]
        #expect(rules.table.elements("containers-swb-network1ab") == local + remote)
        // Frames from other nodes never return to one.
        #expect(rules.table.elements("tunnel-swb-network1ab") == local)
        #expect(rules.table["tunnel-swb-network1ab"] == ["fwd to ether daddr map @tunnel-swb-network1ab"])
    }

    @Test func `order and duplicates of ports do not matter`() {
        #expect(rules(("veth1", 5), ("veth2", 6), ("veth1", 5)) == rules(("veth2", 6), ("veth1", 5)))
    }

    @Test func `addresses seen at two ports are left to the bridge`() {
        #expect(rules(("veth1", 5), ("veth2", 6), ("veth2", 5)) == rules(("veth2", 6)))
    }

    @Test func `a new link with an old name changes the rules`() {
        let ports = [(name: "veth1", host: 5)]
        #expect(FastPathRules(plan, links(ports)) != FastPathRules(plan, links(ports, index: 9)))
    }

    @Test func `chains respect the kernel's device limit`() throws {
        let table = FastPathRules(plan, links((1...600).map { ("veth\($0)", $0) })).table
        #expect(table.chains.map { "\($0.hook ?? "")".split(separator: "veth").count } == [257, 257, 89, 1])
        #expect(Set(table.chains.map(\.name)).count == 4)
        #expect(table.sets.map(\.elements.count) == [602, 600])
    }

    @Test func `without containers there are no rules`() {
        #expect(rules().table == FastPathRules.none)
        #expect(FastPathRules(.empty, links([("veth1", 5)])).table == FastPathRules.none)
    }
}
