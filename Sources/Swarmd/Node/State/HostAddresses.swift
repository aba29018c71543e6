import DockerAPI
import IPAddresses
import Netlink

/// The addresses of this host's interfaces. Resolves the addresses in `docker swarm init` and `join`, and chooses defaults.
public struct HostAddresses: Sendable, Equatable {
    /// An interface that is up.
    public struct Interface: Sendable, Equatable {
        public enum Kind: Sendable {
            /// A network card.
            case hardware
            /// A bond, VLAN, VPN or the like, and the network card of a container.
            case virtual
            /// A bridge of containers or virtual machines. Other hosts cannot reach it.
            case isolated
            case loopback
        }

        public var name: String
        public var alternativeNames: [String]
        public var kind: Kind
        /// IPv4 addresses first, each family in the system's order.
        public var addresses: [IPAddress]

        public init(
            _ name: String, _ addresses: [IPAddress], alternativeNames: [String] = [], kind: Kind = .hardware
        ) {
            self.name = name
            self.alternativeNames = alternativeNames
            self.kind = kind
            self.addresses = addresses
        }
    }

    /// In the system's order.
    public var interfaces: [Interface]

    public init(_ interfaces: [Interface]) { self.interfaces = interfaces }

    static let defaultPort = 2377

    /// Resolves the address on which the management port is served.
    ///
    /// - Parameter text: an address or an interface, with or without a port.
    func listen(_ text: String) throws -> HostPort {
        guard !text.isEmpty else { throw APIError(400, "invalid ListenAddr \"\": invalid empty address") }
        let address = Self.withoutScheme(text)
        return try resolve(
            HostPort((address.hasPrefix(":") ? "0.0.0.0" : "") + address, defaultPort: Self.defaultPort), allowsAny: true,
            else: "listen address must be an IP address or network interface (with optional port number)")
    }

    /// Parses the address of a manager to join, such as `10.0.0.1`, `node-1:2377` or `tcp://10.0.0.1:2377`.
    static func remote(_ text: String) throws -> HostPort {
        guard let endpoint = HostPort(withoutScheme(text), defaultPort: defaultPort) else {
            throw APIError(400, "invalid remote address: \"\(text)\"")
        }
        return endpoint
    }

    private static func withoutScheme(_ text: String) -> String {
        text.hasPrefix("tcp://") ? String(text.dropFirst("tcp://".count)) : text
    }

    /// Resolves the address and port by which other nodes reach the management port.
    ///
    /// - Parameters:
    ///   - text: empty for the listen address, or the host's only address if the port is served on all.
    ///   - listen: the result of `listen(_:)`.
    ///   - usual: the address or interface to use if `text` is empty.
    func advertise(_ text: String, listen: HostPort, else usual: String? = nil) throws -> HostPort {
        if text.isEmpty, let usual {
            return try resolve(
                HostPort(host: usual, port: listen.port), allowsAny: false,
                else: "default advertise address must be a non-zero IP address or network interface (without a port number)")
        }
        if text.isEmpty { return listen.isAnyAddress ? HostPort(host: try only().description, port: listen.port) : listen }
        return try resolve(
            HostPort(text, defaultPort: listen.port), allowsAny: false,
            else: "advertise address must be a non-zero IP address or network interface (with optional port number)")
    }

    /// Resolves the address for VXLAN traffic between nodes.
    func dataPath(_ text: String, advertise: HostPort) throws -> String {
        guard !text.isEmpty else { return advertise.host }
        return try resolve(
            HostPort(host: text, port: 0), allowsAny: false,
            else: "data path address must be a non-zero IP address or network interface (without a port number)"
        ).host
    }

    /// Returns the interface that has an address; nil if none has, as behind NAT.
    func interface(of address: String) -> String? {
        guard let address = IPAddress(address) else { return nil }
        return interfaces.first { $0.addresses.contains(address) }?.name
    }

    /// Returns the first IPv4 address of an interface that other hosts can reach.
    func address(on interface: String) -> String? {
        interfaces.first { $0.name == interface }?.addresses.first { $0.isIPv4 && $0.isGlobalUnicast }.map { "\($0)" }
    }

    /// Replaces the name of an interface with its address.
    ///
    /// - Parameter refusal: Docker's text for other names.
    private func resolve(_ endpoint: HostPort?, allowsAny: Bool, else refusal: String) throws -> HostPort {
        guard var endpoint else { throw APIError(400, refusal) }
        if let interface = interfaces.first(where: { $0.name == endpoint.host || $0.alternativeNames.contains(endpoint.host) }) {
            guard let address = interface.addresses.first(where: { $0.isIPv4 || !$0.isLinkLocal }) else {
                throw APIError(400, "interface \(endpoint.host) has no usable IPv4 or IPv6 address")
            }
            endpoint.host = "\(address)"
        } else if let address = IPAddress(endpoint.host) {
            endpoint.host = "\(address)"
        } else {
            throw APIError(400, refusal + summary)
        }
        guard allowsAny || !endpoint.isAnyAddress else { throw APIError(400, refusal) }
        return endpoint
    }

    /// The interfaces that a user may have meant, as the end of an error message.
    private var summary: String {
        let known = [Interface.Kind.hardware, .virtual, .loopback].flatMap { kind in interfaces.filter { $0.kind == kind } }
            .compactMap { interface in interface.addresses.first.map { "\(interface.name) (\($0))" } }
        return known.isEmpty ? "" : ": this node has " + known.joined(separator: ", ")
    }

    /// Returns the host's address if there is only one that other hosts can reach.
    ///
    /// Network cards come first, as in Swarm mode. A container has only virtual ones, and some routers have their address on `lo`.
    private func only() throws -> IPAddress {
        for kind in [Interface.Kind.hardware, .virtual, .loopback] {
            let all = interfaces.filter { $0.kind == kind }.flatMap { interface in
                interface.addresses.filter(\.isGlobalUnicast).map { (name: interface.name, address: $0) }
            }
            let candidates = all.contains { $0.address.isIPv4 } ? all.filter { $0.address.isIPv4 } : all
            guard let first = candidates.first else { continue }
            guard let second = candidates.first(where: { $0.address != first.address }) else { return first.address }
            throw APIError(
                400,
                "could not choose an IP address to advertise since this system has multiple addresses on "
                    + (first.name == second.name
                        ? "interface \(first.name) (\(first.address) and \(second.address))"
                        : "different interfaces (\(first.address) on \(first.name) and \(second.address) on \(second.name))"))
        }
        // The client adds that --advertise-addr chooses one.
        throw APIError(400, "could not find the system's IP address")
    }
}

extension IPAddress {
    /// True for addresses that identify one host beyond its own link.
    fileprivate var isGlobalUnicast: Bool { !isAny && !isLoopback && !isLinkLocal && !isMulticast }

    private var isAny: Bool { bytes.allSatisfy { $0 == 0 } }
    fileprivate var isLinkLocal: Bool {
        isIPv4 ? bytes.starts(with: [169, 254]) : bytes[0] == 0xFE && bytes[1] & 0xC0 == 0x80
    }
    private var isMulticast: Bool { isIPv4 ? bytes[0] >= 224 : bytes[0] == 0xFF }
}

extension HostPort {
    /// True for the address that stands for all of a host's.
    var isAnyAddress: Bool { host == "0.0.0.0" || host == "::" }
}

extension HostAddresses {
    /// Returns the interfaces of this host that are up.
    public static func current() -> HostAddresses {
        guard let route = try? RouteConnection(), let links = try? route.links(),
            let addresses = try? route.addresses() + route.addresses(ipv6: true)
        else { return HostAddresses([]) }
        return HostAddresses(links: links, addresses: addresses)
    }

    init(links: [Link], addresses: [InterfaceAddress]) {
        let found = Dictionary(grouping: addresses, by: \.link)
        // A bridge with a network card is part of the host's network.
        let connected = Set(links.filter { $0.kind.map { Self.cards.contains($0) } ?? true }.compactMap(\.master))
        self.init(
            links.filter(\.isUp).map { link in
                let kind: Interface.Kind =
                    switch link.kind {
                    case nil: link.name == "lo" ? .loopback : .hardware
                    case "bridge" where !connected.contains(link.index): .isolated
                    default: .virtual
                    }
                return Interface(
                    link.name, (found[link.index] ?? []).map(\.prefix.address), alternativeNames: link.alternativeNames,
                    kind: kind)
            })
    }

    /// Kinds of links that consist of network cards.
    private static let cards: Set = ["bond", "team", "vlan"]
}
