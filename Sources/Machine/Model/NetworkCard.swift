import Foundation
import IPAddresses

/// A further network card of a machine. Machines of one store whose cards have the same subnet are in one ``PrivateNetwork``.
public struct NetworkCard: Sendable, Equatable, Codable {
    /// For example `10.10.0.0/24`.
    public let subnetText: String
    public let mtu: Int
    /// Nil selects a free one.
    public package(set) var address: String?

    enum CodingKeys: String, CodingKey {
        case subnetText = "Subnet"
        case mtu = "MTU"
        case address = "IPAddress"
    }

    public static let maxCount = 4
    public static let mtus = 576...9000

    public init(subnet text: String, mtu: Int? = nil, address: String? = nil) throws(MachineError) {
        let subnet: MachineSubnet
        do { subnet = try MachineSubnet(text, networkAddressMeansFirstHost: true) } catch { throw .failed(error.description) }
        subnetText = subnet.block.description
        self.mtu = mtu ?? 1500
        self.address = address
        guard Self.mtus.contains(self.mtu) else {
            throw .failed("the MTU \(self.mtu) is not between \(Self.mtus.lowerBound) and \(Self.mtus.upperBound)")
        }
        // Elsewhere, `10.10.0.5/24` means a card's own address.
        let written = String(text.prefix { $0 != "/" })
        if address == nil, written != IPv4Address(subnet.block.base).description { self.address = written }
        if let address = self.address, !self.subnet.canHold(address) {
            throw .failed("\(address.printable) is not an assignable address in \(subnetText)")
        }
    }

    /// Parses `SUBNET[,mtu=N][,ip=ADDRESS]`.
    public init(_ text: String) throws(MachineError) {
        let parts = text.lowercased().split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
        var (mtu, address): (Int?, String?)
        for part in parts.dropFirst() {
            if part.hasPrefix("mtu="), let number = Int(part.dropFirst(4)) {
                mtu = number
            } else if part.hasPrefix("ip=") {
                address = String(part.dropFirst(3))
            } else {
                throw .failed("\"\(text.printable)\" is not of the form 10.10.0.0/24,mtu=1400,ip=10.10.0.5")
            }
        }
        try self.init(subnet: parts.first ?? "", mtu: mtu, address: address)
    }

    /// This computer has no address in the subnet.
    public var subnet: MachineSubnet {
        let parsed = (try? MachineSubnet(subnetText, networkAddressMeansFirstHost: true)) ?? MachineSubnet.standard
        return MachineSubnet(gateway: IPv4Address(parsed.block.base), length: parsed.block.length)
    }

    /// Differs from the MAC addresses of the lab network in its third byte.
    package var mac: String { "52:54:01" + (IPv4Address(address ?? "") ?? IPv4Address(0)).machineMAC.dropFirst(8) }

    /// Returns the reason why one machine cannot have these cards; nil if it can.
    ///
    /// - Parameter first: the subnet of its first card, if it is known.
    public static func problem(with cards: [NetworkCard], besides first: MachineSubnet?) -> String? {
        guard cards.count <= maxCount else { return "a machine can have at most \(maxCount) further networks" }
        let subnets = [first?.block].compactMap(\.self) + cards.map(\.subnet.block)
        for (index, subnet) in subnets.enumerated() {
            guard let other = subnets[..<index].first(where: subnet.overlaps) else { continue }
            return "the subnets \(other) and \(subnet) overlap: choose another one"
        }
        return nil
    }
}
