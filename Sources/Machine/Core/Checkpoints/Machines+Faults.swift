import Libvirt
import MachineModel

/// Failures of a virtual machine that its host causes, so that they need nothing of the guest.
extension Machines {
    /// Begins these holds of a machine, and ends all others. A machine that is off has none.
    public func hold(_ name: String, _ holds: Set<Hold>, log: @escaping Log) async throws {
        guard store.exists(name) else { return }
        let driver = try drivers([name])[0]
        // A command that shares a connection would wait without a time limit.
        if !holds.isEmpty { await disconnect([name]) }
        let hasResumed = try await driver.host.perform { try driver.hold(holds, $0) }
        // The guest needs its disk to set its clock.
        if hasResumed, holds.isEmpty { try await driver.refreshGuest(log: log) }
    }

    /// Returns the holds that libvirt has in force for a machine. A pause by the user counts, too.
    public func holds(of name: String) async throws -> Set<Hold> {
        let driver = try drivers([name])[0]
        return try await driver.host.perform { connection in
            guard let domain = try driver.domain(connection), try domain.isActive else { return [] }
            var holds: Set<Hold> = []
            if try domain.state().state == .paused { holds.insert(.pause) }
            if DomainXML.hasDiskLimit(try domain.xml()) { holds.insert(.stall) }
            return holds
        }
    }

    /// Cuts the power of a machine, returns its disks to a checkpoint, and boots it. The checkpoint remains.
    public func restore(_ name: String, from checkpoint: String, log: @escaping Log) async throws {
        let driver = try drivers([name])[0]
        await disconnect([name])
        try await driver.host.perform { try driver.rewind(to: checkpoint, restoresMemory: false, $0) }
        try await machine(name).start(log: log)
    }
}

extension LibvirtDriver {
    /// Blocks.
    ///
    /// - Returns: true if the machine was paused, and runs again.
    fileprivate func hold(_ holds: Set<Hold>, _ connection: Connection) throws -> Bool {
        guard let domain = try domain(connection), try domain.isActive else { return false }
        let wasPaused = try domain.state().state == .paused
        // QEMU completes all requests when it pauses a machine.
        if holds.contains(.pause), !wasPaused { try domain.suspend() }
        // libvirt has no limit of zero. At one byte a second, the first request passes, and the next one waits for an hour.
        for disk in disks { try domain.throttle(disk.target, to: holds.contains(.stall) ? 1 : nil) }
        guard wasPaused, !holds.contains(.pause) else { return false }
        try domain.resume()
        return true
    }
}
