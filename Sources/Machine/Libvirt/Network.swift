internal import CLibvirt
import Glibc

/// A libvirt network: a bridge with DHCP and DNS by dnsmasq, and optionally NAT.
public final class Network: @unchecked Sendable {
    private let reference: Reference
    public let name: String
    public let uuid: String

    /// Takes ownership of the handle.
    init(owning handle: OpaquePointer, on connection: Connection) throws(LibvirtError) {
        (name, uuid) = try identity(
            of: handle, "network", name: virNetworkGetName, uuid: virNetworkGetUUIDString, free: virNetworkFree)
        let kind = Reference.Kind(
            connection: virNetworkGetConnect, lookUp: { virNetworkLookupByUUIDString($0, $1) }, free: virNetworkFree)
        reference = Reference(owning: handle, key: uuid, kind: kind, on: connection)
    }

    var handle: OpaquePointer {
        get throws(LibvirtError) { try reference.handle }
    }

    public var isActive: Bool {
        get throws(LibvirtError) { try checkBool(virNetworkIsActive(handle), "ask whether network \(name) is up") }
    }

    /// True if the network has a definition, which remains when it stops.
    public var isPersistent: Bool {
        get throws(LibvirtError) {
            try checkBool(virNetworkIsPersistent(handle), "ask whether network \(name) is persistent")
        }
    }

    /// Name of the bridge device on the host.
    public var bridgeName: String {
        get throws(LibvirtError) { try ownedString(virNetworkGetBridgeName(handle), "read the bridge of network \(name)") }
    }

    /// The network XML.
    /// - Parameter inactive: returns the definition for the next start instead of the active configuration.
    public func xml(inactive: Bool = false) throws(LibvirtError) -> String {
        let flags = inactive ? VIR_NETWORK_XML_INACTIVE.rawValue : 0
        return try ownedString(virNetworkGetXMLDesc(handle, flags), "read the definition of network \(name)")
    }

    /// Starts the network: bridge, addresses, dnsmasq and firewall rules.
    /// - Throws: ``LibvirtError/Code/operationInvalid`` if it is active, ``LibvirtError/Code/internalError`` if another interface
    ///   of the host uses its addresses.
    public func start() throws(LibvirtError) {
        try change(virNetworkCreate(handle), done: [.operationInvalid], "start network \(name)")
    }

    /// Stops the network. Its domains lose their link until they are reconnected.
    public func destroy() throws(LibvirtError) {
        try change(virNetworkDestroy(handle), done: [.operationInvalid, .noNetwork], "stop network \(name)")
    }

    public func undefine() throws(LibvirtError) {
        try change(virNetworkUndefine(handle), done: [.noNetwork], "remove network \(name)")
    }

    public func setAutostart(_ on: Bool) throws(LibvirtError) {
        try check(virNetworkSetAutostart(handle, on ? 1 : 0), "set autostart of network \(name)")
    }

    /// True if the network starts with the host.
    public var autostart: Bool {
        get throws(LibvirtError) {
            var flag: CInt = 0
            try check(virNetworkGetAutostart(handle, &flag), "ask whether network \(name) comes up with the host")
            return flag != 0
        }
    }
}

/// A lease of libvirt's DHCP server.
public struct DHCPLease: Hashable, Sendable {
    public var mac: String?
    public var address: String
    /// Prefix length of the network.
    public var prefix: Int
    /// The name that the guest has sent, if any.
    public var hostname: String?
    /// Seconds since 1970-01-01 00:00 UTC; 0 means never.
    public var expiry: Int64

    public init(mac: String?, address: String, prefix: Int, hostname: String?, expiry: Int64) {
        (self.mac, self.address, self.prefix) = (mac, address, prefix)
        (self.hostname, self.expiry) = (hostname, expiry)
    }
}

extension Network {
    /// Returns the active leases.
    /// - Parameter mac: restricts the result to this MAC address.
    public func leases(mac: String? = nil) throws(LibvirtError) -> [DHCPLease] {
        var array: UnsafeMutablePointer<virNetworkDHCPLeasePtr?>?
        let count = try check(virNetworkGetDHCPLeases(handle, mac, &array, 0), "read the DHCP leases of network \(name)")
        defer { free(array) }
        return UnsafeBufferPointer(start: array, count: Int(count)).compactMap { entry in
            guard let entry else { return nil }
            defer { virNetworkDHCPLeaseFree(entry) }
            return DHCPLease(entry.pointee)
        }
    }
}

extension DHCPLease {
    init(_ lease: virNetworkDHCPLease) {
        mac = lease.mac.map { String(cString: $0) }
        address = lease.ipaddr.map { String(cString: $0) } ?? ""
        prefix = Int(lease.prefix)
        hostname = lease.hostname.map { String(cString: $0) }
        expiry = lease.expirytime
    }
}

extension Network {
    /// A change of an entry in the network's definition.
    public enum UpdateCommand: Sendable {
        case modify
        case delete
        case addLast
        case addFirst
    }

    /// A kind of entry.
    public enum UpdateSection: Sendable {
        /// A DHCP reservation: `<host mac='…' name='…' ip='…'/>`.
        case ipDHCPHost
        /// A DHCP range: `<range start='…' end='…'/>`.
        case ipDHCPRange
        /// A DNS name: `<host ip='…'><hostname>…</hostname></host>`.
        case dnsHost
        /// A DNS TXT record: `<txt name='…' value='…'/>`.
        case dnsTXT
        /// A DNS SRV record.
        case dnsSRV
    }

    /// Changes an entry without restarting the network. dnsmasq applies the change immediately.
    /// - Parameters:
    ///   - parentIndex: index of the `<ip>` element; -1 selects a suitable one.
    ///   - live: changes the active network, and throws if it is inactive.
    ///   - config: changes the definition.
    /// - Throws: ``LibvirtError/Code/operationInvalid`` if an entry to add exists, or one to delete does not.
    public func update(
        command: UpdateCommand, section: UpdateSection, xml: String, parentIndex: Int32 = -1,
        live: Bool = true, config: Bool = true
    ) throws(LibvirtError) {
        let verb =
            switch command {
            case .modify: VIR_NETWORK_UPDATE_COMMAND_MODIFY
            case .delete: VIR_NETWORK_UPDATE_COMMAND_DELETE
            case .addLast: VIR_NETWORK_UPDATE_COMMAND_ADD_LAST
            case .addFirst: VIR_NETWORK_UPDATE_COMMAND_ADD_FIRST
            }
        let part =
            switch section {
            case .ipDHCPHost: VIR_NETWORK_SECTION_IP_DHCP_HOST
            case .ipDHCPRange: VIR_NETWORK_SECTION_IP_DHCP_RANGE
            case .dnsHost: VIR_NETWORK_SECTION_DNS_HOST
            case .dnsTXT: VIR_NETWORK_SECTION_DNS_TXT
            case .dnsSRV: VIR_NETWORK_SECTION_DNS_SRV
            }
        try change(
            virNetworkUpdate(
                handle, verb.rawValue, part.rawValue, parentIndex, xml, impact(live: live, config: config)),
            done: [.operationInvalid], "update network \(name)")
    }
}
