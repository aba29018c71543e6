import Foundation
import IPAddresses
import Libvirt
import MachineHost
import MachineModel

/// The libvirt network of the machines. Each machine has an address reservation, so its address never changes.
///
/// Each store has one, and one more for each other subnet that machines ask for. It is created with its first machine and removed with
/// its last one. All calls block.
struct LabNetwork: Sendable {
    let network: Network
    let subnet: MachineSubnet

    /// An address that the network's DHCP server gives to a MAC address.
    struct Address: Sendable, Equatable {
        /// The machine that has the address; nil if it is free.
        var name: String?
        var mac: String
        var address: String
        /// True if the entry exists whether or not a machine has the address.
        var isPrepared: Bool
    }

    /// A machine's name and addresses in the network.
    struct Reservation: Sendable, Equatable {
        var name: String
        var mac: String
        var address: String
    }

    /// Returns the network, started if necessary. Only a store's own network is created if it does not exist.
    ///
    /// - Parameters:
    ///   - cidr: the required subnet; nil selects 192.168.99.1/24, or the next free one.
    ///   - avoiding: subnets that do not count as free, unless there is no other.
    static func ensure(_ connection: Connection, name: String, cidr: MachineSubnet?, avoiding: [MachineSubnet] = []) throws
        -> LabNetwork
    {
        if let existing = try connection.network(named: name) {
            let found = try LabNetwork(existing)
            if try !existing.isActive { try found.start() }
            if let cidr, cidr != found.subnet {
                throw MachineError.failed(
                    "the libvirt network \"\(name)\" has the subnet \(found.subnet), not \(cidr): "
                        + "remove its machines, or use \(found.subnet)")
            }
            return found
        }
        guard isOwn(name) else {
            throw MachineError.failed(
                "there is no libvirt network \"\(name)\": \"virsh net-list --all\" lists the existing ones")
        }
        let subnet = try cidr ?? freeSubnet(connection, avoiding: avoiding)
        for other in try connection.networks() where try other.isActive {
            guard let taken = Self.subnet(inXML: try other.xml()), taken.block.overlaps(subnet.block) else { continue }
            throw MachineError.failed(
                "the subnet \(subnet.block) overlaps \(taken) of the libvirt network \"\(other.name)\": choose another subnet, "
                    + "or remove the machines of that network")
        }
        let network = try connection.defineNetwork(xml: xml(name: name, subnet: subnet))
        do {
            try network.start()
            try network.setAutostart(true)
        } catch {
            try? network.undefine()
            guard let route = blockingRoute(to: subnet) else { throw explaining(error) }
            throw MachineError.failed(
                "the machines' network cannot have the subnet \(subnet.block), because this computer reaches it through "
                    + "\(route.interface), perhaps a VPN: choose another subnet (--libvirt-cidr; in a lab file: network), or none to get a free one"
            )
        }
        return LabNetwork(network: network, subnet: subnet)
    }

    /// Returns the name of a store's open network for a subnet or an address. Its first network takes whatever no other one has, if it can.
    static func name(for cidr: MachineSubnet?, address: String?, in store: MachineStore, _ connection: Connection) throws
        -> String
    {
        let first = store.network
        guard cidr != nil || address != nil else { return first }
        func fits(_ subnet: MachineSubnet) -> Bool { cidr.map { $0 == subnet } ?? subnet.canHold(address ?? "") }
        let own = try connection.networks().filter { network in
            let name = network.name
            return (name == first || name.hasPrefix("\(first)+") || store.libvirtNames.owns(network: name))
                && !store.isClosed(network: name)
        }
        if let found = try own.first(where: { try subnet(inXML: $0.xml()).map(fits) ?? false }) { return found.name }
        guard let cidr, own.contains(where: { $0.name == first }) else { return first }
        return "\(first)+\(cidr.description.replacing("/", with: "-"))"
    }

    /// The route that keeps libvirt from starting a network with this subnet.
    private static func blockingRoute(to subnet: MachineSubnet) -> KernelRoute? {
        HostInterfaces.routes().first { $0.destination == subnet.block }
    }

    private func start() throws {
        do { try network.start() } catch { throw obstacle.map(MachineError.failed) ?? Self.explaining(error) }
    }

    /// Explains the errors of a flushed firewall and of a dnsmasq whose ports are taken, and returns others as they are.
    private static func explaining(_ error: any Error) -> any Error {
        if "\(error)".contains(#/LIBVIRT_[A-Z]{3}|libvirt_network/#) {
            return MachineError.failed(
                "the machines' network cannot start, because libvirt's firewall chains are missing, as after \"nft flush ruleset\". "
                    + "To fix it: \(LibvirtDaemons.current.restart("virtnetworkd"))\n\(error)")
        }
        guard "\(error)".contains("Address already in use") else { return error }
        return MachineError.failed(
            "the machines' network cannot start, because a name or DHCP server of this computer listens on all addresses. "
                + "\"sudo ss -lunp 'sport = :53 or sport = :67'\" names it: let it listen only on its own (for dnsmasq: bind-interfaces)"
        )
    }

    /// The reason why the network cannot start; nil if none is known.
    var obstacle: String? {
        guard let route = Self.blockingRoute(to: subnet) else { return nil }
        return
            "the network \"\(network.name)\" cannot start, because this computer reaches its subnet \(subnet.block) through "
            + "\(route.interface), perhaps a VPN. End that connection, or remove the route: "
            + "sudo ip route del \(route.destination) dev \(route.interface)"
    }

    /// Returns true for the name of a store's own network, and false for another libvirt network.
    private static func isOwn(_ name: String) -> Bool { name.prefix { $0 != "@" && $0 != "+" } == LibvirtNames.baseNetwork }

    static func find(_ connection: Connection, name: String) throws -> LabNetwork? {
        try connection.network(named: name).map(LabNetwork.init)
    }

    private init(network: Network, subnet: MachineSubnet) {
        self.network = network
        self.subnet = subnet
    }

    private init(_ network: Network) throws {
        let xml = try network.xml()
        guard let subnet = Self.subnet(inXML: xml) else {
            throw MachineError.failed(
                "the libvirt network \"\(network.name)\" has no IPv4 subnet with DHCP, which machines require")
        }
        self.init(network: network, subnet: subnet)
    }

    /// The host's address, where machines find their gateway, name server and image registry.
    var gateway: String { subnet.gateway.description }

    func reservations() throws -> [Reservation] { Self.reservations(of: try addresses()) }

    private func addresses() throws -> [Address] { Self.addresses(inXML: try network.xml()) }

    static func reservations(of addresses: [Address]) -> [Reservation] {
        addresses.filter { $0.name != nil || !$0.isPrepared }
            .map { Reservation(name: $0.name ?? "", mac: $0.mac, address: $0.address) }
    }

    /// Reserves an address for a new machine.
    ///
    /// - Parameters:
    ///   - names: names for the reservation, the preferred one first. Other users of a shared network may have taken some.
    ///   - isOwn: true if only this store uses the network. A reservation with the machine's name is a remainder then, and used again.
    ///   - address: the required address; nil selects the lowest free one.
    ///   - avoided: addresses that other machines will ask for.
    func reserve(names: [String], isOwn: Bool, address: String?, avoiding avoided: Set<String> = []) throws -> Reservation {
        let known = try addresses()
        let taken = Self.reservations(of: known)
        if isOwn, let mine = taken.first(where: { $0.name == names.first }) {
            guard address == nil || mine.address == address else {
                throw MachineError.failed(
                    "\"\(mine.name)\" already has the address \(mine.address) on network \"\(network.name)\"")
            }
            return mine
        }
        // Other guests on this network may lease addresses without a reservation.
        let leased = Set((try? network.leases().map(\.address)) ?? [])
        let used = Set(taken.map(\.address))
        let chosen: IPv4Address
        if let address {
            guard subnet.canHold(address), let wanted = IPv4Address(address) else {
                throw MachineError.failed("machines in \(subnet) cannot have the address \(address)")
            }
            guard !used.contains(address) else {
                throw MachineError.failed("the address \(address) is reserved for another machine")
            }
            chosen = wanted
        } else {
            let free = subnet.machineRange.lazy.map { IPv4Address($0) }.first { candidate in
                let text = candidate.description
                return candidate != subnet.gateway && !used.contains(text) && !avoided.contains(text)
                    && (Self.isOwn(network.name) || !leased.contains(text))
            }
            guard let free else { throw MachineError.failed("all addresses of \(subnet) are taken") }
            chosen = free
        }
        let name = try Self.freeName(names, taken: taken, network: network.name)
        let reservation = Reservation(name: name, mac: chosen.machineMAC, address: chosen.description)
        try add(reservation, to: known)
        return reservation
    }

    /// The first name that no reservation has. libvirt refuses two reservations with one name.
    static func freeName(_ names: [String], taken: [Reservation], network: String) throws -> String {
        if let free = names.first(where: { name in !taken.contains { $0.name == name } }) { return free }
        throw MachineError.failed(
            "the network \"\(network)\" has a reservation \"\(names.first ?? "")\" for another machine: choose another name")
    }

    /// Recreates a machine's reservation if it was removed.
    func restore(names: [String], mac: String, address: String) throws {
        let known = try addresses()
        let taken = Self.reservations(of: known)
        guard !taken.contains(where: { $0.mac == mac && $0.address == address }) else { return }
        let name = try Self.freeName(names, taken: taken, network: network.name)
        try add(Reservation(name: name, mac: mac, address: address), to: known)
    }

    private func add(_ reservation: Reservation, to known: [Address]) throws {
        if known.contains(where: { $0.isPrepared && $0.address == reservation.address && $0.mac == reservation.mac }) {
            try network.update(command: .addLast, section: .dnsHost, xml: Self.dnsXML(reservation))
        } else {
            try network.update(command: .addLast, section: .ipDHCPHost, xml: Self.dhcpXML(reservation))
        }
    }

    /// Deletes a machine's reservation if it exists.
    ///
    /// - Parameter isMine: finds it. A name is not sufficient on a shared network.
    func release(where isMine: (Reservation) -> Bool) throws {
        guard
            let mine = try addresses().first(where: { entry in
                Self.reservations(of: [entry]).contains(where: isMine)
            })
        else { return }
        let reservation = Reservation(name: mine.name ?? "", mac: mine.mac, address: mine.address)
        try network.update(
            command: .delete, section: mine.isPrepared ? .dnsHost : .ipDHCPHost,
            xml: mine.isPrepared ? Self.dnsXML(reservation) : Self.dhcpXML(reservation), live: try network.isActive)
    }

    /// Removes the store's network if no machine uses it.
    ///
    /// - Returns: true if it was removed.
    func removeIfUnused() throws -> Bool {
        guard Self.isOwn(network.name), try reservations().isEmpty else { return false }
        if try network.isActive { try network.destroy() }
        try network.undefine()
        return true
    }
}

extension LabNetwork {
    /// The definition of a store's network, in libvirt's network XML format.
    ///
    /// Each address belongs to a MAC address from the beginning. After a change of these entries, libvirt replaces all firewall rules of
    /// the network, which takes half a second and interrupts connections.
    ///
    /// dnsmasq answers names without a dot itself. It would otherwise ask the host's name server for the IPv6 address of each machine,
    /// and where that server is out of reach, each lookup would take seconds.
    static func xml(name: String, subnet: MachineSubnet) -> String {
        let hosts = subnet.preparedAddresses.map { "<host mac='\($0.machineMAC)' ip='\($0)'/>" }
        return """
            <network>
              <name>\(XMLText.escape(name))</name>
              <forward mode='nat'/>
              <bridge stp='off' delay='0'/>
              <dns forwardPlainNames='no'/>
              <ip address='\(subnet.gateway)' netmask='\(subnet.block.netmask)'>
                <dhcp>
                  <range start='\(IPv4Address(subnet.machineRange.lowerBound))' end='\(IPv4Address(subnet.machineRange.upperBound))'/>
                  \(hosts.joined(separator: "\n      "))
                </dhcp>
              </ip>
            </network>
            """
    }

    private static func dhcpXML(_ reservation: Reservation) -> String {
        "<host mac='\(reservation.mac)' name='\(XMLText.escape(reservation.name))' ip='\(reservation.address)'/>"
    }

    static func dnsXML(_ reservation: Reservation) -> String {
        "<host ip='\(reservation.address)'><hostname>\(XMLText.escape(reservation.name))</hostname></host>"
    }

    /// The first IPv4 subnet with DHCP in a network XML.
    static func subnet(inXML xml: String) -> MachineSubnet? {
        for element in XMLReader(xml)?.elements(at: "/network/ip[dhcp]") ?? [] {
            guard let gateway = element["address"].flatMap({ IPv4Address($0) }) else { continue }
            let mask = element["netmask"].flatMap { IPv4Address($0) }
            if let length = mask?.number.nonzeroBitCount ?? element["prefix"].flatMap({ Int($0) }) {
                return MachineSubnet(gateway: gateway, length: length)
            }
        }
        return nil
    }

    /// The addresses with a MAC address, and the names of the machines that have them. Names are DNS records of the network, or part of
    /// the DHCP entry in other networks.
    static func addresses(inXML xml: String) -> [Address] {
        guard let reader = XMLReader(xml) else { return [] }
        var names: [String: String] = [:]
        for host in reader.elements(at: "/network/dns/host") {
            if let address = host["ip"] { names[address] = host.text(at: "hostname") }
        }
        return reader.elements(at: "/network/ip/dhcp/host").compactMap { host in
            guard let mac = host["mac"], let address = host["ip"] else { return nil }
            let isPrepared = host["name"] == nil && IPv4Address(address)?.machineMAC == mac
            return Address(name: host["name"] ?? names[address], mac: mac, address: address, isPrepared: isPrepared)
        }
    }

    /// The first /24 from 192.168.99.1 downwards that overlaps neither a host interface nor another libvirt network, and to which this
    /// host has no route.
    static func freeSubnet(_ connection: Connection, avoiding: [MachineSubnet] = []) throws -> MachineSubnet {
        let taken = try HostInterfaces.subnets() + connection.networks().compactMap { subnet(inXML: try $0.xml()) }
        let routes = HostInterfaces.routes()
        guard let free = firstFree(besides: taken + avoiding, routes: routes) ?? firstFree(besides: taken, routes: routes) else {
            throw MachineError.failed("no free /24 in 192.168.0.0/16: choose one with --libvirt-cidr")
        }
        return free
    }

    static func firstFree(besides taken: [MachineSubnet], routes: [KernelRoute] = []) -> MachineSubnet? {
        // Wider routes do no harm, because the most specific one wins.
        let blocks = taken.map(\.block) + routes.map(\.destination).filter { $0.length >= 24 }
        return ((1...99).reversed() + (100...254))
            .map { MachineSubnet(gateway: IPv4Address(0xC0A8_0001 | UInt32($0) << 8), length: 24) }
            .first { candidate in !blocks.contains(where: candidate.block.overlaps) }
    }
}
