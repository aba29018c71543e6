import Foundation
import Libvirt

/// Suspension and checkpoints of one machine. `Machines` combines these steps for several machines at one instant. Methods that
/// are not `async` block.
extension LibvirtDriver {
    /// The path of the disk layer that the machine writes to. Comes from its domain; without a domain, it is the newest layer.
    func currentLayer(_ connection: Connection, _ pool: DiskPool) throws -> String? {
        if let domain = try domain(connection), let path = DomainXML.diskPath(in: try domain.xml()) { return path }
        return try pool.layers(of: domainName).last?.path
    }

    @discardableResult
    func requireRunningDomain(_ connection: Connection) throws -> Domain {
        guard let domain = try domain(connection), try domain.state().state == .running else {
            throw MachineError.failed("\"\(name)\" is not running: \"\(Program.name) start \(name)\" starts it")
        }
        return domain
    }

    func pause(_ connection: Connection) throws { try requireRunningDomain(connection).suspend() }

    /// Resumes the machine if it is paused.
    func resume(_ connection: Connection) throws {
        guard let domain = try domain(connection), try domain.state().state == .paused else { return }
        try domain.resume()
    }

    /// Saves the memory to disk and stops the machine. Its next start continues from there.
    func suspend(_ connection: Connection) throws { try domain(connection)?.managedSave(running: true) }

    /// Restores a suspended machine, paused. A machine that is already active stays as it is.
    func wakePaused(_ connection: Connection) throws {
        let domain = try requireDomain(connection)
        if try domain.isActive { return }
        guard try domain.hasManagedSave else {
            throw MachineError.failed("\"\(name)\" is not suspended: \"\(Program.name) start \(name)\" starts it")
        }
        try domain.start(paused: true)
    }

    /// Saves the memory of a machine next to its disk, and adds a new disk layer.
    ///
    /// - Parameter live: copies the memory of a running machine before it pauses.
    func checkpoint(_ checkpoint: String, live: Bool = false, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let domain = try requireDomain(connection)
        guard let folder = try pool.pool.targetPath else {
            throw MachineError.failed("the storage pool \"\(DiskPool.name)\" is not a folder, which checkpoints require")
        }
        let memory = "\(folder)/\(DiskPool.checkpointName(checkpoint, of: domainName))"
        let layer = "\(folder)/\(try pool.nextLayerName(of: domainName))"
        try domain.snapshotExternally(
            xml: """
                <domainsnapshot>
                  <memory snapshot='external' file='\(XMLText.escape(memory))'/>
                  <disks><disk name='vda' snapshot='external' type='file'>
                    <driver type='qcow2'/><source file='\(XMLText.escape(layer))'/>
                  </disk></disks>
                </domainsnapshot>
                """, live: live)
        try DiskPool.refresh(pool.pool)
    }

    /// Freezes the disk of a machine that is off, and adds a new layer.
    func checkpointStopped(_ checkpoint: String, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let domain = try requireDomain(connection)
        guard let frozen = try currentLayer(connection, pool) else { throw MachineError.failed("\"\(name)\" has no disk") }
        try pool.createCheckpoint(checkpoint, ofStopped: domainName, upon: frozen)
        let layer = try pool.createLayer(of: domainName, upon: frozen)
        _ = try connection.defineDomain(xml: DomainXML.replacingDisk(in: domain.xml(inactive: true), with: layer))
    }

    /// Stops the machine if necessary, and restores it from a checkpoint: paused, or off if it was off.
    func rewind(to checkpoint: String, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let saved = try requireCheckpoint(checkpoint, pool)
        guard let frozen = try saved.layer(connection) else {
            throw MachineError.failed("checkpoint \"\(checkpoint)\" of \"\(name)\" contains no disk")
        }
        let layer = try pool.createLayer(of: domainName, upon: frozen)
        if let domain = try domain(connection) {
            if try domain.isActive { try domain.destroy() }
            if try domain.hasManagedSave { try domain.removeManagedSave() }
            // The next boot must use the new layer, too.
            let definition = try domain.xml(inactive: true)
            _ = try connection.defineDomain(xml: DomainXML.replacingDisk(in: definition, with: layer))
        }
        if !saved.isOff {
            let memory = try saved.volume.path
            let definition = DomainXML.replacingDisk(in: try connection.savedDomainXML(in: memory), with: layer)
            try connection.restoreDomainPaused(from: memory, xml: DomainXML.withoutMemoryFile(definition))
        }
        try removeUnusedLayers(connection)
    }

    /// Removes the machine's part of a checkpoint, if it exists.
    func removeCheckpoint(_ checkpoint: String, _ connection: Connection) throws {
        guard let pool = try DiskPool.find(connection) else { return }
        try pool.checkpoint(checkpoint, of: domainName)?.volume.delete()
        try removeUnusedLayers(connection)
    }

    @discardableResult
    func requireCheckpoint(_ checkpoint: String, _ pool: DiskPool) throws -> DiskPool.Checkpoint {
        if let saved = try pool.checkpoint(checkpoint, of: domainName) { return saved }
        throw MachineError.failed("\"\(name)\" has no checkpoint \"\(checkpoint)\"")
    }

    /// Gives a resumed guest new random numbers and the time.
    func refreshGuest() async throws {
        let shell = AgentShell(domain: try await requireDomain())
        try await shell.waitUntilReady(timeout: timeout)
        try await GuestRefresh(shell: shell, timeout: timeout)()
    }

    /// Prepares a running guest for ``refreshGuest()`` after its memory is restored. It also works without.
    func prepareRefresh() async {
        guard let domain = try? await requireDomain() else { return }
        try? await GuestRefresh(shell: AgentShell(domain: domain), timeout: .seconds(20)).prepare()
    }

    private func removeUnusedLayers(_ connection: Connection) throws {
        guard let pool = try DiskPool.find(connection) else { return }
        var needed = Set<String>()
        if let domain = try domain(connection) {
            for xml in [try domain.xml(), try domain.xml(inactive: true)] {
                guard let path = DomainXML.diskPath(in: xml) else { return }
                needed.insert(path)
            }
        } else if let newest = try pool.layers(of: domainName).last {
            needed.insert(try newest.path)
        }
        for checkpoint in try pool.checkpoints(of: domainName) {
            guard let path = try checkpoint.layer(connection) else { return }
            needed.insert(path)
        }
        try pool.removeLayers(of: domainName, except: needed)
    }
}
