import ArgumentParser
import Foundation
import LabCompose
import LabCore
import LabFile

struct Deploy: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Deploy a Compose file on a lab that is up, as lab try does, and wait until every service runs.",
        discussion: """
            Closes the lab's network first, unless it has --allow all, so that the services reach only what is allowed. A second deployment updates the services. \
            Exit status: 0 if all services run, 1 if not, 2 if the file cannot be deployed.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var network: AllowOptions

    @Option(
        name: [.customShort("c"), .customLong("compose-file")],
        help: ArgumentHelp("A Compose file; later ones override earlier ones.", valueName: "file"),
        completion: .file(extensions: ["yaml", "yml"]))
    var files: [String]

    @Option(help: "Name of the stack. (default: the name in the file, or the name of its directory)")
    var name: String?

    @Option(help: ArgumentHelp("Time limit for the services to start. (default: 5m)", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: files, writes: [], relay: .output) }

    func perform() async throws -> [ServiceReport] {
        let progress = ProgressPrinter(file: "")
        defer { progress.finish() }
        var flags = LabSettings.Flags()
        flags.allowed = try network.allowed
        let lab = try await options.workspace(lab, flags: flags) { progress($0) }
        let stack = try Stack(
            files.map { URL(filePath: $0) }, name: name, environment: CommandContext.current.environment,
            manager: lab.topology.managers.first?.name)
        let start = Date()
        let status = try await StackDeployment(lab, stack: stack, timeout: timeout?.duration ?? .seconds(300)).run()
        progress.finish()
        try await status.print(in: lab, refusalsSince: status.isComplete ? nil : start)
        if let advice = status.productionAdvice { Terminal.print(advice) }
        return status.reports
    }
}
