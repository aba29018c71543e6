import Foundation
import IPAddresses
import Libvirt
import MachineHost
import MachineModel

/// The libvirt network behind a ``NetworkCard``: a bridge between the machines of one store, without this computer.
///
/// It has no DHCP server, so the store records who has an address: `networks/NETWORK/ADDRESS` contains the machine's name. The network
/// exists as long as one is taken. Callers hold the store's network lock. All calls block.
struct PrivateNetwork: Sendable {
    let card: NetworkCard
    let store: MachineStore

    var name: String { store.libvirtNames.privateNetworkPrefix + card.subnetText.replacing("/", with: "-") }

    private var folder: URL { store.root.appending(path: "networks").appending(path: name) }

    /// The names of machines by address.
    private var owners: [String: String] {
        let addresses = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).filter { !$0.hasPrefix(".") }
        return addresses.reduce(into: [:]) { $0[$1] = try? String(contentsOf: folder.appending(path: $1), encoding: .utf8) }
    }

    /// Starts the network, which is created if necessary.
    func ensure(_ connection: Connection) throws {
        let xml = "<network><name>\(XMLText.escape(name))</name><bridge stp='off' delay='0'/><mtu size='\(card.mtu)'/></network>"
        let network = try connection.network(named: name) ?? connection.defineNetwork(xml: xml)
        if let mtu = XMLReader(try network.xml())?.text(at: "/network/mtu/@size"), Int(mtu) != card.mtu {
            throw MachineError.failed(
                "the network \(card.subnetText) has the MTU \(mtu), not \(card.mtu): use that one, or remove its machines")
        }
        if try !network.isActive { try network.start() }
    }

    /// Returns the card with its address.
    ///
    /// - Parameters:
    ///   - first: the address of the machine's first card. The new one ends with the same number if it can.
    ///   - avoided: addresses that machines will ask for.
    func reserve(for machine: String, like first: String, avoiding avoided: Set<String>) throws -> NetworkCard {
        let subnet = card.subnet
        let taken = Set(owners.filter { $0.value != machine }.keys)
        let alike = subnet.block.base + ((IPv4Address(first)?.number ?? 0) & 0xff)
        let free = ([alike] + subnet.machineRange).map { IPv4Address($0).description }
            .first { subnet.canHold($0) && !taken.contains($0) && !avoided.contains($0) }
        guard let address = card.address ?? free else {
            throw MachineError.failed("all addresses of \(card.subnetText) are taken")
        }
        guard !taken.contains(address) else {
            throw MachineError.failed("the address \(address) is reserved for another machine")
        }
        try MachineStore.makeFolder(folder)
        try Data(machine.utf8).writePrivately(to: folder.appending(path: address))
        var reserved = card
        reserved.address = address
        return reserved
    }

    /// Frees a machine's address, and removes the network with the last one.
    func release(from machine: String, _ connection: Connection) throws {
        for (address, owner) in owners where owner == machine {
            try FileManager.default.removeItem(at: folder.appending(path: address))
        }
        guard owners.isEmpty else { return }
        if let network = try connection.network(named: name) {
            if try network.isActive { try network.destroy() }
            try network.undefine()
        }
        try? FileManager.default.removeItem(at: folder)
    }
}
