import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// A version of swarmd in libvirt's storage pool, as a disk and for light machines, and its users.
public struct OrchestratorDisk: Sendable, Equatable {
    public var digest: String
    /// Bytes on disk.
    public var size: UInt64
    public var created: Date?
    /// Names of machines, and of checkpoints as `MACHINE~CHECKPOINT`.
    public var users: [String]
}

extension Machines {
    /// All versions of swarmd in the storage pool, newest first.
    public func orchestratorDisks() async throws -> [OrchestratorDisk] {
        let containers = try await containerDocuments()
        return try await host.perform { try Self.orchestratorDisks($0, containers) }
    }

    /// Removes a version of swarmd.
    ///
    /// - Parameter digest: the complete digest.
    /// - Throws: `MachineError.failed` if a machine or a checkpoint uses it.
    public func removeOrchestratorDisk(_ digest: String) async throws {
        let lock = try await FileLock.acquire(store.poolLock)
        defer { withExtendedLifetime(lock) {} }
        let containers = try await containerDocuments()
        let folder = try await host.perform { connection -> String? in
            let users = try Self.orchestratorDisks(connection, containers).first { $0.digest == digest }?.users ?? []
            guard users.isEmpty else {
                throw MachineError.failed("swarmd \(digest) is in use: \(users.joined(separator: ", "))")
            }
            guard let pool = try DiskPool.find(connection) else { return nil }
            try pool.removeSwarmdVolume(digest)
            let shared = SharedSwarmd(digest: digest, pool: pool)
            guard try shared.file != nil else { return nil }
            try shared.forget()
            return try shared.path
        }
        guard let folder else { return }
        try await HostShell(host: containerHost).removeFolders([folder])
    }

    private typealias Document = (user: String, xml: String)

    /// The definitions of all light machines; none if libvirt has no driver for them.
    private func containerDocuments() async throws -> [Document] {
        do {
            return try await containerHost.perform { connection in
                try connection.domains().compactMap { domain in try domain.xmlIfPresent().map { (domain.name, $0) } }
            }
        } catch MachineError.libvirtUnavailable where !store.hasLightMachines { return [] }
    }

    private static func orchestratorDisks(_ connection: Connection, _ containers: [Document]) throws -> [OrchestratorDisk] {
        guard let pool = try DiskPool.find(connection) else { return [] }
        let digests = try pool.swarmdDigests()
        guard !digests.isEmpty else { return [] }
        var documents: [Document] = []
        for domain in try connection.domains() {
            // The running domain, and its definition for the next start.
            for inactive in [false, true] {
                if let xml = try domain.xmlIfPresent(inactive: inactive) { documents.append((domain.name, xml)) }
            }
        }
        for checkpoint in try pool.runningCheckpoints() {
            let xml = try checkpoint.xml(connection)
            let name = String(checkpoint.volume.name.dropLast(checkpoint.kind.rawValue.count))
            documents.append((DiskPool.shownName(name), xml))
        }
        return try digests.map { digest in
            let serial = SwarmdDisk.serial(digest)
            let folder = try SharedSwarmd(digest: digest, pool: pool).path
            let users =
                documents.filter { DomainXML.swarmdDisks(in: $0.xml).contains { $0.serial == serial } }.map(\.user)
                + containers.filter { ContainerXML.sharedFolder(in: $0.xml) == folder }.map(\.user)
            let (size, created) = try pool.swarmdVolumeSize(digest)
            return OrchestratorDisk(digest: digest, size: size, created: created, users: Set(users).sorted())
        }.sorted { ($0.created ?? .distantPast, $0.digest) > ($1.created ?? .distantPast, $1.digest) }
    }
}

extension MachineStore {
    fileprivate var hasLightMachines: Bool { names().contains { (try? load($0))?.driver.isContainer == true } }
}
