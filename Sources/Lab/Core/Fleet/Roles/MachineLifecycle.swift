import MachineModel

/// Lists, creates and removes machines.
public protocol MachineLifecycle: Sendable {
    /// All machines in the store, in name order, including those outside of labs.
    func machines() async throws -> [FleetMachine]

    /// Creates and starts a machine, and returns when its engine responds. `log` receives progress, one line at a time. If it
    /// throws or is cancelled, nothing of the machine remains.
    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws

    /// Removes a machine with its disks and its part of all checkpoints. If the machine does not exist, removes only
    /// what an interrupted creation has left.
    func remove(_ name: String) async throws
}
