internal import CLibvirt

/// A libvirt storage pool, in this project a directory with disks.
public final class StoragePool: @unchecked Sendable {
    private let reference: Reference
    public let name: String
    public let uuid: String

    /// Takes ownership of the handle.
    init(owning handle: OpaquePointer, on connection: Connection) throws(LibvirtError) {
        (name, uuid) = try identity(
            of: handle, "storage pool", name: virStoragePoolGetName, uuid: virStoragePoolGetUUIDString, free: virStoragePoolFree)
        let kind = Reference.Kind(
            connection: virStoragePoolGetConnect, lookUp: { virStoragePoolLookupByUUIDString($0, $1) }, free: virStoragePoolFree)
        reference = Reference(owning: handle, key: uuid, kind: kind, on: connection)
    }

    var handle: OpaquePointer {
        get throws(LibvirtError) { try reference.handle }
    }

    public var isActive: Bool {
        get throws(LibvirtError) {
            try checkBool(virStoragePoolIsActive(handle), "ask whether storage pool \(name) is started")
        }
    }

    /// Creates the pool's directory.
    public func build() throws(LibvirtError) {
        try check(virStoragePoolBuild(handle, 0), "build storage pool \(name)")
    }

    public func start() throws(LibvirtError) {
        try change(virStoragePoolCreate(handle, 0), done: [.operationInvalid], "start storage pool \(name)")
    }

    /// Stops the pool; its files remain.
    public func destroy() throws(LibvirtError) {
        try change(virStoragePoolDestroy(handle), done: [.operationInvalid, .noStoragePool], "stop storage pool \(name)")
    }

    /// Removes the definition; the files remain.
    public func undefine() throws(LibvirtError) {
        try change(virStoragePoolUndefine(handle), done: [.noStoragePool], "remove storage pool \(name)")
    }

    /// Deletes the pool's directory, which must be empty. The pool must be inactive.
    public func delete() throws(LibvirtError) {
        try change(virStoragePoolDelete(handle, 0), done: [.systemError], "delete storage pool \(name)")
    }

    /// Sets whether the pool starts with the host.
    public func setAutostart(_ on: Bool) throws(LibvirtError) {
        try check(virStoragePoolSetAutostart(handle, on ? 1 : 0), "set autostart of storage pool \(name)")
    }

    /// Rescans the directory for volumes that were created or removed without libvirt.
    public func refresh() throws(LibvirtError) {
        try check(virStoragePoolRefresh(handle, 0), "refresh storage pool \(name)")
    }

    /// The pool XML.
    public func xml() throws(LibvirtError) -> String {
        try ownedString(virStoragePoolGetXMLDesc(handle, 0), "read the definition of storage pool \(name)")
    }

    /// The directory or device with the volumes; nil for kinds of pools without one.
    public var targetPath: String? {
        get throws(LibvirtError) { XMLReader(try xml())?.text(at: "/pool/target/path") }
    }
}

/// The size of a storage pool, in bytes.
public struct StoragePoolInfo: Hashable, Sendable {
    public var capacity: UInt64
    public var allocation: UInt64
    public var available: UInt64
}

extension StoragePool {
    /// The pool's size as of its start or the last ``refresh()``.
    public var info: StoragePoolInfo {
        get throws(LibvirtError) {
            var info = virStoragePoolInfo()
            try check(virStoragePoolGetInfo(handle, &info), "read how full storage pool \(name) is")
            return StoragePoolInfo(capacity: info.capacity, allocation: info.allocation, available: info.available)
        }
    }
}

extension StoragePool {
    /// Returns the volume with this name, or nil if it does not exist.
    public func volume(named volume: String) throws(LibvirtError) -> StorageVolume? {
        guard
            let found = try lookUp(
                virStorageVolLookupByName(handle, volume), missing: .noStorageVolume,
                "look up volume \(volume) in storage pool \(name)")
        else { return nil }
        return try StorageVolume(owning: found, on: reference.connection)
    }

    public func volumes() throws(LibvirtError) -> [StorageVolume] {
        try ownedHandles("list the volumes of storage pool \(name)") { (list) throws(LibvirtError) in
            virStoragePoolListAllVolumes(try handle, list, 0)
        }
        .map { (found) throws(LibvirtError) in try StorageVolume(owning: found, on: reference.connection) }
    }

    /// Creates a volume from a `<volume>` document.
    /// - Throws: ``LibvirtError/Code/storageVolumeExists`` if the name is taken.
    public func createVolume(xml: String) throws(LibvirtError) -> StorageVolume {
        let operation = "create \(elementTitle("volume", inXML: xml)) in storage pool \(name)"
        let volumeName = elementName(inXML: xml)
        let isNameFree = try volume(named: volumeName) == nil
        return try once { () throws(LibvirtError) in
            try StorageVolume(owning: require(virStorageVolCreateXML(handle, xml, 0), operation), on: reference.connection)
        } recover: { () throws(LibvirtError) in
            // The daemon may have stopped halfway, before it set the format or the owner.
            if isNameFree { try volume(named: volumeName)?.delete() }
            return nil
        }
    }
}
