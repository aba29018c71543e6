import ArgumentParser
import LabCore

struct Resume: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Resume a suspended lab.",
        discussion:
            "The command returns when the swarm has recovered: the nodes and managers that were healthy are healthy again, and there is one leader."
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var recovery: RecoveryOptions

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func perform() async throws -> LabReport {
        try await options.withLockedLab(lab) { workspace in
            let outcome = try await LabSuspension(workspace, timeout: recovery.timeout).resume()
            return outcome.machines.isEmpty
                ? "Lab \"\(workspace.name)\" is not suspended" : "Lab \"\(workspace.name)\" resumed: \(outcome.description)"
        }
    }
}
