import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineHost

struct Up: ReportingVerb {
    struct Result: Report {
        enum Origin: String, Encodable { case new, cache, running }

        let lab: String
        let origin: Origin
        /// The seconds since the machines were built, or since a running lab came up.
        let age: Int
        let setupSteps: Int

        init(_ state: LabState, after arrival: Arrival) {
            let summary = arrival.summary
            lab = state.name
            origin = arrival.method == .keep ? .running : summary.isFromCache ? .cache : .new
            age = max(0, Int(Date().timeIntervalSince(summary.cacheDate ?? state.created)))
            setupSteps = summary.setupSteps
        }
    }

    static let configuration = CommandConfiguration(
        abstract: "Bring a lab up: create, start or resume its machines, form the swarm and run the set-up.",
        discussion: "Run it again to repair a lab; anything that matches the lab file stays as it is.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var up: UpOptions
    @OptionGroup var systems: SystemOptions

    @Flag(help: "Remove the lab first, with its volumes and checkpoints, so that all machines match an edited lab file.")
    var recreate = false

    @Option(
        help: ArgumentHelp(
            "Create this checkpoint once the lab is up. New virtual machines share it with the cache, which takes no time.",
            valueName: "name"))
    var checkpoint: String?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse {
        .init(lab: lab, placement: .creating, reads: up.engines.files + systems.list.files, writes: [], relay: .output)
    }

    /// Returns the lab to create again; nil if none is up.
    ///
    /// - Throws: an error if the lab could not come up again after its removal.
    private func labToRecreate() async throws -> LabLocator.Found? {
        let found = try options.target(lab, for: .creating)
        guard try options.store.load(found.topology.name) != nil else { return nil }
        let problems = await LabValidation(found, store: options.store).problems()
        guard problems.isEmpty else { throw InvalidLabFile(file: found.file.shownPath, diagnostics: problems) }
        try options.refuseWithinRun(of: found.topology.name, "up --recreate")
        return found
    }

    func perform() async throws -> Result {
        if let checkpoint { try SnapshotManager.validate(checkpoint) }
        var flags = try up.flags()
        flags.system = try systems.list.only()
        let recreated = recreate ? try await labToRecreate() : nil
        return try await options.withLockedLab(lab, flags: flags) { opened, progress in
            let start = Instant.now
            var workspace = opened
            if let recreated {
                _ = try await LabDown(opened.name, fleet: opened.fleet, store: opened.store, events: opened.events).run()
                // A lesson in progress may have been opened with its stored text.
                workspace = try Workspace(
                    recreated, settings: opened.settings, fleet: opened.fleet, store: opened.store, isFresh: opened.isFresh,
                    events: opened.events)
            }
            let arrival = try await LabBuilder(workspace, options: up.lab).reach(.start)
            if let checkpoint { try await SnapshotManager(workspace).create(checkpoint, at: arrival) }
            let summary = arrival.summary
            progress.finish()
            // In a pipe, every change has already been printed as an event.
            if Terminal.isOutputTerminal { summary.swarm.forEach(Terminal.print) }
            let time = start.elapsed.brief
            let createdBySteps = workspace.topology.machines.filter { $0.creation == .steps }.map(\.name)
            if !createdBySteps.isEmpty {
                Terminal.print("Not created yet, because steps create them (lab run): \(createdBySteps.joined(separator: ", "))")
            }
            Terminal.print(
                summary.isNothing && checkpoint == nil
                    ? "Lab \"\(workspace.name)\" is up; nothing to do (\(time))"
                    : "Lab \"\(workspace.name)\" is up (\(time))")
            return Result(try workspace.store.loadUp(workspace.name), after: arrival)
        }
    }
}
