import MachineCore
import MachineModel

extension Orchestrator {
    /// Returns the orchestrator of a test that names none. Tests predict production, so it is Docker's own wherever its published ports work.
    ///
    /// - Parameter hasSystems: true if the nodes run cloud images, which are always virtual machines.
    package static func forTests(onLightMachines isLight: Bool, hasSystems: Bool = false) -> Orchestrator {
        isLight && !hasSystems && !LightMachines.canPublishWithEngine ? .swarmd : .engine
    }

    /// Returns the line that tells a tester which orchestrator decides on the results of a test.
    package func timingNote(isFaithful: Bool, isLight: Bool) -> String {
        let swarm = self == .engine ? "Docker's Swarm mode" : "swarmd"
        let timeouts = isFaithful ? "" : " with shorter timeouts"
        let note = "Times are those of \(swarm)\(timeouts), on \(isLight ? "light" : "virtual") machines"
        guard Self.forTests(onLightMachines: isLight) == .swarmd, self == .swarmd else { return note }
        return note + "; Docker's Swarm mode needs virtual machines here, or the kernel module ip_vs"
    }
}
