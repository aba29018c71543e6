import DockerAPI
import IPAddresses
import SwarmModel

/// A port of the routing mesh, open on every node.
struct PublishedPort: Sendable, Hashable, Comparable, CustomStringConvertible {
    enum Transport: String, Sendable, Comparable {
        case sctp, tcp, udp

        static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    var transport: Transport
    var number: UInt16

    static func < (left: Self, right: Self) -> Bool { (left.transport, left.number) < (right.transport, right.number) }

    var description: String { "\(number)/\(transport.rawValue)" }
}

extension PublishedPort {
    /// Returns nil for ports in `host` mode, which the engine publishes, and for ports that have no number yet.
    init?(_ port: PortConfig) {
        guard port.publishMode ?? "ingress" == "ingress", let transport = Transport(rawValue: port.transport ?? "tcp"),
            let number = port.published.flatMap(UInt16.init(exactly:)), number > 0
        else { return nil }
        self.init(transport: transport, number: number)
    }

    /// Returns all published ports of the ingress network.
    static func all(of networks: NodeNetworks) -> Set<PublishedPort> {
        var ports: Set<PublishedPort> = []
        for service in networks.services.values where networks.networks[service.networkID]?.isIngress == true {
            ports.formUnion(service.ports.compactMap(PublishedPort.init))
        }
        return ports
    }

    /// Returns the addresses at which programs of this node use the port, or none if one uses it at every address.
    ///
    /// Many hosts have a DNS server at a single address, such as systemd-resolved at 127.0.0.53.
    func boundAddresses() -> Set<IPv4Address> {
        let addresses = Set(ListeningSocket.all(transport).filter { $0.port == number }.map(\.address))
        // 0.0.0.0 stands for all addresses.
        return addresses.contains(IPv4Address(0)) ? [] : addresses
    }
}
