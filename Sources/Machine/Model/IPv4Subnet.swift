import IPAddresses

/// An IPv4 subnet together with the host's address in it, for example `192.168.99.1/24`.
public struct IPv4Subnet: Sendable, Equatable, CustomStringConvertible {
    /// In host byte order.
    package let host: UInt32
    package let prefix: Int

    /// 192.168.99.1/24, the first choice for a lab network.
    package static let standard = IPv4Subnet(host: 0xC0A8_6301, prefix: 24)

    package init(host: UInt32, prefix: Int) {
        self.host = host
        self.prefix = prefix
    }

    package var mask: UInt32 { prefix == 0 ? 0 : ~UInt32(0) << UInt32(32 - prefix) }
    package var network: UInt32 { host & mask }
    var broadcast: UInt32 { network | ~mask }

    /// The first address for machines: .100 as in VirtualBox's host-only networks, lower in small subnets.
    package var firstMachine: UInt32 { prefix <= 24 ? network + 100 : network + 2 }
    package var lastMachine: UInt32 { prefix <= 24 ? network + 254 : broadcast - 1 }

    /// The addresses that a network has DHCP entries for.
    package var preparedAddresses: [UInt32] { (network + 2...min(lastMachine, broadcast - 1)).filter { $0 != host } }

    public func overlaps(_ other: IPv4Subnet) -> Bool {
        let wider = mask & other.mask
        return network & wider == other.network & wider
    }

    /// Returns true if a machine can have this address. The subnet's first and last address and the host's are excluded.
    public func canHold(_ address: String) -> Bool {
        guard let number = Self.number(address) else { return false }
        return number & mask == network && number != network && number != broadcast && number != host
    }

    public var description: String { "\(Self.text(host))/\(prefix)" }

    /// The subnet without the host's address, for example `192.168.99.0/24`.
    public var networkText: String { "\(Self.text(network))/\(prefix)" }

    package static func text(_ address: UInt32) -> String { IPv4Address(address).description }
    package static func number(_ text: String) -> UInt32? { IPv4Address(text)?.number }

    /// Derives the MAC address from the IP address. dnsmasq remembers leases for an hour, and would deny the address to a new
    /// machine with another MAC.
    package static func mac(for address: UInt32) -> String {
        let bytes: [UInt32] = [0x52, 0x54, 0x00, address >> 16 & 0xff, address >> 8 & 0xff, address & 0xff]
        return bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
    }

    /// Returns true for unicast addresses except loopback and 0.0.0.0/8.
    public static func isHostAddress(_ text: String) -> Bool { number(text).map(isUnicast) ?? false }

    private static func isUnicast(_ address: UInt32) -> Bool {
        let first = address >> 24
        return first != 0 && first != 127 && first < 224
    }
}

extension IPv4Subnet {
    /// Reasons why a text is not a subnet for machines.
    public enum Problem: Error, Equatable, CustomStringConvertible {
        /// Not of the form `a.b.c.d/n`.
        case notCIDR(String)
        /// The network's address instead of the host's. The text is docker-machine's.
        case networkAddress
        /// Well-formed, but unusable.
        case unusable(String, why: String)

        public var description: String {
            switch self {
            case .notCIDR(let text): "invalid CIDR address: \(text)"
            case .networkAddress: "host-only cidr must be specified with a host address, not a network address"
            case .unusable(let text, let why): "\(text) cannot be the machines' network: \(why)"
            }
        }
    }

    /// Parses `ADDRESS/PREFIX`, for example `192.168.99.1/24`.
    ///
    /// - Parameters:
    ///   - text: its prefix must be between 16 and 28.
    ///   - networkAddressMeansFirstHost: accepts `192.168.99.0/24` as `192.168.99.1/24` instead of refusing it.
    public init(_ text: String, networkAddressMeansFirstHost: Bool = false) throws(Problem) {
        let halves = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard halves.count == 2, let address = Self.number(halves[0]), let prefix = Int(halves[1]),
            0...32 ~= prefix, halves[1] == String(prefix)
        else { throw .notCIDR(text) }
        guard 16...28 ~= prefix else { throw .unusable(text, why: "its prefix must be between /16 and /28") }
        let given = IPv4Subnet(host: address, prefix: prefix)
        guard address != given.broadcast else { throw .unusable(text, why: "that is its broadcast address") }
        guard Self.isUnicast(address) else { throw .unusable(text, why: "that is no address for a host") }
        guard address == given.network else {
            self = given
            return
        }
        guard networkAddressMeansFirstHost else { throw .networkAddress }
        self.init(host: address + 1, prefix: prefix)
    }
}
