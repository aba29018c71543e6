import IPAddresses

/// The subnet of a network of machines, with this computer's address in it, for example `192.168.99.1/24`.
public struct MachineSubnet: Sendable, Equatable, CustomStringConvertible {
    package let gateway: IPv4Address
    public let block: IPv4Block

    /// 192.168.99.1/24, the first choice for a lab network.
    package static let standard = MachineSubnet(gateway: IPv4Address(0xC0A8_6301), length: 24)

    package init(gateway: IPv4Address, length: Int) {
        self.gateway = gateway
        block = IPv4Block(containing: gateway, length: length)
    }

    /// The numbers of the addresses that machines get: from .100 as in VirtualBox's host-only networks, lower in small subnets.
    package var machineRange: ClosedRange<UInt32> {
        block.length <= 24 ? block.base + 100...block.base + 254 : block.base + 2...block.last - 1
    }

    /// The addresses that a network has DHCP entries for.
    package var preparedAddresses: [IPv4Address] {
        (block.base + 2...machineRange.upperBound).map { IPv4Address($0) }.filter { $0 != gateway }
    }

    /// Returns true if a machine can have this address. The subnet's first and last address and the gateway's are excluded.
    public func canHold(_ text: String) -> Bool {
        guard let address = IPv4Address(text) else { return false }
        return block.hosts.contains(address.number) && address != gateway
    }

    public var description: String { block.text(of: gateway) }
}

extension IPv4Address {
    /// The MAC address of the machine with this address. dnsmasq remembers leases for an hour, and would deny the address to a new
    /// machine with another MAC.
    package var machineMAC: String {
        let bytes: [UInt32] = [0x52, 0x54, 0x00, number >> 16 & 0xff, number >> 8 & 0xff, number & 0xff]
        return bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
    }
}

extension MachineSubnet {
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
        guard let (address, length) = IPv4Block.parse(text), text == "\(address)/\(length)" else { throw .notCIDR(text) }
        guard 16...28 ~= length else { throw .unusable(text, why: "its prefix must be between /16 and /28") }
        let block = IPv4Block(containing: address, length: length)
        guard address.number != block.last else { throw .unusable(text, why: "that is its broadcast address") }
        guard address.isHostAddress else { throw .unusable(text, why: "that is no address for a host") }
        let isNetworkAddress = address.number == block.base
        guard !isNetworkAddress || networkAddressMeansFirstHost else { throw .networkAddress }
        self.init(gateway: isNetworkAddress ? IPv4Address(block.base + 1) : address, length: length)
    }
}
