import Foundation
import MachineModel

/// The folder with a user's machines (`~/.docker/machine`). It has docker-machine's layout, so that existing scripts can read it:
///
///     certs/            the CA and the client's certificate
///     cache/            images
///     closed/NETWORK/   the policy of a closed network
///     parked/ID/        machines that wait for the next start of their lab
///     machines/NAME/    config.json, client and server certificates, SSH key
///
/// A machine exists if its folder does. Folders whose name begins with a dot are not machines.
public struct MachineStore: Sendable {
    public let root: URL
    /// The image cache. Several stores may share one.
    public let cache: URL
    /// The name of this store if it is an instance of another one: `<other store>/instances/NAME`.
    public let instanceName: String?

    /// - Parameters:
    ///   - root: created on first use, with mode 0700.
    ///   - cache: defaults to `MACHINE_CACHE_PATH`, then to `cache/` in the store. Instances use that of the other store.
    public init(root: URL, cache: URL? = nil) {
        self.root = root.standardizedFileURL
        let parent = self.root.deletingLastPathComponent()
        let isInstance =
            parent.lastPathComponent == Self.instances && MachineName.isValid(self.root.lastPathComponent)
            && !Self.isIndependent(self.root)
        instanceName = isInstance ? self.root.lastPathComponent : nil
        let set = ProcessInfo.processInfo.environment["MACHINE_CACHE_PATH"].flatMap {
            $0.isEmpty ? nil : URL(fileURLWithPath: $0)
        }
        self.cache = cache ?? set ?? (isInstance ? parent.deletingLastPathComponent() : self.root).appending(path: "cache")
    }

    /// The folder with settings that a store shares with its instances.
    package var base: URL { instanceName == nil ? root : root.deletingLastPathComponent().deletingLastPathComponent() }

    private static let instances = "instances"

    /// Returns true for a folder with a complete store that only happens to be in a folder `instances`.
    private static func isIndependent(_ root: URL) -> Bool {
        func has(_ folder: URL, _ names: String...) -> Bool {
            names.contains { FileManager.default.fileExists(atPath: folder.appending(path: $0).path) }
        }
        guard !has(root, mark) else { return false }
        // Instances use the images of the other store.
        let other = root.deletingLastPathComponent().deletingLastPathComponent()
        return has(root, "cache") || (has(root, "certs", "machines") && !has(other, "cache", "certs", "machines"))
    }

    /// A file in instances, which distinguishes them from other stores.
    private static let mark = ".instance"

    /// Creates the folder for machines.
    package func prepare() throws {
        try Self.makeFolder(root)
        if instanceName != nil { try Data().write(to: root.appending(path: Self.mark)) }
        try Self.makeFolder(machines)
    }

    /// A store with its own machines and network beside this one, so that the same lab can run several times at once.
    public func instance(_ name: String) -> MachineStore {
        // The steps of a lab inherit the name, and a store that is the instance already.
        if instanceName == name { return self }
        return MachineStore(root: root.appending(path: Self.instances).appending(path: name), cache: cache)
    }

    /// The names of this store's instances, in alphabetical order.
    public func instanceNames() -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: root.appending(path: Self.instances).path)) ?? []
        return names.filter(MachineName.isValid).sorted()
    }

    /// This store, and then its instances.
    public func withInstances() -> [MachineStore] { [self] + instanceNames().map(instance) }

    /// Removes an instance that has no machines, not even parked ones. Does nothing for other stores.
    public func removeIfUnused() {
        guard instanceName != nil, names().isEmpty else { return }
        // Fails if another process is creating a machine or a lab.
        for folder in [parked, machines, root.appending(path: "labs")] {
            guard rmdir(folder.path) == 0 || errno == ENOENT else { return }
        }
        try? OwnedFiles(in: self).remove()
    }

    package var libvirtNames: LibvirtNames { LibvirtNames(user: LibvirtNames.currentUser, instance: instanceName) }

    /// The libvirt network for new machines.
    package var network: String {
        let used = usedNetworks
        let first = libvirtNames.network(besides: used)
        let isReplaced = isClosed(network: first) || used.contains(libvirtNames.openNetwork) && !used.contains(first)
        return isReplaced ? libvirtNames.openNetwork : first
    }

    var usedNetworks: Set<String> { Set(names().compactMap { try? load($0).driver.network }) }

    public var certificates: URL { root.appending(path: "certs") }
    public var machines: URL { root.appending(path: "machines") }
    var parked: URL { root.appending(path: "parked") }

    public func folder(of name: String) -> URL { machines.appending(path: name) }

    /// The files in the folder of a running image registry.
    package static let registryFiles = ["config.yml", "registry.pid", "registry.log", "lock"]

    /// Marks the name of a temporary folder in the image cache, which the next command deletes after an interruption.
    package static let workPrefix = ".swarmlab-"

    /// The folder in which a new machine is assembled.
    package func stagingFolder(of name: String) -> URL { machines.appending(path: ".\(name).creating") }

    /// Held while a staging folder is created and locked, and while abandoned ones are searched for.
    package var claimLock: URL { root.appending(path: ".claim.lock") }
    /// Held while a lab network or its reservations change.
    package var networkLock: URL { hostLock("network") }
    /// Held while disks are copied into libvirt's storage pool.
    package var poolLock: URL { hostLock("pool") }
    /// Held while a template is built or removed, and shared while a machine's disk is created upon it.
    package func templateLock(_ digest: String) -> URL { hostLock("template-\(digest)") }
    /// Held while the kernel is prepared for light machines.
    package var kernelLock: URL { hostLock("kernel") }
    /// Held while KVM is tested.
    package var accelerationLock: URL { hostLock("acceleration") }

    /// A lock for something that all stores of this host share. The package creates a folder for the locks of all users; without it,
    /// only stores with the same cache are protected from each other.
    private func hostLock(_ name: String) -> URL {
        FileManager.default.isWritableFile(atPath: Self.hostLocks.path)
            ? Self.hostLocks.appending(path: name) : cache.appending(path: ".\(name).lock")
    }

    private static let hostLocks = URL(filePath: "/run/lock/swarmlab")

    /// Removes the lock files of all users. Call it only when none of them has a machine.
    package static func removeHostLocks() {
        for name in (try? FileManager.default.contentsOfDirectory(atPath: hostLocks.path)) ?? [] {
            unlink(hostLocks.appending(path: name).path)
        }
    }

    /// Creates a folder and its parents with mode 0700.
    package static func makeFolder(_ url: URL) throws {
        try FileManager.default.createDirectory(
            at: url, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }

    /// The names of all machines, in no particular order.
    public func names() -> [String] {
        let entries = (try? FileManager.default.contentsOfDirectory(atPath: machines.path)) ?? []
        return entries.filter { name in
            var isFolder: ObjCBool = false
            return !name.hasPrefix(".")
                && FileManager.default.fileExists(atPath: folder(of: name).path, isDirectory: &isFolder)
                && isFolder.boolValue
        }
    }

    public func exists(_ name: String) -> Bool {
        MachineName.isValid(name) && FileManager.default.fileExists(atPath: folder(of: name).path)
    }

    /// - Throws: `MachineError.doesNotExist`, `MachineError.unreadable`.
    public func load(_ name: String) throws -> HostConfiguration {
        guard exists(name) else { throw MachineError.doesNotExist(name) }
        var configuration = try HostConfiguration(contentsOf: folder(of: name).appending(path: "config.json"))
        // The user may have renamed the folder.
        configuration.name = name
        return configuration
    }

    /// Writes a machine's configuration atomically.
    public func save(_ configuration: HostConfiguration) throws {
        try configuration.write(to: folder(of: configuration.name).appending(path: "config.json"))
    }

    /// Removes a machine's folder if it exists.
    ///
    /// - Throws: `MachineError.failed` if it has files, but neither the configuration nor the certificates of a machine.
    package func removeFolder(of name: String) throws {
        let folder = folder(of: name)
        guard FileManager.default.fileExists(atPath: folder.path) else { return }
        let names = Set(StoredFile(folder).children.map(\.name))
        guard names.isEmpty || names.contains("config.json") || names.isSuperset(of: ["ca.pem", "cert.pem", "key.pem"]) else {
            throw MachineError.failed(
                "\(folder.path) is not a machine, because it has no config.json: delete it yourself if you meant to")
        }
        try FileManager.default.removeItem(at: folder)
    }
}

extension Data {
    /// Writes a file atomically, with mode 0600.
    package func writePrivately(to url: URL) throws {
        let temporary = url.deletingLastPathComponent().appending(path: ".\(url.lastPathComponent).\(UUID().uuidString)")
        guard
            FileManager.default.createFile(
                atPath: temporary.path, contents: nil, attributes: [.posixPermissions: 0o600])
        else { throw MachineError.failed("cannot write \(url.path): \(String(cString: strerror(errno)))") }
        do {
            let handle = try FileHandle(forWritingTo: temporary)
            try handle.write(contentsOf: self)
            try handle.synchronize()
            try handle.close()
        } catch {
            try? FileManager.default.removeItem(at: temporary)
            throw MachineError.failed("cannot write \(url.path): \(error)")
        }
        guard rename(temporary.path, url.path) == 0 else {
            let reason = String(cString: strerror(errno))
            try? FileManager.default.removeItem(at: temporary)
            throw MachineError.failed("cannot write \(url.path): \(reason)")
        }
    }
}

extension HostConfiguration {
    package func write(to url: URL) throws { try json().writePrivately(to: url) }
}
