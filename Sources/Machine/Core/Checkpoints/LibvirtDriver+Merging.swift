import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Merges the layers that removed checkpoints have left. Methods that are not `async` block.
///
/// Only QEMU may open the disks, so it does the work. A merge can be interrupted at any instant: it overwrites only blocks that are hidden
/// by the layers above them, and those are deleted last.
extension LibvirtDriver {
    /// The most layers of a disk. libvirt starts no machine with more than 200, including the template and the guest image.
    private static let maxLayers = 190

    /// The time after which a merge that makes no progress counts as stuck.
    private static let stallTimeout = Duration.seconds(300)

    /// Merges what an active machine reads. Its other branches have to wait for a rewind to them.
    func mergeLayers() async throws {
        let merges = try await host.perform { [self] in try prepareMerges($0) }
        for (disk, merge) in merges {
            try await AppArmorProfile(domain: requireDomain(), host: host).permitMerge(of: diskName)
            try await host.perform { [self] in try perform(merge, on: disk, requireDomain($0), $0) }
        }
        if !merges.isEmpty { try await host.perform { [self] in try removeUnusedLayers($0) } }
    }

    private func prepareMerges(_ connection: Connection) throws -> [(MachineDisk, LayerTree.Merge)] {
        guard let domain = try domain(connection), try domain.isActive else { return [] }
        if try layerTree(of: disks[0], connection).isAboveSpareLayer {
            try snapshot(connection)
            try DiskPool.refresh(DiskPool.ensure(connection).pool)
        }
        // If libvirtd crashed during a merge, the definition would still list the merged layer.
        try forgetBackingChains(of: domain, connection)
        return try disks.flatMap { disk in try layerTree(of: disk, connection).merges.map { (disk, $0) } }
    }

    /// Waits for a merge, also for that of a process that was killed. libvirt saves no machine meanwhile.
    func awaitMerge(_ connection: Connection) throws {
        guard let domain = try domain(connection), try domain.isActive else { return }
        for disk in disks {
            var last: (progress: UInt64?, deadline: SuspendingClock.Instant) = (nil, .now)
            while let progress = try mergeProgress(on: disk, of: domain, last: last.progress) {
                if progress != last.progress { last = (progress, .now + Self.stallTimeout) }
                guard .now < last.deadline else {
                    throw MachineError.timedOut(
                        "merging the layers of \"\(name)\" has made no progress for \(Self.stallTimeout.components.seconds) s. Check the "
                            + "host's disk, or cancel the merge: virsh -c \(host.uri) blockjob \(domainName) \(disk.target) --abort"
                    )
                }
                usleep(20_000)
            }
        }
    }

    /// Returns nil once the merge has ended. The query times out while libvirt finishes one, which reloads AppArmor profiles and can take
    /// minutes on a slow host.
    private func mergeProgress(on disk: MachineDisk, of domain: Domain, last: UInt64?) throws -> UInt64? {
        do {
            return try domain.blockJobProgress(on: disk.target)
        } catch {
            guard error.code == .operationTimeout else { throw error }
            return last ?? 0
        }
    }

    /// Returns true if the disks cannot take the layer of another checkpoint.
    func hasTooManyLayers(_ connection: Connection) throws -> Bool {
        try DiskPool.ensure(connection).layers(of: diskName).count >= Self.maxLayers
            && layerTree(of: disks[0], connection).chain.count >= Self.maxLayers
    }

    /// Merges the layers of a machine that has too many. One that is off gets a QEMU for that time.
    ///
    /// - Throws: `MachineError.failed` if its checkpoints need them all.
    func makeRoomForLayer() async throws {
        let domain = try await requireDomain()
        let isOff = try await host.perform { [self] connection in
            guard try !domain.isActive, try !domain.hasManagedSave else { return false }
            try forgetBackingChains(of: domain, connection)
            try domain.startHalted()
            return true
        }
        do { try await mergeLayers() } catch {
            if isOff { try? await blocking { try domain.destroy() } }
            throw error
        }
        if isOff { try await blocking { try domain.destroy() } }
        guard try await host.perform(hasTooManyLayers) else { return }
        throw MachineError.failed(
            "the disk of \"\(name)\" has \(Self.maxLayers) layers for its checkpoints, and libvirt supports no more: remove some checkpoints"
        )
    }

    /// Returns the paths of a checkpoint's layers that a merge has replaced, by the targets of their disks.
    func mergedLayers(of checkpoint: String) throws -> [String: String] {
        do {
            return try JSONDecoder().decode([String: String].self, from: Data(contentsOf: file(.layers, of: checkpoint)))
        } catch CocoaError.fileReadNoSuchFile {
            return [:]
        }
    }

    private func layerTree(of disk: MachineDisk, _ connection: Connection) throws -> LayerTree {
        let pool = try DiskPool.ensure(connection)
        let frozen = try pool.checkpoints(of: diskName).map { try frozenLayer(of: disk, in: $0, connection, pool) }
        guard let current = try currentLayer(of: disk, connection, pool), !frozen.contains(nil) else {
            throw MachineError.failed("a checkpoint of \"\(name)\" has lost its disk: remove it")
        }
        return LayerTree(backing: try pool.backingPaths(of: disk.name), current: current, frozen: Set(frozen.compactMap(\.self)))
    }

    private func perform(_ merge: LayerTree.Merge, on disk: MachineDisk, _ domain: Domain, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection)
        let backing = try pool.backingPaths(of: disk.name)
        let sources = sequence(first: merge.top) { backing[$0] ?? nil }.prefix { $0 != merge.base }
        try pool.checkRoom(sources.reduce(1 << 28) { try $0 + pool.allocation(ofVolumeAt: $1) })
        try ZeroDetection(domain: domain).enable(for: merge.base, upon: backing[merge.base] ?? nil)
        try domain.startBlockCommit(of: disk.target, top: merge.top, base: merge.base)
        try awaitMerge(connection)
        try DiskPool.refresh(pool.pool)
        guard try pool.backingPaths(of: disk.name)[merge.above] == merge.base else {
            throw MachineError.failed("QEMU has not finished the merge into \(merge.base); the next removal tries again")
        }
        for checkpoint in try pool.checkpoints(of: diskName) {
            guard try frozenLayer(of: disk, in: checkpoint, connection, pool) == merge.top else { continue }
            var layers = try mergedLayers(of: checkpoint.name)
            layers[disk.target] = merge.base
            try write(JSONEncoder().encode(layers), as: .layers, of: checkpoint.name)
        }
    }
}
