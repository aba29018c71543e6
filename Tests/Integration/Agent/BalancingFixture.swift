import Glibc
import IPAddresses
import Logging
import NFTables
import Netlink
import NetworkNamespaces
import SwarmModel
import Synchronization

@testable import SwarmAgent
@testable import SwarmAgentTests

/// A node with bridges and containers, and an external client, each in its own network namespace.
///
/// Containers of another node are connected to the same bridge, because the rules do not see the difference.
final class BalancingFixture {
    static let nodeAddress = "192.0.2.1"
    static let clientAddress = "192.0.2.9"

    let node: NetworkNamespace
    let client: NetworkNamespace
    var networks = NodeNetworks()
    private(set) var containers: [String: NetworkNamespace] = [:]
    private var servers: [Greeter] = []
    private var count = 0
    let balancing: BalancingLayer

    /// - Parameter isDockerDesktop: lets nft refuse the expressions that the kernel of Docker Desktop lacks.
    init(isDockerDesktop: Bool = false, _ removeFlows: @escaping @Sendable (StaleFlows) async -> Void = { _ in }) async throws {
        node = try NetworkNamespace()
        client = try NetworkNamespace()
        try await node.run(
            """
            ip link set lo up
            ip link add eth0 type veth peer name eth0 netns \(client.path)
            ip address add \(Self.nodeAddress)/24 dev eth0
            ip link set eth0 up
            sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=1
            """)
        // The client has a route to the overlay networks, so only the rules can keep it out.
        try await client.run(
            """
            ip link set lo up
            ip address add \(Self.clientAddress)/24 dev eth0
            ip link set eth0 up
            ip route add default via \(Self.nodeAddress)
            """)
        var nft = node.program("nft")
        if isDockerDesktop { nft.command = node.program("sh").command + ["-c", Self.nftOfDockerDesktop, "nft"] }
        balancing = BalancingLayer(
            nodeID: NodeNetworks.here, routes: try node.run { try RouteConnection() }, nft: NFTCommand(nft),
            iptables: IPTablesCommand(node.program("iptables")),
            address: Self.loopbackAddress(),
            removeFlows: removeFlows, logger: Logger(label: "fixture") { _ in SwiftLogNoOpLogHandler() })
    }

    /// These are the expressions that are not set in linuxkit/linuxkit, kernel/6.12.x/config-aarch64.
    private static let nftOfDockerDesktop = """
        rules=$(cat)
        if echo "$rules" | grep -Ew 'fib|numgen|quota|socket|synproxy|ipsec' >&2; then exit 1; fi
        echo "$rules" | nft "$@"
        """

    /// Returns a new address each time: tests publish the same ports, and the test process itself reserves them. Several such
    /// processes may run at once, so each begins somewhere else.
    static func loopbackAddress() -> UInt32 {
        let number = fixtures.add(1, ordering: .relaxed).newValue
        return (UInt32(127) << 24 | number).bigEndian
    }

    private static let fixtures = Atomic(UInt32.random(in: 1 << 16..<1 << 23))

    func network(_ id: String, own: String, isIngress: Bool = false, isInternal: Bool = false) async throws {
        try networks.add(network: id, own: own, isIngress: isIngress, isInternal: isInternal)
        guard let address = IPv4Address(cidr: own) else { throw FixtureError("\(own) is no address") }
        try await node.run(
            """
            ip link add swb-\(id) address \(MACAddress(overlay: address)) type bridge
            ip address add \(own) dev swb-\(id)
            ip link set swb-\(id) up
            sysctl -qw net.ipv4.conf.swb-\(id).rp_filter=2
            \(isIngress ? "sysctl -qw net.ipv4.conf.swb-\(id).route_localnet=1" : "")
            """)
    }

    /// Adds a service, with its virtual address on the bridge.
    func service(_ id: String, in network: String, virtualIP: String?, ports: [(UInt32, to: UInt32, String)] = []) async throws {
        try networks.add(
            service: id, in: network, virtualIP: virtualIP,
            ports: ports.map { .init(transport: $0.2, target: $0.to, published: $0.0, publishMode: "ingress") })
        if let virtualIP { try await node.run("ip address add \(virtualIP)/32 dev swb-\(network)") }
    }

    /// Adds a task and its container. The default route uses the first network. Each port answers with the task's name.
    func task(
        _ id: String, of service: String, in places: [(network: String, address: String)], on nodeID: String = NodeNetworks.here,
        tcp: [UInt16] = [], udp: [UInt16] = []
    ) async throws {
        let container = try NetworkNamespace()
        containers[id] = container
        var lines = ["ip link set lo up"]
        for (index, place) in places.enumerated() {
            try networks.add(task: id, of: service, in: place.network, place.address, on: nodeID)
            count += 1
            try await node.run(
                """
                ip link add veth\(count) type veth peer name eth\(index) netns \(container.path)
                ip link set veth\(count) master swb-\(place.network) up
                """)
            lines += ["ip address add \(place.address)/24 dev eth\(index)", "ip link set eth\(index) up"]
            if index == 0, let own = networks.networks[place.network]?.address.split(separator: "/").first {
                lines.append("ip route add default via \(own)")
            }
        }
        try await container.run(lines.joined(separator: "\n"))
        servers += try tcp.map { try Greeter(id, in: container, port: $0) }
        servers += try udp.map { try Greeter(id, in: container, SOCK_DGRAM, port: $0) }
    }

    /// Starts a server that is not a task.
    func serve(_ name: String, in namespace: NetworkNamespace, _ kind: __socket_type = SOCK_STREAM, port: UInt16) throws {
        servers.append(try Greeter(name, in: namespace, kind, port: port))
    }

    /// Enables rules for frames within a bridge, as an engine may do.
    func filterBridges(_ on: Bool) async throws {
        try await node.run("sysctl -qw net.bridge.bridge-nf-call-iptables=\(on ? 1 : 0) || test \(on ? 1 : 0) = 0")
    }

    func apply() async throws { try await balancing.apply(networks) }

    func container(_ id: String) throws -> NetworkNamespace {
        guard let container = containers[id] else { throw FixtureError("no container \(id)") }
        return container
    }
}
