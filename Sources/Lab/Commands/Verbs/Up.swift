import ArgumentParser
import Foundation
import LabCore

struct Up: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Bring a lab up: create, start or resume its machines and form the swarm.",
        discussion: "Run it again to repair a lab; anything that matches the lab file stays as it is.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var up: UpOptions
    @OptionGroup var systems: SystemOptions

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse {
        .init(lab: lab, placement: .creating, reads: up.engines.files + systems.list.files, writes: [], relay: .output)
    }

    func perform() async throws -> LabReport {
        try await options.withLockedLab(lab, up: up, system: systems.list.only()) { workspace, progress in
            let start = SuspendingClock.now
            let summary = try await LabUp(workspace, options: up.lab).run()
            progress.finish()
            // In a pipe, every change has already been printed as an event.
            if Terminal.isOutputTerminal { summary.swarm.forEach(Terminal.print) }
            let time = (SuspendingClock.now - start).brief
            let createdBySteps = workspace.topology.machines.filter { $0.creation == .steps }.map(\.name)
            if !createdBySteps.isEmpty {
                Terminal.print("Not created yet, because steps create them (lab run): \(createdBySteps.joined(separator: ", "))")
            }
            Terminal.print(
                summary.isNothing
                    ? "Lab \"\(workspace.name)\" is up; nothing to do (\(time))"
                    : "Lab \"\(workspace.name)\" is up (\(time))")
            return LabReport(lab: workspace.name)
        }
    }
}
