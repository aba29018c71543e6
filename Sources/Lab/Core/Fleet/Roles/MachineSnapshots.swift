/// Saves and restores the memory and disks of machines.
public protocol MachineSnapshots: Sendable {
    /// Saves the memory of running machines to disk, all at the same instant, and stops them.
    func suspend(_ names: [String]) async throws

    /// Resumes suspended machines together and returns when their engines respond.
    func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws

    /// Saves memory, devices and disks of machines, all at the same instant. Running machines keep running, and of those that are off
    /// only the disk is saved. If it throws or is cancelled, an incomplete checkpoint may remain.
    func checkpoint(_ checkpoint: String, of machines: [String]) async throws

    /// Returns machines to a checkpoint, whatever their state. Those that were off are off again. Keeps the checkpoint.
    ///
    /// - Parameter unresponsive: the machines whose engines need not answer afterwards.
    func rewind(to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void)
        async throws

    /// Cuts the power of a virtual machine, and boots it from its disks in a checkpoint. Returns when its engine responds.
    func restore(_ name: String, from checkpoint: String) async throws

    /// Removes a checkpoint, complete or not. Does nothing if it does not exist.
    func removeCheckpoint(_ checkpoint: String, of machines: [String], log: @escaping @Sendable (String) -> Void) async throws

    /// Nil if the machines cannot be kept in the cache.
    var parking: (any MachineParking)? { get }
}
