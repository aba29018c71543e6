import ArgumentParser
import Foundation
import LabCore
import LabFile

struct WriteEvidence: ReportingVerb {
    struct Result: Report {
        let artifacts: String
        let rewind: String?
        let notes: [String]
    }

    static let configuration = CommandConfiguration(
        commandName: "evidence",
        abstract: "Write logs, tasks and a diagram of the cluster to a new directory, and print its path.",
        discussion: """
            Call this command from a test program when a test has failed. lab run --artifacts does the same for each failed step. The \
            directory has failure.txt, swarm.txt, cluster.svg, and a log for each machine.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(
        help: ArgumentHelp("The parent of the new directory.", valueName: "folder"), completion: .directory)
    var artifacts = "."

    @Option(
        help: ArgumentHelp(
            "Name of the failed test, for the directory and the checkpoint. (default: the name of the lab)", valueName: "text"))
    var name: String?

    @Option(help: ArgumentHelp("Write the logs of this period, up to now. (default: 10m)", valueName: "time"))
    var since: TimeArgument?

    @Flag(help: "First save all machines in a checkpoint, and print the command that returns to it.")
    var checkpoint = false

    @Option(
        help: ArgumentHelp(
            "Write no evidence, and print this JSON file with the lab's secrets masked. It has two lists of texts: \"captured\" for "
                + "the output of commands, and \"own\" for your source code and messages.", valueName: "file"))
    var mask: String?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse {
        .init(lab: lab, placement: .existing, reads: [mask], writes: mask == nil ? [artifacts] : [], relay: .output)
    }

    func perform() async throws -> Result {
        let start = Date() - (since?.duration ?? .seconds(600)).seconds
        let workspace = try await options.workspace(lab, for: checkpoint ? .changing : .looking)
        if let mask {
            let request = try JSONDecoder().decode(MaskingRequest.self, from: Data(contentsOf: URL(filePath: mask)))
            try Terminal.print(json: await request.masked(for: workspace))
            return Result(artifacts: "", rewind: nil, notes: [])
        }
        try options.store.loadUp(workspace.name)
        let lock = checkpoint ? try options.lock(workspace.name) : nil
        defer { lock?.release() }
        let folder = URL(filePath: artifacts, directoryHint: .isDirectory).absoluteURL
        let recorder = FailureRecorder(workspace, options: .init(artifacts: folder, savesMachines: checkpoint))
        let record = try await recorder.record(name ?? workspace.name, text: name ?? "", since: start)
        guard let written = record.folder else { throw LabError(record.notes.joined(separator: "\n")) }
        Terminal.print(written.shownPath)
        if let rewind = record.rewind { Terminal.print("Return to this instant: \(rewind)") }
        for note in record.notes { Terminal.write(note.printable + "\n", to: .errors) }
        return Result(artifacts: written.path, rewind: record.rewind, notes: record.notes)
    }
}
