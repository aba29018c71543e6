internal import CLibvirt

/// A reference to a libvirt domain (a virtual machine). Other clients may change or remove the domain at any time; calls then
/// throw ``LibvirtError/Code/noDomain``.
public final class Domain: @unchecked Sendable {
    private let reference: Reference
    public let name: String
    public let uuid: String

    /// Takes ownership of the handle.
    init(owning handle: OpaquePointer, on connection: Connection) throws(LibvirtError) {
        (name, uuid) = try identity(
            of: handle, "domain", name: virDomainGetName, uuid: virDomainGetUUIDString, free: virDomainFree)
        let kind = Reference.Kind(
            connection: virDomainGetConnect, lookUp: { virDomainLookupByUUIDString($0, $1) }, free: virDomainFree)
        reference = Reference(owning: handle, key: uuid, kind: kind, on: connection)
    }

    var handle: OpaquePointer {
        get throws(LibvirtError) { try reference.handle }
    }

    static func title(inXML xml: String) -> String {
        elementTitle("domain", inXML: xml)
    }

    /// libvirt's number for this run of the domain; nil if it is not running.
    public var id: Int? {
        get throws(LibvirtError) {
            // The handle caches its id, so look the domain up again.
            let fresh = try checkHandle(
                virDomainLookupByUUIDString(reference.connection.handle, uuid), "read the id of domain \(name)")
            defer { virDomainFree(fresh) }
            let id = virDomainGetID(fresh)
            return id == UInt32.max ? nil : Int(id)
        }
    }

    /// True if the domain is running or paused. A domain without a definition disappears when it stops.
    public var isActive: Bool {
        get throws(LibvirtError) {
            do { return try checkBool(virDomainIsActive(handle), "ask whether domain \(name) runs") } catch {
                guard error.code == .noDomain else { throw error }
                return false
            }
        }
    }

    /// True if the domain has a definition, which remains when it stops.
    public var isPersistent: Bool {
        get throws(LibvirtError) { try checkBool(virDomainIsPersistent(handle), "ask whether domain \(name) is persistent") }
    }

    /// The domain XML.
    /// - Parameters:
    ///   - inactive: returns the definition for the next start instead of the running configuration.
    ///   - migratable: returns a definition with which another QEMU can load the domain's state.
    public func xml(inactive: Bool = false, migratable: Bool = false) throws(LibvirtError) -> String {
        let flags = (inactive ? VIR_DOMAIN_XML_INACTIVE.rawValue : 0) | (migratable ? VIR_DOMAIN_XML_MIGRATABLE.rawValue : 0)
        return try ownedString(virDomainGetXMLDesc(handle, flags), "read the definition of domain \(name)")
    }

    /// Returns the domain XML, or nil if the domain has gone.
    public func xmlIfPresent(inactive: Bool = false) throws(LibvirtError) -> String? {
        do { return try xml(inactive: inactive) } catch {
            guard error.code == .noDomain else { throw error }
            return nil
        }
    }

    /// True if the domain starts with the host.
    public var autostart: Bool {
        get throws(LibvirtError) {
            var flag: CInt = 0
            try check(virDomainGetAutostart(handle, &flag), "ask whether domain \(name) starts with the host")
            return flag != 0
        }
    }

    public func setAutostart(_ on: Bool) throws(LibvirtError) {
        try check(virDomainSetAutostart(handle, on ? 1 : 0), "set autostart of domain \(name)")
    }
}

extension Domain {
    /// Adds a device.
    /// - Parameters:
    ///   - xml: an element for `<devices>`.
    ///   - live: adds the device to the running domain.
    ///   - config: adds the device to the definition.
    public func attachDevice(xml: String, live: Bool, config: Bool) throws(LibvirtError) {
        try change(
            virDomainAttachDeviceFlags(handle, xml, impact(live: live, config: config)),
            done: [.operationInvalid, .operationFailed],
            "attach a device to domain \(name)")
    }

    /// Removes a device. A running guest has to release it first: ``xml(inactive:)`` shows when it has.
    /// - Throws: ``LibvirtError/Code/deviceMissing`` if the domain has no such device.
    public func detachDevice(xml: String, live: Bool, config: Bool) throws(LibvirtError) {
        try change(
            virDomainDetachDeviceFlags(handle, xml, impact(live: live, config: config)),
            done: [.deviceMissing, .operationFailed],
            "detach a device from domain \(name)")
    }

    /// Changes a device, which is identified by its MAC address or disk target.
    public func updateDevice(xml: String, live: Bool, config: Bool) throws(LibvirtError) {
        try check(
            virDomainUpdateDeviceFlags(handle, xml, impact(live: live, config: config)), "change a device of domain \(name)")
    }
}

extension Domain {
    /// Grows a disk of the running domain, and informs the guest.
    /// - Parameter disk: its target, for example `vda`.
    public func resizeDisk(_ disk: String, bytes: UInt64) throws(LibvirtError) {
        try check(
            virDomainBlockResize(handle, disk, bytes, VIR_DOMAIN_BLOCK_RESIZE_BYTES.rawValue),
            "resize disk \(disk) of domain \(name)")
    }
}

extension Domain {
    /// Sends a command to the QEMU guest agent and returns the answer. Both are JSON: `{"execute":"guest-ping"}`,
    /// `{"return":{}}`.
    ///
    /// libvirt runs one command at a time per domain; others wait.
    /// - Parameter timeout: seconds; -1 selects libvirt's default (5 s), -2 waits forever, 0 does not wait.
    /// - Throws: ``LibvirtError/Code/agentUnresponsive`` if no agent is connected or it does not answer in time,
    ///   ``LibvirtError/Code/operationInvalid`` if the domain is not running, ``LibvirtError/Code/argumentUnsupported`` if it has
    ///   no agent channel, ``LibvirtError/Code/internalError`` with the agent's message if the agent refuses.
    public func agentCommand(_ json: String, timeout: Int32) throws(LibvirtError) -> String {
        let answer = virDomainQemuAgentCommand(try workingHandle(), json, timeout, 0)
        return try ownedString(answer, "ask the guest agent of domain \(name)")
    }

    /// Returns a handle that has just worked, for commands that must not be sent twice.
    private func workingHandle() throws(LibvirtError) -> OpaquePointer {
        _ = try isPersistent
        return try handle
    }
}

extension Domain {
    /// Sends a command to QEMU's monitor (QMP) and returns the answer. Both are JSON.
    ///
    /// Errors from QEMU are returned as `{"error":…}`, not thrown. libvirt marks the domain as tainted.
    public func monitorCommand(_ json: String) throws(LibvirtError) -> String {
        var answer: UnsafeMutablePointer<CChar>?
        let status = virDomainQemuMonitorCommand(try workingHandle(), json, &answer, 0)
        try check(status, "send a monitor command to domain \(name)")
        return try ownedString(answer, "read the monitor's answer of domain \(name)")
    }

    /// Sends a command with open files for QEMU (`getfd`, `add-fd`). Requires a local connection. The caller still has to close
    /// its descriptors.
    public func monitorCommand(_ json: String, files: [CInt]) throws(LibvirtError) -> String {
        var answer: UnsafeMutablePointer<CChar>?
        var descriptors = files.map { UInt32(bitPattern: $0) }
        let status = virDomainQemuMonitorCommandWithFiles(
            try workingHandle(), json, UInt32(descriptors.count), &descriptors, nil, nil, &answer, 0)
        try check(status, "send a monitor command with files to domain \(name)")
        return try ownedString(answer, "read the monitor's answer of domain \(name)")
    }
}
