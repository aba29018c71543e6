import ArgumentParser
import Foundation
import LabCompose
import LabCore
import LabFile
import LabSurvival
import MachineModel

struct Try: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Run a Compose file on a swarm of its own, and report whether every service starts.",
        discussion: """
            Creates a manager and two workers, builds and loads your images, deploys the file as a stack, and removes \
            everything afterwards. The machines reach no server outside of the swarm, unless --allow names it. Exit status: 0 if all services run, 1 if not, 2 if the file cannot be deployed.

            With --survive, the swarm has three managers, and the exit status is also 1 if a service never comes back, loses its data \
            or an acknowledged write, or exceeds --max-outage, and 2 if a trial cannot be judged.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var up: UpOptions
    @OptionGroup(title: "Survival") var survival: SurviveOptions

    @Flag(help: "Leave the swarm up. With --survive, it stays as the one trial of --only has left it.")
    var keep = false

    @Flag(name: .customLong("print"), help: "Only print the converted stack file.")
    var prints = false

    @Option(help: "Number of managers. (default: 1; with --survive 3)")
    var managers: Int?

    @Option(help: "Number of workers. (default: 2; with --survive only if a service needs them)")
    var workers: Int?

    @Option(
        help: ArgumentHelp(
            "Label of a node, such as worker-1:db=true. (default: those that the constraints need)", valueName: "node:key=value"))
    var label: [String] = []

    @Option(help: ArgumentHelp("Time limit for the services to start, or to come back. (default: 5m)", valueName: "time"))
    var timeout: TimeArgument?

    @Option(help: ArgumentHelp("Content of an external secret. (default with --survive: a random value)", valueName: "name=file"))
    var secret: [String] = []

    @Option(help: ArgumentHelp("Content of an external config.", valueName: "name=file"))
    var config: [String] = []

    @Argument(help: "Compose files; later ones override earlier ones.", completion: .file(extensions: ["yaml", "yml"]))
    var files: [String]

    var remote: RemoteUse {
        let contents = (secret + config).map { String($0.drop { $0 != "=" }.dropFirst()) }
        return .init(
            lab: nil, placement: prints ? .here : .trying(files), reads: files + up.engines.files + survival.reads + contents,
            writes: survival.writes, relay: .output
        )
    }

    func validate() throws {
        guard (1...9).contains(managers ?? 1), (0...50).contains(workers ?? 0) else {
            throw ValidationError("A swarm of lab try has 1 to 9 managers and up to 50 workers")
        }
        if survival.survive, prints || up.keepOnFailure {
            throw ValidationError("--survive has neither --print nor --keep-on-failure; repeat a trial with --only TRIAL --keep")
        }
        _ = try labels()
    }

    private func labels() throws -> [NodeLabel] {
        do { return try label.map(NodeLabel.init) } catch { throw ValidationError("--label: \(error)") }
    }

    static func stack(of files: [String], name: String? = nil) throws -> Stack {
        try Stack(
            files.map { URL(filePath: $0) }, name: name, environment: ProcessInfo.processInfo.environment, manager: "manager-1")
    }

    func run() async throws {
        let (stack, file) = (try Self.stack(of: files), URL(filePath: files[0]))
        guard !prints else {
            for remark in stack.remarks { Terminal.write("\(remark.printableLine)\n", to: .errors) }
            return Terminal.write(try stack.text(forPeople: true), to: .output)
        }
        let progress = ProgressPrinter(file: file.shownPath, stream: survival.format == .json ? .errors : .output)
        defer { progress.finish() }
        var run = StackLabs(root: options.ownStore, instance: options.chosenInstance, fleet: { try await options.fleet(of: $0) })
        {
            progress($0)
        }
        run.flags = try up.flags()
        run.flags.isTest = true
        run.flags.defaultOrchestrator = try UpOptions.testOrchestrator()
        run.keepsSwarm = keep
        run.up = up.lab
        let start = Date()
        guard !survival.survive else { return try await survive(stack, on: run, progress: progress) }
        var settings = SurvivalOptions()
        settings.managers = managers ?? 1
        settings.workers = workers ?? 2
        settings.labels = try labels()
        let inspection = try StackInspection(of: stack, options: settings, kept: run.keptMachines(of: stack.name))
        for note in inspection.notes { progress(.note(note)) }
        let status = try await run.tryOut(
            supply(for: [stack]).applied(to: stack), from: file, on: inspection.machines,
            timeout: timeout?.duration ?? .seconds(300)
        ) { status, lab in
            progress.finish()
            try await status.print(in: lab, refusalsSince: start)
            Self.sayIfKept(lab, to: .output)
        }
        progress.finish()
        if let advice = status.productionAdvice { Terminal.print(advice) }
        if !status.isComplete { throw ExitCode(1) }
    }

    private static func sayIfKept(_ lab: Workspace, to stream: CommandContext.Stream) {
        guard !lab.isTemporary else { return }
        Terminal.print(
            "The swarm stays up. See it with \(lab.command("open")), and remove it with \(lab.command("down"))", to: stream)
    }

    private func supply(for stacks: [Stack]) throws -> ExternalSupply {
        try ExternalSupply(for: stacks, files: [.secret: secret, .config: config], isComplete: survival.survive)
    }

    private func survive(_ stack: Stack, on labs: StackLabs, progress: ProgressPrinter) async throws {
        var settings = try survival.settings()
        (settings.managers, settings.workers, settings.chosenTimeout) = (managers, workers, timeout?.duration)
        settings.labels = try labels()
        settings.commandLine = survival.shown(Array(CommandLine.arguments.dropFirst()))
        let former = survival.from.isEmpty ? nil : try Self.stack(of: survival.from, name: stack.name).withBuildsApart
        let supply = try supply(for: [stack] + [former].compactMap(\.self))
        settings.supply = supply
        settings.former = former.map { (supply.applied(to: $0), survival.from.map { URL(filePath: $0) }) }
        let inputs = files.map { URL(filePath: $0) }
        let run = try SurvivalRun(supply.applied(to: stack), files: inputs, options: settings, labs: labs)
        let output = try ReportFiles(in: survival.output.map { URL(filePath: $0) } ?? .currentDirectory(), inputs: inputs)
        let (junit, summary) = (
            try Self.target(survival.junit, of: "--junit"), try Self.target(survival.summary, of: "--summary")
        )
        let stream = survival.format == .json ? CommandContext.Stream.errors : .output
        var exitStatus: Int32 = 1
        var advice: String?
        try await run.run { status, lab in
            progress.finish()
            try await status.print(in: lab, refusalsSince: .distantPast, to: stream)
            Terminal.print("The stack does not start, so there are no trials", to: stream)
            Self.sayIfKept(lab, to: stream)
            if let summary { try GitHubReport.append("### Stack \(GitHubReport.cell(stack.name)) does not start\n", to: summary) }
        } finished: { report, lab in
            progress.finish()
            Terminal.print("\n" + report.text, to: stream)
            if survival.format == .json { Terminal.write(try report.json() + "\n", to: .output) }
            if let junit { try Data(report.junit.utf8).write(to: junit, options: .atomic) }
            if let summary { try GitHubReport.append(report.markdown, to: summary) }
            for line in try output.write(report) { Terminal.print(line, to: stream) }
            Self.sayIfKept(lab, to: stream)
            exitStatus = report.exitStatus
            advice = report.productionAdvice
        }
        progress.finish()
        if let advice { Terminal.print(advice, to: stream) }
        if exitStatus != 0 { throw ExitCode(exitStatus) }
    }

    /// Returns the file of an option, after a check that is better done before the trials.
    private static func target(_ path: String?, of option: String) throws -> URL? {
        guard let file = path.map({ URL(filePath: $0).absoluteURL }) else { return nil }
        let folder = file.deletingLastPathComponent().path
        guard FileManager.default.isWritableFile(atPath: folder) else {
            throw LabError("\(option): cannot write to the folder \(folder): create it first")
        }
        return file
    }
}
