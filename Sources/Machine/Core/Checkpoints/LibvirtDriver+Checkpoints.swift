import Foundation
import Libvirt
import MachineHost
import MachineModel
import Migration

/// Suspension and checkpoints of one machine. `Machines` combines these steps for several machines at one instant. Methods that
/// are not `async` block.
extension LibvirtDriver {
    /// The path of the layer that the machine writes to. Comes from its domain; without a domain, it is the newest layer.
    func currentLayer(of disk: MachineDisk, _ connection: Connection, _ pool: DiskPool) throws -> String? {
        if let domain = try domain(connection), let path = DomainXML.diskPath(in: try domain.xml(), target: disk.target) {
            return path
        }
        return try pool.layers(of: disk.name).last?.path
    }

    /// The path of the layer that belongs to a checkpoint.
    func frozenLayer(
        of disk: MachineDisk, in checkpoint: DiskPool.Checkpoint, _ connection: Connection, _ pool: DiskPool
    ) throws -> String? {
        if let merged = try mergedLayers(of: checkpoint.name)[disk.target] { return merged }
        if checkpoint.kind == .off { return try pool.checkpoint(checkpoint.name, of: disk.name)?.volume.backingPath }
        return DomainXML.diskPath(in: try checkpoint.xml(connection), target: disk.target)
    }

    @discardableResult
    func requireRunningDomain(_ connection: Connection) throws -> Domain {
        guard let domain = try domain(connection), try domain.state().state == .running else {
            throw MachineError.failed("\"\(name)\" is not running: \"\(Program.name) start \(name)\" starts it")
        }
        return domain
    }

    func pause(_ connection: Connection) throws { try requireRunningDomain(connection).suspend() }

    /// QEMU pauses a machine by itself when a copy of its memory is complete.
    func pauseUnlessPaused(_ connection: Connection) throws {
        let domain = try requireDomain(connection)
        if try domain.state().state == .running { try domain.suspend() }
    }

    /// Resumes the machine if it is paused.
    func resume(_ connection: Connection) throws {
        guard let domain = try domain(connection), try domain.state().state == .paused else { return }
        do { try domain.resume() } catch {
            // A killed checkpoint holds the machine.
            try MemoryCopy.end(in: domain)
            try domain.resume()
        }
    }

    /// Saves the memory to disk and stops the machine. Its next start continues from there.
    func suspend(_ connection: Connection) throws {
        try awaitMerge(connection)
        try HostPlatform(of: host, connection).write(to: suspensionPlatformFile)
        try domain(connection)?.managedSave(running: true)
    }

    /// Restores a suspended machine, paused. A machine that is already active stays as it is.
    func wakePaused(_ connection: Connection) throws {
        let domain = try requireDomain(connection)
        if try domain.isActive { return }
        guard try domain.hasManagedSave else {
            throw MachineError.failed("\"\(name)\" is not suspended: \"\(Program.name) start \(name)\" starts it")
        }
        try start(domain, paused: true, connection)
    }

    func beginCopy(for checkpoint: String, _ connection: Connection) throws -> MemoryCopy {
        let domain = try requireDomain(connection)
        let (xml, pool) = (try domain.xml(), try DiskPool.ensure(connection))
        guard let bytes = DomainXML.memoryBytes(in: xml) else {
            throw MachineError.failed("libvirt does not tell the memory of \"\(name)\"")
        }
        // A machine that has booted since it was forked begins with zeros.
        let template = DomainXML.hasMemoryFile(xml) ? configuration.template : nil
        let base = try template.map { try pool.pageDigests(ofTemplate: $0) } ?? PageDigests()
        return try MemoryCopy(of: domain, base: base, memoryBytes: bytes, to: file(.memory, of: checkpoint))
    }

    /// Completes a checkpoint whose memory is saved.
    ///
    /// - Parameter xml: the domain at that instant.
    func record(_ checkpoint: String, xml: String, _ connection: Connection) throws {
        let file = self.file(.memory, of: checkpoint).appendingPathExtension("xml")
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(DomainXML.waitingForState(xml).utf8).writePrivately(to: file)
        try DiskPool.ensure(connection).pool.upload(
            file, as: DiskPool.checkpointName(checkpoint, .changes, of: diskName), mode: "0600")
    }

    /// Adds a new layer to each disk of an active machine.
    ///
    /// - Parameter checkpoint: also lets libvirt save the whole memory, as this checkpoint.
    func snapshot(as checkpoint: String? = nil, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection)
        let domain = try requireDomain(connection)
        guard let folder = try pool.pool.targetPath else {
            throw MachineError.failed("the storage pool \"\(DiskPool.name)\" is not a folder, which checkpoints require")
        }
        let memory = checkpoint.map { XMLText.escape("\(folder)/\(DiskPool.checkpointName($0, .whole, of: diskName))") }
        let layers = try disks.map { disk in
            let layer = XMLText.escape("\(folder)/\(try pool.nextLayerName(of: disk.name))")
            return
                "<disk name='\(disk.target)' snapshot='external' type='file'><driver type='qcow2'/><source file='\(layer)'/></disk>"
        }
        try domain.snapshotExternally(
            xml: """
                <domainsnapshot>
                  \(memory.map { "<memory snapshot='external' file='\($0)'/>" } ?? "<memory snapshot='no'/>")
                  <disks>\(layers.joined())</disks>
                </domainsnapshot>
                """, diskOnly: memory == nil)
    }

    /// Freezes the disks of a machine that is off, and adds new layers.
    func checkpointStopped(_ checkpoint: String, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let domain = try requireDomain(connection)
        var definition = try domain.xml(inactive: true)
        // The checkpoint exists once the first disk has its part.
        for disk in disks.reversed() {
            guard let frozen = try currentLayer(of: disk, connection, pool) else {
                throw MachineError.failed("\"\(name)\" has no disk")
            }
            try pool.createCheckpoint(checkpoint, ofStopped: disk.name, upon: frozen)
            definition = DomainXML.replacingDisk(
                in: definition, target: disk.target, with: try pool.createLayer(of: disk.name, upon: frozen))
        }
        _ = try connection.defineDomain(xml: definition)
    }

    /// Stops the machine if necessary, and restores it from a checkpoint: paused, or off if it was off.
    ///
    /// - Parameter restoresMemory: false leaves it off, with the disks of the checkpoint.
    func rewind(to checkpoint: String, restoresMemory: Bool = true, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let saved = try requireCheckpoint(checkpoint, pool)
        let layers = try disks.map { disk in
            guard let frozen = try frozenLayer(of: disk, in: saved, connection, pool) else {
                throw MachineError.failed("checkpoint \"\(checkpoint)\" of \"\(name)\" contains no disk")
            }
            return (target: disk.target, path: try pool.createLayer(of: disk.name, upon: frozen))
        }
        func withNewLayers(_ xml: String) -> String {
            layers.reduce(xml) { DomainXML.replacingDisk(in: $0, target: $1.target, with: $1.path) }
        }
        func resumed() throws -> String { DomainXML.continuingConsole(withNewLayers(try saved.xml(connection))) }
        if let domain = try domain(connection) {
            if try domain.isActive { try domain.destroy() }
            if try domain.hasManagedSave { try domain.removeManagedSave() }
            // The next boot must use the new layers, too.
            _ = try connection.defineDomain(xml: withNewLayers(domain.xml(inactive: true)))
        }
        try restoreFirmwareVariables(from: checkpoint, pool)
        switch restoresMemory ? saved.kind : .off {
        case .off: break
        case .whole:
            let definition = DomainXML.withoutMemoryFile(try resumed())
            try connection.restoreDomainPaused(from: saved.volume.path, xml: definition)
        case .changes:
            let memory = try FileHandle(forReadingFrom: file(.memory, of: checkpoint))
            let domain = try connection.createDomain(xml: try resumed(), paused: true)
            do { try MigrationStream(domain: domain, leavesOutSharedMemory: false).load(from: memory) } catch {
                try? domain.destroy()
                throw error
            }
        }
        try removeUnusedLayers(connection)
    }

    /// Removes the machine's part of a checkpoint, if it exists.
    func removeCheckpoint(_ checkpoint: String, _ connection: Connection) throws {
        try awaitMerge(connection)
        guard let pool = try DiskPool.find(connection) else { return }
        for disk in disks { try pool.checkpoint(checkpoint, of: disk.name)?.volume.delete() }
        removeFiles(of: checkpoint)
        // The process that created the checkpoint may have been killed.
        if let domain = try domain(connection), try domain.isActive { try MemoryCopy.end(in: domain) }
        try removeUnusedLayers(connection)
    }

    @discardableResult
    func requireCheckpoint(_ checkpoint: String, _ pool: DiskPool) throws -> DiskPool.Checkpoint {
        guard let saved = try pool.checkpoint(checkpoint, of: diskName) else {
            throw MachineError.failed("\"\(name)\" has no checkpoint \"\(checkpoint)\"")
        }
        guard saved.kind == .changes else { return saved }
        guard FileManager.default.fileExists(atPath: file(.memory, of: checkpoint).path) else {
            throw MachineError.failed(
                "\(file(.memory, of: checkpoint).path) is missing: restore that file, or remove the checkpoint")
        }
        return saved
    }

    /// Gives a resumed guest new random numbers and the time.
    func refreshGuest(log: Log) async throws {
        guard configuration.system == nil else { return try await refreshSystem(log: log) }
        let shell = AgentShell(domain: try await requireDomain())
        try await shell.waitUntilReady(timeout: timeout)
        try await GuestRefresh(shell: shell, timeout: timeout)()
    }

    /// Prepares a running guest for ``refreshGuest(log:)`` after its memory is restored. It also works without.
    func prepareRefresh() async {
        guard configuration.system == nil, let domain = try? await requireDomain() else { return }
        try? await GuestRefresh(shell: AgentShell(domain: domain), timeout: .seconds(20)).prepare()
    }

    func removeUnusedLayers(_ connection: Connection) throws {
        guard let pool = try DiskPool.find(connection) else { return }
        for disk in disks {
            var needed = [try currentLayer(of: disk, connection, pool)]
            if let domain = try domain(connection) {
                needed.append(DomainXML.diskPath(in: try domain.xml(inactive: true), target: disk.target))
            }
            needed += try pool.checkpoints(of: diskName).map { try frozenLayer(of: disk, in: $0, connection, pool) }
            if !needed.contains(nil) { try pool.removeLayers(of: disk.name, except: Set(needed.compactMap(\.self))) }
        }
    }
}
