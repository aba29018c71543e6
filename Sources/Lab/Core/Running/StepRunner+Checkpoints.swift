extension StepRunner {
    /// Creates the checkpoint before a step. Continues without one if there is no machine yet.
    ///
    /// - Throws: ``StepError`` if the checkpoint fails, or `CancellationError`.
    func createCheckpoint(before number: Int, _ values: [String: String]) async throws {
        let name = Checkpoint.name(beforeStep: number)
        let machines: [FleetMachine]
        do { machines = try await lab.machines() } catch {
            try Task.checkCancellation()
            throw StepError(description: "cannot create the checkpoint before the step: \(error)")
        }
        guard !machines.isEmpty else { return lab.events(.note("No checkpoint \(name): there is no machine yet")) }
        do {
            // Hide the progress of each machine.
            try await LabCheckpoints(lab.quiet).create(name, replaces: true, progress: position(after: number - 1, values))
        } catch {
            try Task.checkCancellation()
            throw StepError(description: "cannot create the checkpoint before the step: \(error)")
        }
    }
}
