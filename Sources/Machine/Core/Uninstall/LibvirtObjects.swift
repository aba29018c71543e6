import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel
import MachineRegistry

/// The objects in libvirt that can outlast a store's machines. Those that a domain of anybody else needs stay.
public struct LibvirtObjects: Sendable {
    /// A virtual or light machine of any user or program.
    private struct KnownDomain: Sendable {
        let domain: Domain
        let xml: String
        let isLight: Bool

        /// The store that has created it.
        var store: MachineStore? {
            let path = XMLReader(xml)?.text(at: "/domain/metadata/*[namespace-uri()='\(DomainXML.namespace)']/@store")
            return path.map { MachineStore(root: URL(filePath: $0)) }
        }

        func uses(network: String) -> Bool {
            XMLReader(xml)?.elements(at: "/domain/devices/interface/source").contains { $0["network"] == network } ?? true
        }

        func uses(folder: String) -> Bool { xml.contains(XMLText.escape(folder + "/")) }
    }

    /// The domains whose machine was removed from the store by hand.
    public private(set) var lostDomains: [String] = []
    public private(set) var networks: [String] = []
    /// The folder of the storage pool, which all users share.
    public private(set) var pool: String?

    private let stores: [MachineStore]
    private let host: LibvirtHost
    private let containerHost: LibvirtHost

    var isEmpty: Bool { lostDomains.isEmpty && networks.isEmpty && pool == nil }

    /// - Parameter stores: a store, and then its instances.
    init(of stores: [MachineStore], on host: LibvirtHost, containers containerHost: LibvirtHost) async throws {
        self.stores = stores
        self.host = host
        self.containerHost = containerHost
        guard hasLibvirt else { return }
        let known = Set(stores.flatMap(Self.domainNames))
        lostDomains = try await domains().filter(isOwn).map(\.domain.name).filter { !known.contains($0) }.sorted()
        networks = try await ownNetworks().map(\.name).sorted()
        pool = try await host.perform { try $0.storagePool(named: DiskPool.name)?.targetPath }
    }

    /// Removes the objects. The stores' machines must be gone.
    ///
    /// - Returns: a domain that needs the files of the image cache, if there is one.
    func remove(log: @escaping Log) async throws -> String? {
        guard hasLibvirt, let store = stores.first else { return nil }
        for lost in try await domains().filter({ lostDomains.contains($0.domain.name) && isOwn($0) }) {
            try await remove(lost)
            log("Removed domain \(lost.domain.name)")
        }
        try await removeNetworks(lock: store.networkLock, log: log)
        try await removePool(lock: store.poolLock, log: log)
        let cache = store.cache.path
        return try await domains().first { $0.store?.cache.path == cache || $0.uses(folder: cache) }?.domain.name
    }

    private func remove(_ lost: KnownDomain) async throws {
        let name = lost.domain.name
        let folder: String? = try await host.perform { connection in
            let isPersistent = try lost.domain.isPersistent
            if try lost.domain.isActive { try lost.domain.destroy() }
            if isPersistent { try lost.domain.undefine(lost.isLight ? [] : .everything) }
            guard let pool = try DiskPool.find(connection) else { return nil }
            if let disk = DiskPool.diskName(inDomain: lost.xml) { try pool.removeDisk(of: disk) }
            return lost.isLight ? try pool.pool.targetPath.map { ContainerFolder(domain: name, pool: $0).path } : nil
        }
        if let folder { try await HostShell(host: containerHost).removeFolders([folder]) }
    }

    private func removeNetworks(lock file: URL, log: Log) async throws {
        let lock = try await FileLock.acquire(file)
        defer { lock.release() }
        // Another store of this user has the same names.
        let others = try await domains()
        for network in try await ownNetworks() {
            if let user = others.first(where: { $0.uses(network: network.name) }) {
                log("Kept network \(network.name), because \(user.domain.name) uses it")
                await handOverRegistry(of: network, to: user)
                continue
            }
            try await blocking {
                if try network.isActive { try network.destroy() }
                try network.undefine()
            }
            log("Removed network \(network.name)")
        }
    }

    /// Starts the registry of another store on a network, because the one that has served its machines may have been this store's.
    private func handOverRegistry(of network: Network, to user: KnownDomain) async {
        let name = network.name
        guard let store = user.store, FileManager.default.isWritableFile(atPath: store.root.path),
            let gateway = try? await host.perform({ try LabNetwork.find($0, name: name)?.gateway })
        else { return }
        // Otherwise the next start of one of its machines does so.
        try? await ImageRegistry(store: store, address: gateway).ensureRunning()
    }

    private func removePool(lock file: URL, log: Log) async throws {
        let lock = try await FileLock.acquire(file)
        defer { lock.release() }
        guard let folder = pool else { return }
        let disks = try await host.perform { try DiskPool.ensure($0, refreshed: true) }
        let domain = try await domains().first { $0.uses(folder: folder) }?.domain.name
        let volume = try await blocking { try disks.privateVolumes().first }
        if let user = domain ?? volume {
            return log("Kept the storage pool \(folder), because \(user) belongs to another user or store")
        }
        let folders = try await blocking { try disks.folders() }
        if !folders.isEmpty { try await HostShell(host: containerHost).removeFolders(folders) }
        try await blocking { try disks.remove() }
        log("Removed the storage pool \(folder)")
        MachineStore.removeHostLocks()
    }

    /// False on a laptop that only uses remote hosts.
    private var hasLibvirt: Bool {
        !host.uri.hasSuffix(":///system") || FileManager.default.fileExists(atPath: "/var/lib/libvirt")
    }

    /// Returns the domains of a store's machines, also of those whose configuration is unreadable.
    private static func domainNames(of store: MachineStore) -> [String] {
        store.names().flatMap { name in [store.libvirtNames.domain(name), (try? store.load(name))?.driver.domainName ?? name] }
    }

    private func isOwn(_ domain: KnownDomain) -> Bool { stores.contains { $0.root.path == domain.store?.base.path } }

    private func ownNetworks() async throws -> [Network] {
        let owners = stores + (try await domains().filter(isOwn).compactMap(\.store))
        let all = try await host.perform { try $0.networks() }
        return all.filter { network in
            networks.contains(network.name) || owners.contains { $0.libvirtNames.owns(network: network.name) }
        }
    }

    private func domains() async throws -> [KnownDomain] {
        let virtual = try await domains(on: host, areLight: false)
        // Debian and Fedora install this driver only on request.
        guard FileManager.default.fileExists(atPath: "/run/libvirt/lxc") else { return virtual }
        return try await virtual + domains(on: containerHost, areLight: true)
    }

    private func domains(on host: LibvirtHost, areLight: Bool) async throws -> [KnownDomain] {
        try await host.perform { connection in
            try connection.domains().compactMap { domain in
                try domain.xmlIfPresent().map { KnownDomain(domain: domain, xml: $0, isLight: areLight) }
            }
        }
    }
}
