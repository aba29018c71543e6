import Libvirt
import MachineModel

extension Machine {
    /// Runs `body`, which waits for the machine, and ends it if QEMU pauses the machine because the host's disk is full.
    func watchingDisk(_ body: @escaping @Sendable () async throws -> Void) async throws {
        guard driver is LibvirtDriver else { return try await body() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask(operation: body)
            group.addTask {
                while true {
                    try await Task.sleep(for: .seconds(2))
                    try await requireWritableDisk()
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// - Throws: `MachineError.failed` if QEMU has paused the machine because the host's disk is full.
    public func requireWritableDisk() async throws {
        // A failed question is no reason to give up: the caller reports what has gone wrong.
        guard let driver = driver as? LibvirtDriver,
            (try? await driver.host.perform { try driver.domain($0)?.state().hasDiskError }) == true
        else { return }
        throw MachineError.failed(
            "\"\(name)\" is paused, because it cannot write to its disk: free some space in libvirt's storage pool, "
                + "then continue it with \"\(Program.name) start \(name)\"")
    }
}
