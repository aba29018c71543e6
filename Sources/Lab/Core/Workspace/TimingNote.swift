import MachineModel

extension Orchestrator {
    /// Returns the line that tells a tester whose timeouts decide on the times of a test.
    package func timingNote(isFaithful: Bool, isLight: Bool) -> String {
        let machines = isLight ? "light machines" : "virtual machines"
        guard self == .swarmd else { return "Times are those of Docker's Swarm mode, on \(machines)" }
        return "Times are those of swarmd with \(isFaithful ? "Docker's" : "its own, shorter") timeouts, on \(machines); "
            + "LAB_TEST_ORCHESTRATOR=engine measures Docker's Swarm mode"
    }
}
