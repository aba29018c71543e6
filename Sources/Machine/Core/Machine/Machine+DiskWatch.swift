import Libvirt
import MachineModel

extension Machine {
    /// Runs `body`, which waits for the machine, and ends it if QEMU pauses the machine because the host's disk is full.
    func watchingDisk(_ body: @escaping @Sendable () async throws -> Void) async throws {
        guard let driver = driver as? LibvirtDriver else { return try await body() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask(operation: body)
            group.addTask { [name] in
                // A failed question is no reason to give up: `body` reports what has gone wrong.
                repeat {
                    try await Task.sleep(for: .seconds(2))
                } while (try? await driver.host.perform { try driver.domain($0)?.state().hasDiskError }) != true
                throw MachineError.failed(
                    "\"\(name)\" is paused, because it cannot write to its disk: free some space in libvirt's storage pool, "
                        + "then continue it with \"\(Program.name) start \(name)\"")
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}
