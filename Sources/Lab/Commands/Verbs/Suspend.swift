import ArgumentParser
import LabCore

struct Suspend: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Save all machines of a lab to disk and stop them.",
        discussion: "All machines are saved at the same instant. lab resume and lab up continue from there.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func perform() async throws -> LabReport {
        try await options.withLockedLab(lab) { workspace in
            let outcome = try await LabSuspension(workspace).suspend()
            return outcome.machines.isEmpty
                ? "Lab \"\(workspace.name)\" is already suspended" : "Lab \"\(workspace.name)\" suspended: \(outcome.description)"
        }
    }
}
