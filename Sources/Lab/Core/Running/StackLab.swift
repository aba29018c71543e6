import Basics
import MachineHost

/// A locked lab of `lab try`, in an instance of its own.
package struct StackLab: Sendable {
    package let lab: Workspace
    /// True if an earlier command has kept the lab.
    let wasUp: Bool
    let lock: LabLock

    /// Takes the lab down unless it stays, and releases it. A cancellation does not stop that.
    package func close() async throws {
        defer {
            lock.release()
            lab.store.machines.removeIfUnused()
        }
        guard lab.isTemporary else { return }
        let down = LabDown(lab.name, fleet: lab.fleet, store: lab.store)
        _ = try await uninterrupted { try await down.run() }
    }
}
