import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Suspension and checkpoints of several machines at one instant. All machines are paused within milliseconds before any memory
/// is saved, so that their states are consistent with each other.
extension Machines {
    /// Saves the machines' memory to disk and stops them. Their state becomes `Saved`.
    ///
    /// - Throws: `MachineError.failed` if a machine is not running. Nothing has changed then.
    public func suspend(_ names: [String], log: @escaping Log) async throws {
        let drivers = try drivers(names)
        try await each(drivers) { try $0.requireRunningDomain($1) }
        await disconnect(names)
        await prepareRefresh(drivers)
        try await pauseAll(drivers)
        do {
            try await each(drivers) { driver, connection in
                log("Suspending \"\(driver.name)\"...")
                try driver.suspend(connection)
            }
        } catch {
            // Wake the machines that are suspended already: all of them suspend, or none.
            try? await each(drivers) { try $0.wakePaused($1) }
            try? await resumeAll(drivers, log: log)
            throw error
        }
        for name in names { log("Machine \"\(name)\" was suspended.") }
    }

    /// Resumes suspended or paused machines and waits until their engines answer.
    public func resume(_ names: [String], log: @escaping Log) async throws {
        let drivers = try drivers(names)
        for driver in drivers where try await driver.state() == .running {
            throw MachineError.alreadyRunning(driver.name)
        }
        for driver in drivers { try await driver.restoreNetwork() }
        try await HostPlatform.explainingFailedRestore(from: drivers.map(\.savedSuspension)) {
            try await each(drivers) { driver, connection in
                log("Resuming \"\(driver.name)\"...")
                try driver.wakePaused(connection)
            }
            try await resumeAll(drivers, log: log) { try await waitUntilUsable($0, log: log) }
        }
        for name in names { log("Machine \"\(name)\" was resumed.") }
    }

    /// Saves memory, devices and disks of machines as of one instant. Running machines continue to run. Of those that are off, and of
    /// light machines, only the files are saved.
    ///
    /// - Throws: `MachineError.failed` if a machine is suspended, or already has a checkpoint of this name. Nothing has changed then.
    public func checkpoint(_ checkpoint: String, of names: [String], log: @escaping Log) async throws {
        guard Self.isCheckpointName(checkpoint) else {
            throw MachineError.failed(
                "invalid checkpoint name \"\(checkpoint)\": use letters, digits, \"-\", \"_\" and \".\", but not only digits")
        }
        if let light = try lightCheckpoint(checkpoint, of: names) { return try await light.create() }
        await disconnect(names)
        let drivers = try drivers(names)
        try await each(drivers) { driver, connection in
            if try DiskPool.ensure(connection, refreshed: true).checkpoint(checkpoint, of: driver.diskName) != nil {
                throw MachineError.failed("\"\(driver.name)\" already has a checkpoint \"\(checkpoint)\"")
            }
            // An interrupted removal of this name may have left some.
            driver.removeFiles(of: checkpoint)
            try driver.awaitMerge(connection)
        }
        for driver in drivers where try await driver.host.perform(driver.hasTooManyLayers) {
            try await driver.restoreNetwork()
            try await driver.makeRoomForLayer()
        }
        var (running, stopped): ([LibvirtDriver], [LibvirtDriver]) = ([], [])
        for driver in drivers {
            if try await driver.state() == .stopped { stopped.append(driver) } else { running.append(driver) }
        }
        // The new layers. If the memory does not fit, its copy fails while the machines run.
        try await host.perform { try DiskPool.ensure($0).checkRoom(1 << 28) }
        // Check first, so that the clean-up below never resumes a machine that the user has paused.
        try await each(running) { try $0.requireRunningDomain($1) }
        do {
            for driver in running { log("Saving \"\(driver.name)\"...") }
            await prepareRefresh(running)
            try await each(running) { driver, connection in
                try HostPlatform(of: driver.host, connection).write(to: driver.file(.platform, of: checkpoint))
            }
            try await each(drivers) { try $0.saveFirmwareVariables(in: checkpoint, $1) }
            try await each(stopped) { try $0.checkpointStopped(checkpoint, $1) }
            if running.allSatisfy({ TemplateBuilder.isPossible(uri: $0.host.uri) }) {
                try await LiveCheckpoint(name: checkpoint, machines: running).create {
                    try await resume(running, pausedSince: $0, log: log)
                }
            } else {
                // QEMU on another host cannot write to a pipe of this one.
                try await pauseAll(running)
                try await each(running) { try $0.snapshot(as: checkpoint, $1) }
                try await resumeAll(running, log: log)
            }
        } catch {
            await Task {
                try? await each(drivers) { try $0.removeCheckpoint(checkpoint, $1) }
                try? await resumeAll(running, log: log)
            }.value
            throw error
        }
    }

    /// Restores machines to a checkpoint, whatever state they are in, and waits until their engines answer. Machines that were off are off
    /// again. The checkpoint remains.
    ///
    /// - Parameter unresponsive: the machines whose engines did not answer at the checkpoint, and will not now.
    /// - Throws: `MachineError.failed` if a machine has no such checkpoint. Nothing has changed then.
    public func rewind(to checkpoint: String, of names: [String], unresponsive: [String] = [], log: @escaping Log) async throws {
        await disconnect(names)
        if let light = try lightCheckpoint(checkpoint, of: names) {
            return try await light.rewind(unresponsive: unresponsive, log: log)
        }
        let drivers = try drivers(names)
        try await each(drivers) { try $0.requireCheckpoint(checkpoint, DiskPool.ensure($1, refreshed: true)) }
        for driver in drivers { try await driver.restoreNetwork() }
        let saved = drivers.map { driver in
            HostPlatform.SavedMemory(
                record: driver.file(.platform, of: checkpoint), host: driver.host,
                remedy: "restart the machines, which boots them from the checkpoint's disks, and save a new checkpoint")
        }
        try await HostPlatform.explainingFailedRestore(from: saved) {
            try await each(drivers) { driver, connection in
                log("Rewinding \"\(driver.name)\"...")
                try driver.rewind(to: checkpoint, connection)
            }
            var running: [LibvirtDriver] = []
            for driver in drivers where try await driver.state() != .stopped { running.append(driver) }
            try await resumeAll(running, log: log) {
                try await waitUntilUsable($0, awaitsEngine: !unresponsive.contains($0.name), log: log)
            }
        }
    }

    /// Removes a checkpoint from all machines that have it, and merges its layers. A merge that fails only causes a warning.
    public func removeCheckpoint(_ checkpoint: String, of names: [String], log: @escaping Log) async throws {
        if let light = try lightCheckpoint(checkpoint, of: names) { return try await light.remove() }
        try await mapConcurrently(drivers(names)) { driver in
            try await driver.host.perform { try driver.removeCheckpoint(checkpoint, $0) }
            do { try await driver.mergeLayers() } catch {
                log(LogLine.warning("the disk of \"\(driver.name)\" keeps the layer of a removed checkpoint: \(error)"))
            }
        }
    }

    /// Ends the SSH connections that commands share.
    public func disconnect(_ names: [String]) async {
        await mapConcurrently(names.compactMap { try? machine($0).ssh }) { await $0.endSharedConnection() }
    }

    // MARK: - Parts

    private static func isCheckpointName(_ text: String) -> Bool {
        MachineName.isValid(text.replacing("_", with: "-")) && Int(text) == nil
    }

    /// - Throws: `MachineError.failed` if a machine is not on libvirt. Other drivers do not support these operations.
    func drivers(_ names: [String]) throws -> [LibvirtDriver] {
        try names.map { name in
            let configuration = try store.load(name)
            guard !configuration.isForeign, try DriverKind(name: configuration.driverName) == .libvirt else {
                throw MachineError.failed(
                    "the \"\(configuration.driverName)\" driver of \"\(name)\" supports neither suspension nor checkpoints")
            }
            guard !configuration.driver.isContainer else {
                throw MachineError.failed(
                    "\"\(name)\" is a container, whose memory cannot be saved: create it without --light to suspend it, or to save it with virtual machines"
                )
            }
            return libvirtDriver(configuration.driver)
        }
    }

    /// Returns nil unless all machines are light ones.
    private func lightCheckpoint(_ name: String, of names: [String]) throws -> LightCheckpoint? {
        guard Self.isCheckpointName(name) else { return nil }
        let machines = try names.map(machine)
        let isLight = !machines.isEmpty && machines.allSatisfy(\.configuration.driver.isContainer)
        return isLight ? LightCheckpoint(name: name, machines: machines, host: containerHost) : nil
    }

    private func prepareRefresh(_ drivers: [LibvirtDriver]) async {
        await mapConcurrently(drivers) { await $0.prepareRefresh() }
    }

    /// Pauses all machines, or none.
    private func pauseAll(_ drivers: [LibvirtDriver]) async throws {
        // Check first, so that the rollback below never resumes a machine that the user has paused.
        try await each(drivers) { try $0.requireRunningDomain($1) }
        do { try await each(drivers) { try $0.pause($1) } } catch {
            try? await each(drivers) { try $0.resume($1) }
            throw error
        }
    }

    /// Resumes the machines together, then gives each new random numbers and the time.
    ///
    /// - Parameter proceed: called for each machine as soon as it has both.
    private func resumeAll(
        _ drivers: [LibvirtDriver], log: @escaping Log,
        proceed: @escaping @Sendable (LibvirtDriver) async throws -> Void = { _ in }
    ) async throws {
        try await each(drivers) { try $0.resume($1) }
        try await mapConcurrently(drivers) { driver in
            try await driver.refreshGuest(log: log)
            try await proceed(driver)
        }
    }

    /// Resumes machines that only a checkpoint has paused. They need no new random numbers, because each rewind gives them others.
    private func resume(_ drivers: [LibvirtDriver], pausedSince start: Instant, log: @escaping Log) async throws {
        try await each(drivers) { try $0.resume($1) }
        let pause = start.elapsed
        try await mapConcurrently(drivers.filter { !$0.toleratesLag(adding: pause) }) { try await $0.refreshGuest(log: log) }
    }

    private func waitUntilUsable(_ driver: LibvirtDriver, awaitsEngine: Bool = true, log: @escaping Log) async throws {
        let provisioner = Provisioner(machine: try machine(driver.name), log: log)
        try await SharedFolders(provisioner.machine).startServer()
        guard awaitsEngine else { return }
        try await provisioner.ensureRegistry()
        try await provisioner.waitForEngine()
    }

    /// Calls the body for all machines concurrently. All calls have ended when this returns or throws the first error.
    private func each(
        _ drivers: [LibvirtDriver], _ body: @escaping @Sendable (LibvirtDriver, Connection) throws -> Void
    ) async throws {
        try await mapConcurrently(drivers) { driver in try await driver.host.perform { try body(driver, $0) } }
    }
}
