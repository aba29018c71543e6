import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineHost

struct Up: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Bring a lab up: create, start or resume its machines, form the swarm and run the set-up.",
        discussion: "Run it again to repair a lab; anything that matches the lab file stays as it is.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var up: UpOptions
    @OptionGroup var systems: SystemOptions

    @Flag(help: "Remove the lab first, with its volumes and checkpoints, so that all machines match an edited lab file.")
    var recreate = false

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse {
        .init(lab: lab, placement: .creating, reads: up.engines.files + systems.list.files, writes: [], relay: .output)
    }

    /// Takes the lab down if its file can bring it up again, and returns the path of that file.
    private func removeFormerLab() async throws -> String {
        let found = try options.target(lab, for: .creating)
        let valid = try options.find(found.file.path)
        let problems = await LabValidation(valid).problems()
        guard problems.isEmpty else { throw InvalidLabFile(file: found.file.shownPath, diagnostics: problems) }
        try options.refuseWithinRun(of: found.topology.name, "up --recreate")
        try await options.withLockedLab(lab, up: up) { workspace, _ in
            _ = try await LabDown(workspace.name, fleet: workspace.fleet, store: workspace.store, events: workspace.events).run()
        }
        return found.file.path
    }

    func perform() async throws -> LabReport {
        var up = up
        let former = recreate ? try options.store.load(options.find(lab).topology.name) : nil
        if up.network.allow.isEmpty, let allowed = former?.allowed { up.network.allow = ["none"] + allowed.map(\.description) }
        up.light = up.light || former?.isLight == true
        let lab = former == nil ? lab : try await removeFormerLab()
        return try await options.withLockedLab(lab, up: up, system: systems.list.only()) { workspace, progress in
            let start = Instant.now
            let summary = try await LabStart(workspace, options: up.lab).run()
            progress.finish()
            // In a pipe, every change has already been printed as an event.
            if Terminal.isOutputTerminal { summary.swarm.forEach(Terminal.print) }
            let time = start.elapsed.brief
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
