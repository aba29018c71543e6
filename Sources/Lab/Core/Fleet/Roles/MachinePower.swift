/// Starts and stops machines.
public protocol MachinePower: Sendable {
    /// Starts a stopped machine and returns when its engine responds.
    func start(_ name: String) async throws

    /// Makes a running machine usable: finishes an interrupted start, and starts the server of its shared folders if that has ended.
    ///
    /// - Returns: true if it has its folders again.
    func revive(_ name: String) async throws -> Bool

    /// Shuts a machine down gracefully.
    func stop(_ name: String) async throws

    /// Cuts the power of a machine.
    func kill(_ name: String) async throws
}
