import ArgumentParser
import LabCore

struct Rewind: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Return all machines of a lab to a checkpoint.", usage: "lab rewind [<lab>] <name>",
        discussion: """
            Discards everything since the checkpoint, and keeps the checkpoint. The command returns when the swarm has recovered: the \
            nodes and managers that were healthy are healthy again, and there is one leader.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var recovery: RecoveryOptions

    @Argument(help: "Optional lab, then the checkpoint.")
    var names: [String]

    var remote: RemoteUse {
        .init(lab: LabOptions.split(names, least: 1).lab, placement: .existing, reads: [], writes: [], relay: .output)
    }

    func validate() throws { _ = try LabOptions.splitCheckpoint(names, command: "rewind") }

    func perform() async throws -> LabReport {
        let (lab, name) = try LabOptions.splitCheckpoint(names, command: "rewind")
        return try await options.withLockedLab(lab) { workspace in
            let result = try await SnapshotManager(workspace, timeout: recovery.timeout).rewind(to: name)
            return "Lab \"\(workspace.name)\" \(result.description)"
        }
    }
}
