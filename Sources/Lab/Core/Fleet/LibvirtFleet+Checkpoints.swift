extension LibvirtFleet {
    public var parking: (any MachineParking)? { machines }

    public func suspend(_ names: [String]) async throws { try await machines.suspend(names) { _ in } }

    public func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws {
        try await machines.resume(names, log: log)
    }

    public func checkpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await self.machines.checkpoint(checkpoint, of: machines) { _ in }
    }

    public func rewind(
        to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void
    ) async throws {
        try await self.machines.rewind(to: checkpoint, of: machines, unresponsive: unresponsive, log: log)
    }

    public func removeCheckpoint(_ checkpoint: String, of machines: [String], log: @escaping @Sendable (String) -> Void)
        async throws
    {
        try await self.machines.removeCheckpoint(checkpoint, of: machines, log: log)
    }
}
