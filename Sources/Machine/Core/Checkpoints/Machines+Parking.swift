import Basics
import Crypto
import DockerAPI
import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// Puts virtual machines into the ``ParkingLot``, and takes them out again.
///
/// A copy of a machine would need other addresses and keys inside a running swarm. A parked one keeps its own.
extension Machines {
    /// Describes what machines get from this computer, by a name for each part. Parked ones are outdated if a value differs.
    ///
    /// - Returns: nil if such machines cannot be parked.
    public func origins(of requests: [CreateRequest], log: @escaping Log) async throws -> [String: String]? {
        let areVirtual = requests.allSatisfy { !$0.isContainer && (try? DriverKind(name: $0.driverName)) == .libvirt }
        guard areVirtual, TemplateBuilder.isPossible(uri: host.uri) else { return nil }
        for request in requests {
            guard let download = request.possibleDownload else { continue }
            log(
                "The lab is not cached, because the provisioning of \(request.name) may download something other than distribution "
                    + "packages (\(download)). To cache the result, move that script to \"setup\"")
            return nil
        }
        try store.prepare()
        try await certificates.ensure(log: log)
        let images = ImageCache(store: store)
        let keys = try [certificates.paths.authority, certificates.paths.client].map { try Data(contentsOf: $0) }
        var origins = [
            "QEMU": try await host.perform { try TemplateRecipe.hypervisor($0) },
            "the stand-ins": try images.current(.containers)?.digest ?? "",
            "the store's certificates": SHA256.hash(data: Data(keys.joined())).hexadecimal,
            "the store's path": store.root.path,
        ]
        for request in requests {
            if let system = request.system {
                origins["the system \(system)"] = try await image(of: system, log: log).digest
            } else {
                let (image, swarmd) = try resources.find(for: request)
                origins["the guest image"] = image.digest
                origins["swarmd"] = swarmd?.digest ?? origins["swarmd"]
            }
        }
        let base = try await resources.ensureBase(images.currentGuestImage(), log: log)
        let isAccelerated = try await resources.acceleration.verdict(base: base, log: log).works
        origins["the processor"] = isAccelerated ? AccelerationCheck.kernelAndProcessor : "emulated"
        return origins
    }

    /// Completes a checkpoint by the files of the machines' folders, so that they can be parked with it.
    public func saveFiles(of names: [String], at checkpoint: String) throws {
        for driver in try drivers(names) { try driver.saveFiles(at: checkpoint) }
    }

    /// Ends machines, and moves them to a new entry. Nothing remains of them that is newer than the last of these checkpoints.
    ///
    /// After a failure, the machines that are still in the store can only be removed.
    /// - Parameter attachments: a folder that moves into the entry.
    public func park(_ names: [String], keeping checkpoints: [String], note: ParkingLot.Note, attachments: URL) async throws {
        let lot = ParkingLot(store: store)
        let lock = try await FileLock.acquire(lot.lock, isShared: true)
        defer { withExtendedLifetime(lock) {} }
        await disconnect(names)
        let entry = try lot.makeFolder()
        let sizes = try await mapConcurrently(drivers(names)) { driver in
            try await host.perform { try driver.reduce(to: checkpoints, $0) }
            try await driver.releaseAddresses()
            let folder = ParkingLot.folder(of: driver.name, in: entry)
            try FileManager.default.moveItem(at: store.folder(of: driver.name), to: folder)
            // The checkpoints have their own copies of the files. The configuration names the disks for their removal.
            try Self.empty(folder, except: ["checkpoints", "config.json"])
            try Self.empty(
                folder.appending(path: "checkpoints"),
                except: checkpoints.flatMap { name in CheckpointFile.allCases.map { $0.name(in: name) } })
            return try await host.perform { try DiskPool.ensure($0).allocation(of: driver.diskName) }
        }
        try FileManager.default.moveItem(at: attachments, to: ParkingLot.attachments(in: entry))
        var note = note
        note.size = sizes.reduce(UInt64(ImageCache.bytesOnDisk(entry)), +)
        try ParkingLot.write(note, in: entry)
    }

    /// Returns the machines of an entry to the store, with their addresses. They are off until they rewind to the checkpoint.
    ///
    /// The entry is gone afterwards. After a failure, the machines that are in the store already can only be removed.
    /// - Parameters:
    ///   - requests: would create these machines now.
    ///   - attachments: the place to which the folder of this name moves.
    public func unpark(_ entry: ParkingLot.Entry, as requests: [CreateRequest], at checkpoint: String, attachments: URL)
        async throws
    {
        let lock = try await FileLock.acquire(ParkingLot(store: store).lock, isShared: true)
        defer { withExtendedLifetime(lock) {} }
        try FileManager.default.removeItem(at: ParkingLot.noteFile(in: entry.folder))
        try FileManager.default.moveItem(at: entry.attachments, to: attachments)
        try await checkNoDomain(requests.map(\.name))
        try await mapConcurrently(requests) { request in
            let claim = try await claim(request.name)
            defer { withExtendedLifetime(claim) {} }
            do {
                try await stage(request, from: ParkingLot.folder(of: request.name, in: entry.folder), at: checkpoint)
                try publish(request.name)
            } catch {
                try? await uninterrupted { try await removeStaged(request.name) }
                throw error
            }
        }
        try OwnedFolder.parkedMachines(entry.folder).remove()
    }

    private static func empty(_ folder: URL, except kept: [String]) throws {
        for file in try FileManager.default.contentsOfDirectory(atPath: folder.path) where !kept.contains(file) {
            try FileManager.default.removeItem(at: folder.appending(path: file))
        }
    }

    private func stage(_ request: CreateRequest, from parked: URL, at checkpoint: String) async throws {
        let (files, staging) = (FileManager.default, store.stagingFolder(of: request.name))
        let saved = CheckpointFile.files.url(of: checkpoint, in: parked)
        let former = try HostConfiguration(contentsOf: saved.appending(path: "config.json"))
        // Another machine may have the address now, which the removal of this one must not release.
        var configuration = former
        configuration.driver.ipAddress = ""
        try stage(configuration)
        for file in try files.contentsOfDirectory(atPath: saved.path) where file != "config.json" {
            try files.copyItem(at: saved.appending(path: file), to: staging.appending(path: file))
        }
        try files.moveItem(at: parked.appending(path: "checkpoints"), to: staging.appending(path: "checkpoints"))

        var fixed = request
        fixed.network = try await host.perform { [store] in
            try request.network ?? LabNetwork.name(for: request.cidr, address: request.address, in: store, $0)
        }
        guard fixed.network == former.driver.network else {
            throw MachineError.failed("new machines of this store are on another network now")
        }
        fixed.cidr = try former.driver.hostOnlyCIDR.map { try MachineSubnet($0) }
        fixed.address = former.driver.ipAddress
        _ = try await reserveAddresses(for: fixed, &configuration, resources)
        let driver = libvirtDriver(configuration.driver, folder: staging)
        try await host.perform { try driver.addLayers(upon: checkpoint, $0) }
        try await driver.define()
    }
}
