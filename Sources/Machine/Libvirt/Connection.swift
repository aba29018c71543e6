internal import CLibvirt
import Foundation
import Synchronization

/// A connection to a libvirt driver, local or remote. Closes when the last reference disappears.
///
/// Every method of this module blocks its thread until libvirt answers. That takes seconds for a starting domain or an
/// unreachable host, so do not call them from Swift's cooperative thread pool. All types of this module are safe to use from
/// several threads, as libvirt's handles are.
///
/// If the daemon restarts, calls wait for it, connect again and go on, also those of domains and other objects.
public final class Connection: @unchecked Sendable {
    private let handles: Handles
    private let open: (_ patience: Duration) throws(LibvirtError) -> OpaquePointer
    private let idleStreamConnections = Mutex<[Connection]>([])

    /// libvirt prints every error to stderr unless a handler is set. This module throws errors instead.
    private static let silence: Void = virSetErrorFunc(nil) { _, _ in }

    /// Opens a connection.
    /// - Parameters:
    ///   - uri: driver and host, for example `qemu:///system`, `qemu+ssh://host/system` or `test:///default`. nil selects
    ///   `LIBVIRT_DEFAULT_URI`, or else libvirt's own default (libvirt.conf, then a probe).
    ///   - readOnly: requests no permission to change anything.
    ///   - waiting: called when the daemon has been away for a second.
    /// - Throws: ``LibvirtError/Code/libraryMissing`` on computers without libvirt, ``LibvirtError/Code/systemError`` if no daemon answers,
    ///   ``LibvirtError/Code/authFailed`` or ``LibvirtError/Code/authUnavailable`` if it refuses the client.
    public init(uri: String? = nil, readOnly: Bool = false, waiting: @escaping @Sendable () -> Void = {}) throws(LibvirtError) {
        let operation = uri.map { "connect to libvirt at \($0)" } ?? "connect to libvirt"
        if let reason = libvirtLoadingError() {
            throw LibvirtError(code: .libraryMissing, message: String(cString: reason), operation: operation)
        }
        _ = Self.silence
        open = { (patience) throws(LibvirtError) in
            try Outage.wait(for: uri ?? "", limit: patience, notify: waiting) { () throws(LibvirtError) in
                guard let handle = readOnly ? virConnectOpenReadOnly(uri) : virConnectOpen(uri) else { throw .last(operation) }
                return handle
            }
        }
        handles = Handles(try open(Outage.isPlausible(for: uri ?? "") ? Outage.atFirst : .zero), free: virConnectClose)
    }

    /// Opens another connection to the same driver.
    private init(beside other: Connection) throws(LibvirtError) {
        open = other.open
        handles = Handles(try open(Outage.afterLoss), free: virConnectClose)
    }

    /// Runs `body` with a connection that carries no other call meanwhile, which every stream needs.
    ///
    /// Before 9.6, libvirtd can drop the reply to another call when a stream on the same connection ends, so that call never returns.
    /// See `daemonStreamHandleWrite` in libvirt's `src/remote/remote_daemon_stream.c`, fixed by commit 411cbe7199.
    func withStreamConnection(_ body: (Connection) throws(LibvirtError) -> Void) throws(LibvirtError) {
        let idle = idleStreamConnections.withLock { $0.popLast() }
        let connection = if let idle { idle } else { try Connection(beside: self) }
        try body(connection)
        idleStreamConnections.withLock { $0.append(connection) }
    }

    /// The open connection. If the daemon stays away, it is the broken one, with which calls fail.
    var handle: OpaquePointer {
        handles.newest { virConnectIsAlive($0) == 1 ? nil : try? open(Outage.afterLoss) }
    }

    public var uri: String {
        get throws(LibvirtError) { try ownedString(virConnectGetURI(handle), "read the connection's URI") }
    }

    /// The name of the driver's host.
    public var hostname: String {
        get throws(LibvirtError) { try ownedString(virConnectGetHostname(handle), "read the host's name") }
    }
}

/// A version of libvirt or of the hypervisor.
public struct LibvirtVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
    public var major: Int, minor: Int, micro: Int

    public init(major: Int, minor: Int, micro: Int) {
        (self.major, self.minor, self.micro) = (major, minor, micro)
    }

    /// libvirt encodes a version as major × 1 000 000 + minor × 1000 + micro.
    init(packed: UInt) {
        self.init(major: Int(packed / 1_000_000), minor: Int(packed / 1000 % 1000), micro: Int(packed % 1000))
    }

    public var description: String { "\(major).\(minor).\(micro)" }

    public static func < (left: LibvirtVersion, right: LibvirtVersion) -> Bool {
        (left.major, left.minor, left.micro) < (right.major, right.minor, right.micro)
    }
}

extension Connection {
    /// The version of the libvirt daemon, not of this client's library.
    public var libvirtVersion: LibvirtVersion {
        get throws(LibvirtError) {
            var packed: UInt = 0
            try check(virConnectGetLibVersion(handle, &packed), "read libvirt's version")
            return LibvirtVersion(packed: packed)
        }
    }

    /// The hypervisor's version, for example QEMU's.
    public var hypervisorVersion: LibvirtVersion {
        get throws(LibvirtError) {
            var packed: UInt = 0
            try check(virConnectGetVersion(handle, &packed), "read the hypervisor's version")
            return LibvirtVersion(packed: packed)
        }
    }

    /// The capabilities of host and hypervisor, as a `<capabilities>` document.
    public func capabilities() throws(LibvirtError) -> String {
        try ownedString(virConnectGetCapabilities(handle), "read the host's capabilities")
    }

    /// The capabilities of domains, as a `<domainCapabilities>` document. nil selects libvirt's default.
    /// - Parameter virtualizationType: `kvm` or `qemu`.
    public func domainCapabilities(
        emulator: String? = nil, arch: String? = nil, machine: String? = nil, virtualizationType: String? = nil
    ) throws(LibvirtError) -> String {
        try ownedString(
            virConnectGetDomainCapabilities(handle, emulator, arch, machine, virtualizationType, 0),
            "read what domains of type \(virtualizationType ?? "any") can have")
    }

    /// The user and group that run QEMU (base label of the security model `dac`); nil if libvirt does not report them.
    /// - Parameter virtualizationType: `kvm` or `qemu`.
    public func hypervisorOwner(virtualizationType: String) throws(LibvirtError) -> (user: UInt32, group: UInt32)? {
        Self.owner(virtualizationType: virtualizationType, inCapabilities: try capabilities())
    }

    static func owner(virtualizationType: String, inCapabilities text: String) -> (user: UInt32, group: UInt32)? {
        let label = "/capabilities/host/secmodel[model='dac']/baselabel[@type='\(virtualizationType)']"
        let numbers = XMLReader(text)?.text(at: label)?.split(separator: ":").compactMap { UInt32($0.drop { $0 == "+" }) } ?? []
        return numbers.count == 2 ? (numbers[0], numbers[1]) : nil
    }
}

extension Connection {
    /// Returns the domain with this name, or nil if it does not exist.
    public func domain(named name: String) throws(LibvirtError) -> Domain? {
        guard
            let found = try lookUp(
                virDomainLookupByName(handle, name), missing: .noDomain, "look up domain \(name)")
        else { return nil }
        return try Domain(owning: found, on: self)
    }

    /// Returns the domain with this UUID, or nil if it does not exist.
    public func domain(uuid: String) throws(LibvirtError) -> Domain? {
        guard
            let found = try lookUp(
                virDomainLookupByUUIDString(handle, uuid), missing: .noDomain, "look up domain \(uuid)")
        else { return nil }
        return try Domain(owning: found, on: self)
    }

    /// All domains, active or not.
    public func domains() throws(LibvirtError) -> [Domain] {
        try ownedHandles("list domains") { virConnectListAllDomains(handle, $0, 0) }
            .map { (found) throws(LibvirtError) in try Domain(owning: found, on: self) }
    }

    /// Defines a persistent domain, or redefines the one with the same name and UUID. Does not start it.
    /// - Throws: ``LibvirtError/Code/operationFailed`` if a domain with another UUID has the name.
    public func defineDomain(xml: String) throws(LibvirtError) -> Domain {
        try Domain(owning: checkHandle(virDomainDefineXML(handle, xml), "define \(Domain.title(inXML: xml))"), on: self)
    }

    /// Creates and starts a transient domain, which disappears when it stops.
    /// - Parameter paused: leaves the processors halted until ``Domain/resume()``.
    public func createDomain(xml: String, paused: Bool = false) throws(LibvirtError) -> Domain {
        let flags = paused ? VIR_DOMAIN_START_PAUSED.rawValue : 0
        return try once { () throws(LibvirtError) in
            try Domain(owning: require(virDomainCreateXML(handle, xml, flags), "start \(Domain.title(inXML: xml))"), on: self)
        } recover: { () throws(LibvirtError) in
            guard let started = try domain(named: elementName(inXML: xml)), try started.isActive else { return nil }
            return started
        }
    }
}

extension Connection {
    /// Returns the network with this name, or nil if it does not exist.
    public func network(named name: String) throws(LibvirtError) -> Network? {
        guard
            let found = try lookUp(
                virNetworkLookupByName(handle, name), missing: .noNetwork, "look up network \(name)")
        else { return nil }
        return try Network(owning: found, on: self)
    }

    public func networks() throws(LibvirtError) -> [Network] {
        try ownedHandles("list networks") { virConnectListAllNetworks(handle, $0, 0) }
            .map { (found) throws(LibvirtError) in try Network(owning: found, on: self) }
    }

    /// Defines a persistent network, or redefines the one with the same name and UUID. Does not start it.
    public func defineNetwork(xml: String) throws(LibvirtError) -> Network {
        // Without a UUID in the XML, a second definition would conflict with the first.
        try once { () throws(LibvirtError) in
            try Network(
                owning: require(virNetworkDefineXML(handle, xml), "define \(elementTitle("network", inXML: xml))"), on: self)
        } recover: { () throws(LibvirtError) in
            XMLReader(xml)?.text(at: "/network/uuid") == nil ? try network(named: elementName(inXML: xml)) : nil
        }
    }
}

extension Connection {
    /// Returns the storage pool with this name, or nil if it does not exist.
    public func storagePool(named name: String) throws(LibvirtError) -> StoragePool? {
        guard
            let found = try lookUp(
                virStoragePoolLookupByName(handle, name), missing: .noStoragePool, "look up storage pool \(name)")
        else { return nil }
        return try StoragePool(owning: found, on: self)
    }

    /// Creates the pool's directory, and a transient pool for it, which disappears when it stops.
    /// - Parameter builds: false if the directory exists.
    public func createStoragePool(xml: String, builds: Bool) throws(LibvirtError) -> StoragePool {
        let flags = builds ? VIR_STORAGE_POOL_CREATE_WITH_BUILD.rawValue : 0
        let operation = "create \(elementTitle("storage pool", inXML: xml))"
        return try once { () throws(LibvirtError) in
            try StoragePool(owning: require(virStoragePoolCreateXML(handle, xml, flags), operation), on: self)
        } recover: { () throws(LibvirtError) in
            guard let created = try storagePool(named: elementName(inXML: xml)), try created.isActive else { return nil }
            return created
        }
    }

    /// Defines a persistent storage pool. Neither builds nor starts it.
    public func defineStoragePool(xml: String) throws(LibvirtError) -> StoragePool {
        let operation = "define \(elementTitle("storage pool", inXML: xml))"
        return try once { () throws(LibvirtError) in
            try StoragePool(owning: require(virStoragePoolDefineXML(handle, xml, 0), operation), on: self)
        } recover: { () throws(LibvirtError) in
            try storagePool(named: elementName(inXML: xml))
        }
    }
}

/// Returns the name in the XML of a domain, network, pool or volume.
func elementName(inXML xml: String) -> String { XMLReader(xml)?.text(at: "/*/name") ?? "" }
