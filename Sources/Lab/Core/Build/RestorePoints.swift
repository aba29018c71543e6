/// The snapshots to which one kind of user returns: tests, or a learner.
protocol RestorePoints: Sendable {
    /// The least drift of machines that have returned.
    var drift: Drift { get }

    /// True if a snapshot may not bring its state back, so that an earlier one or new machines are worth a try.
    var mayFail: Bool { get }

    /// Returns the result of ``Plan/routes(to:from:records:under:)``.
    func routes(to target: Position, with planner: Planner) throws -> [Route]

    /// Saves the machines, unless their state cannot be brought back.
    func save(_ arrival: Arrival) async throws

    /// Returns the machines to a snapshot, and verifies their state.
    func restore(_ snapshot: Snapshot) async throws

    func replay(to target: Position) -> Replay

    /// - Throws: ``LabError`` if new machines would cost the user something.
    func checkReplacementOfMachines() throws
}

extension Workspace {
    /// False while a fault holds a machine, and before a step has created the first one.
    func canTakeSnapshot() async throws -> Bool {
        guard FaultList(self).holds.isEmpty else { return false }
        return try await !machines().isEmpty
    }
}
