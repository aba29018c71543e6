import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Prepares the resources that machines on one libvirt share: guest images, swarmd disks and the network.
///
/// Locks ensure that concurrent processes create each resource only once.
struct SharedResources: Sendable {
    let host: LibvirtHost
    let store: MachineStore

    var acceleration: AccelerationCheck { AccelerationCheck(host: host, store: store) }

    /// Finds the files on this host that such machines are created from.
    ///
    /// - Throws: `MachineError.failed` if one is missing or unusable.
    func find(for request: CreateRequest) throws -> (image: GuestImage, swarmdDisk: SwarmdDisk?) {
        return (
            try ImageCache(store: store).guestImage(digest: request.image),
            request.orchestrator == .swarmd ? try SwarmdDisk.find(for: store) : nil
        )
    }

    /// Returns the recipe for such machines, and copies the disks that it names into the storage pool.
    func recipe(
        for request: CreateRequest, image: GuestImage, swarmdDisk: SwarmdDisk?, layer: CustomLayer? = nil, log: @escaping Log
    ) async throws -> TemplateRecipe {
        let base = try await ensureBase(image, log: log)
        let verdict = try await acceleration.verdict(base: base, log: log)
        var swarmd: SwarmdVolume?
        if let swarmdDisk { swarmd = try await ensureSwarmdVolume(swarmdDisk, log: log) }
        var recipe = try await TemplateRecipe(
            image: image, base: base, memoryMiB: request.memoryMiB, cpus: request.cpus, hardwareAcceleration: verdict.works,
            swarmd: swarmd, host: host)
        (recipe.disksMB, recipe.cardMTUs, recipe.layer) = (request.disksMB, request.cards.map(\.mtu), layer?.digest)
        if let layer { recipe.base.disk = try await host.perform { try DiskPool.ensure($0).path(of: layer) } }
        return recipe
    }

    func ensureBase(_ image: GuestImage, log: @escaping Log) async throws -> DiskPool.BaseImage {
        let lock = try await FileLock.acquire(store.poolLock)
        defer { withExtendedLifetime(lock) {} }
        return try await host.perform { connection in
            try DiskPool.ensure(connection, refreshed: true).ensureBase(image, progress: log)
        }
    }

    /// Copies a cloud image into the storage pool, and returns its path there, or that of a layer upon it.
    func ensureBase(_ image: SystemCache.Image, layer: CustomLayer?, log: @escaping Log) async throws -> String {
        let lock = try await FileLock.acquire(store.poolLock)
        defer { withExtendedLifetime(lock) {} }
        return try await host.perform { connection in
            let pool = try DiskPool.ensure(connection, refreshed: true)
            let paths = try pool.ensureBase(image.digest, files: [("qcow2", image.disk.resolvingSymlinksInPath())]) {
                log("Copying cloud image \(image.digest) into libvirt's storage pool...")
            }
            return try layer.map(pool.path) ?? paths[0]
        }
    }

    func ensureSwarmdVolume(_ swarmdDisk: SwarmdDisk, log: @escaping Log) async throws -> SwarmdVolume {
        let lock = try await FileLock.acquire(store.poolLock)
        defer { withExtendedLifetime(lock) {} }
        let known = try await host.perform { try DiskPool.ensure($0, refreshed: true).swarmdVolume(swarmdDisk.digest) }
        if let known { return known }
        log("Creating the disk with swarmd...")
        let work = store.cache.appending(path: ".building-swarmd-\(swarmdDisk.digest)")
        try? FileManager.default.removeItem(at: work)
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        let file = try await swarmdDisk.build(in: work)
        return try await host.perform { try DiskPool.ensure($0).addSwarmdVolume(swarmdDisk.digest, from: file) }
    }

    /// Reserves the addresses of all cards of a new machine, and returns its configuration with them.
    ///
    /// - Parameter record: saves the configuration as soon as there is something to release.
    func reserveAddresses(
        for request: CreateRequest, _ configuration: DriverConfiguration,
        record: @escaping @Sendable (DriverConfiguration) throws -> Void
    ) async throws -> (DriverConfiguration, MachineSubnet) {
        let lock = try await FileLock.acquire(store.networkLock)
        defer { withExtendedLifetime(lock) {} }
        let names = store.libvirtNames
        let reserved: (configuration: DriverConfiguration, subnet: MachineSubnet) = try await host.perform { [store] connection in
            var configuration = configuration
            let name =
                try request.network ?? LabNetwork.name(for: request.cidr, address: request.address, in: store, connection)
            configuration.network = name
            try record(configuration)
            let network = try LabNetwork.ensure(
                connection, name: name, cidr: request.cidr, avoiding: ParkingLot(store: store).subnetsOfOthers)
            let reservation = try network.reserve(
                names: names.reservations(request.name), isOwn: names.owns(network: name), address: request.address,
                avoiding: request.avoidedAddresses)
            (configuration.ipAddress, configuration.macAddress) = (reservation.address, reservation.mac)
            configuration.hostOnlyCIDR = network.subnet.description
            try record(configuration)
            if let problem = NetworkCard.problem(with: request.cards, besides: network.subnet) {
                throw MachineError.failed(problem)
            }
            configuration.cards = try configuration.cards?.map { card in
                let network = PrivateNetwork(card: card, store: store)
                try network.ensure(connection)
                return try network.reserve(for: request.name, like: reservation.address, avoiding: request.avoidedAddresses)
            }
            return (configuration, network.subnet)
        }
        lock.release()
        try await ClosedNetwork(reserved.configuration.network ?? store.network, in: store).enforce(on: host)
        return reserved
    }
}
