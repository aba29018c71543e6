import MachineCore
import MachineModel

extension Orchestrator {
    /// Returns the orchestrator of a test that names none. Tests predict production, so it is Docker's own wherever its published ports work.
    static func forTests(on fleet: any Fleet, isLight: Bool) async -> Orchestrator {
        isLight ? await fleet.host.kernelSupport().orchestrator(preferring: .engine) : .engine
    }

    /// Returns the line that tells a tester which orchestrator decides on the results of a test.
    package func timingNote(on fleet: any Fleet, isFaithful: Bool, isLight: Bool) async -> String {
        let swarm = self == .engine ? "Docker's Swarm mode" : "swarmd"
        let timeouts = isFaithful ? "" : " with shorter timeouts"
        let note = "Times are those of \(swarm)\(timeouts), on \(isLight ? "light" : "virtual") machines"
        guard self == .swarmd, await Self.forTests(on: fleet, isLight: isLight) == .swarmd else { return note }
        return note + "; Docker's Swarm mode needs virtual machines here, or the kernel module ip_vs"
    }
}

extension Workspace {
    /// Returns the line that names the orchestrator and the machines whose times a test measures.
    package func timingNote() async -> String {
        await settings.orchestrator.timingNote(on: fleet, isFaithful: settings.isFaithful, isLight: settings.isLight)
    }
}
