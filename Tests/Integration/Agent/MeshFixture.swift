import Glibc
import IPAddresses
import Logging
import NFTables
import Netlink
import NetworkNamespaces
import SwarmModel

@testable import SwarmAgent
@testable import SwarmAgentTests

/// Several nodes with containers, and a client, each in its own network namespace. Unlike `BalancingFixture`, it uses real bridges
/// and tunnels.
final class MeshFixture {
    struct Host {
        let namespace: NetworkNamespace
        let links: LinkTable
        let fastPath: FastPathLayer
        let balancing: BalancingLayer
        var underlay: String
        /// This node's address in the ingress network.
        var ingress: String
    }

    static let clientAddress = "10.77.0.9"

    /// The client also connects the nodes with each other.
    let client: NetworkNamespace
    /// The first one is `n1`, with 10.77.0.1, and 10.0.0.2 in the ingress network.
    private(set) var hosts: [Host] = []
    /// The networks as managers know them, without any node's own address.
    var networks = NodeNetworks()
    private var containers: [String: NetworkNamespace] = [:]
    private var greeters: [Greeter] = []
    private var echoes: [Echo] = []
    private var count = 0

    subscript(number: Int) -> Host { hosts[number - 1] }

    init(hosts number: Int) async throws {
        client = try NetworkNamespace()
        try await client.run(
            "ip link set lo up; ip link add lan type bridge; ip link set lan up; ip address add \(Self.clientAddress)/24 dev lan")
        for number in 1...number {
            let namespace = try NetworkNamespace()
            let host = Host(
                namespace: namespace, links: try namespace.run { try LinkTable() },
                fastPath: FastPathLayer(
                    nodeID: "n\(number)", links: try namespace.run { try LinkTable() },
                    externalChanges: { AsyncStream { nil } },
                    nft: NFTCommand(namespace.program("nft")), logger: Self.logger),
                balancing: try Self.balancing(namespace, "n\(number)"), underlay: "10.77.0.\(number)",
                ingress: "10.0.0.\(number + 1)")
            hosts.append(host)
            try await client.run(
                "ip link add n\(number) type veth peer name eth0 netns \(namespace.path); ip link set n\(number) master lan up")
            // Masquerading is usually done by the engine.
            try await namespace.run(
                """
                ip link set lo up
                ip address add \(host.underlay)/24 dev eth0
                ip link set eth0 up
                sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=1
                nft 'table ip engine { chain c { type nat hook postrouting priority srcnat;
                    ip saddr 10.0.0.0/23 oifname != "swb-*" masquerade; }; }'
                """)
        }
        try add(network: "mesh", third: 0, isIngress: true)
    }

    private static func balancing(_ namespace: NetworkNamespace, _ nodeID: String) throws -> BalancingLayer {
        let flows = try namespace.run { try ConntrackConnection() }
        return BalancingLayer(
            nodeID: nodeID, routes: try namespace.run { try RouteConnection() }, nft: NFTCommand(namespace.program("nft")),
            iptables: IPTablesCommand(namespace.program("iptables")),
            address: BalancingFixture.loopbackAddress(), removeFlows: { try? $0.remove(from: flows) },
            logger: logger)
    }

    private static let logger = Logger(label: "fixture") { _ in SwiftLogNoOpLogHandler() }

    /// Adds a network 10.0.<third>.0/24 on all nodes.
    func add(network id: String, third: Int, isIngress: Bool = false, isInternal: Bool = false) throws {
        try networks.add(network: id, own: "10.0.\(third).0/24", isIngress: isIngress, isInternal: isInternal)
        networks.networks[id]?.vni = 4096 + UInt32(third)
        networks.peers[.init(id, NodeNetworks.here)] = nil
        for number in 1...hosts.count {
            networks.add(peer: "n\(number)", in: id, underlay: "10.77.0.\(number)", address: "10.0.\(third).\(number + 1)/24")
        }
    }

    /// Publishes port 80 of a service's tasks as 8080, TCP and UDP.
    func publish(_ id: String, keepsClientAddress: Bool) throws {
        try networks.add(
            service: id, in: "mesh",
            ports: ["tcp", "udp"].map { .init(transport: $0, target: 80, published: 8080, publishMode: "ingress") })
        networks.services[.init("mesh", id)]?.keepsClientAddress = keepsClientAddress
    }

    /// Returns the networks as a node receives them.
    func view(of number: Int) -> NodeNetworks {
        var view = networks
        for id in view.networks.keys { view.networks[id]?.address = networks.peers[.init(id, "n\(number)")]?.address ?? "" }
        return view
    }

    func plan(for number: Int) -> LinkPlan { LinkPlan(view(of: number), node: "n\(number)") }

    /// Applies the networks on all nodes.
    func apply() async throws {
        for (number, host) in zip(1..., hosts) {
            if let problem = await host.links.apply(plan(for: number)).problems.first { throw problem }
            try await host.balancing.apply(view(of: number))
            try await applyFastPath(number)
        }
    }

    func applyFastPath(_ number: Int) async throws {
        await self[number].fastPath.apply(view(of: number))
        await self[number].fastPath.writeRules()
    }

    /// Adds a task and its container on existing bridges. The default route uses the first network.
    func task(_ id: String, of service: String, on number: Int, in places: [(network: String, address: String)]) async throws {
        let (host, container) = (self[number].namespace, try NetworkNamespace())
        containers[id] = container
        var lines = ["ip link set lo up"]
        for (index, place) in places.enumerated() {
            try networks.add(task: id, of: service, in: place.network, place.address, on: "n\(number)")
            count += 1
            try await host.run(
                """
                ip link add veth\(count) mtu 1450 type veth peer name eth\(index) mtu 1450 netns \(container.path)
                ip link set veth\(count) master swb-\(place.network) up
                """)
            let mac = IPv4Address(place.address).map { MACAddress(overlay: $0) }
            lines += [
                "ip link set eth\(index) address \(mac.map { "\($0)" } ?? "") up",
                "ip address add \(place.address)/24 dev eth\(index)",
            ]
            if index == 0, let own = networks.peers[.init(place.network, "n\(number)")]?.address.split(separator: "/").first {
                lines.append("ip route add default via \(own)")
            }
        }
        try await container.run(lines.joined(separator: "\n"))
        greeters += [try Greeter(id, in: container, port: 80), try Greeter(id, in: container, SOCK_DGRAM, port: 80)]
        echoes += [try Echo(in: container, port: 7), try Echo(in: container, SOCK_DGRAM, port: 7)]
    }

    /// Publishes the echo servers of the tasks, at port 7, as 7000, TCP and UDP.
    func publishEcho(_ id: String) {
        networks.services[.init("mesh", id)]?.ports += ["tcp", "udp"].map {
            .init(transport: $0, target: 7, published: 7000, publishMode: "ingress")
        }
    }

    func container(_ id: String) throws -> NetworkNamespace {
        guard let container = containers[id] else { throw FixtureError("no container \(id)") }
        return container
    }

    /// Enables rules for frames within a bridge on all nodes, as an engine may do.
    func filterBridges(_ on: Bool) async throws {
        for host in hosts {
            try await host.namespace.run("sysctl -qw net.bridge.bridge-nf-call-iptables=\(on ? 1 : 0) || test \(on ? 1 : 0) = 0")
        }
    }
}
