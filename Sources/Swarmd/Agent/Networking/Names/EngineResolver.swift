import IPAddresses
import NFTables
import NIOCore

/// The engine's DNS server in a container. Only this one knows the names in local networks.
struct EngineResolver: Sendable, Equatable {
    /// 127.0.0.11
    static let address = IPv4Address(0x7F00_000B)

    /// The engine chooses them at each start of the container, and redirects port 53 to them.
    private let ports: [PublishedPort]

    /// Returns nil if the container with this process has no resolver.
    init?(process: Int) {
        ports = [.udp, .tcp].compactMap { transport in
            ListeningSocket.all(transport, of: "\(process)").first { $0.address == Self.address }
                .map { PublishedPort(transport: transport, number: $0.port) }
        }
        if ports.isEmpty { return nil }
    }

    /// Returns the place at which the node reaches the resolver of the container with an address.
    static func relay(at container: IPv4Address) -> SocketAddress? {
        try? SocketAddress(ipAddress: "\(container)", port: Int(NameLayer.port))
    }

    /// Returns the chain that opens the relay to the node's addresses, for the container's namespace.
    func relayChain(from node: [IPv4Address]) -> Chain {
        let clients: [FilterText] = node.map { "\($0)" }
        return Chain(
            "relay", hook: "nat hook prerouting priority -101",
            rules: ports.map { port in
                let query: FilterText = "\(word: port.transport.rawValue) dport \(NameLayer.port)"
                return "ip saddr { \(clients.joined(separator: ", ")) } \(query) dnat to \(Self.address):\(port.number)"
            })
    }
}
