import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineModel
import Processes
import Synchronization

struct Run: LabVerb {
    enum FailureAction: String, ExpressibleByArgument, CaseIterable { case report, checkpoint }

    static let configuration = CommandConfiguration(
        abstract: "Run the steps of a lab and check the results.",
        usage: "lab run [<options>] [<lab>] [-- <command> ...]",
        discussion: """
            Brings the lab up if necessary, and takes it down again afterwards unless it was up before. Exit status: 0 if every \
            expectation held, 1 if one failed, 2 if a step could not run.

            A command after -- runs after the steps, in the current directory and on this terminal, and its exit status becomes that of \
            the run. Its environment points docker, ssh, Ansible and lab at the lab. It can call lab reset between tests.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var up: UpOptions
    @OptionGroup var systems: SystemOptions

    @Flag(help: "Leave the lab up after the run.")
    var keep = false

    @Flag(help: "Let a reset or an undo discard what a lab that is up has from before the run, such as volumes and checkpoints.")
    var inPlace = false

    @Flag(name: .customLong("continue"), help: "Continue after failed steps, overriding the lab file.")
    var continues = false

    @Option(
        help: ArgumentHelp("Write the results to this file as JUnit XML.", valueName: "file"),
        completion: .file(extensions: ["xml"]))
    var junit: String?

    @Option(
        help: ArgumentHelp(
            "For each failed step, write logs, tasks and a diagram of the cluster to a subdirectory of this directory.",
            valueName: "folder"),
        completion: .directory)
    var artifacts: String?

    @Option(
        help: """
            After a failed step: report it, or save all machines in a checkpoint, keep the lab, and print the command that returns to this \
            instant.
            """)
    var onFailure = FailureAction.report

    @Option(help: "Output format: text, or json with one object per line, while all other messages go to standard error.")
    var format = OutputFormat.text

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            "After the steps, run these scripts on the host, such as 'tests/*.sh'. Each script starts from the state that the steps have left.",
            valueName: "scripts"),
        completion: .file(extensions: ["sh"]))
    var each: [String] = []

    @Option(help: ArgumentHelp("Run only steps whose name matches this regular expression.", valueName: "pattern"))
    var step: String?

    @Flag(
        inversion: .prefixedNo,
        help: """
            Also test the typical mistakes and the alternative solutions that a lesson describes. On by default, except for the lessons \
            that come with Swarmlab.
            """)
    var mistakes: Bool?

    @Flag(
        help: """
            Change each solution of a lesson in many small ways, and report the variants that its checks accept. With --step, all steps run, and only those that match are changed.
            """)
    var variants = false

    @Flag(
        help: """
            Begin each exercise of a lesson with an undo, and fail if the newest checkpoint does not work.
            """)
    var undo = false

    @Flag(help: "Create a checkpoint before each step, named step-1, step-2 and so on. Implies --keep.")
    var checkpointSteps = false

    @Option(help: ArgumentHelp("Rewind to a checkpoint of an earlier run and run the steps after it.", valueName: "checkpoint"))
    var from: String?

    @Option(help: ArgumentHelp("Time limit for all steps and the command together, such as 30m.", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    @Argument(parsing: .postTerminator, help: "A command to run on the host after the steps, such as go test ./...")
    var command: [String] = []

    var remote: RemoteUse {
        let scripts = (try? ScriptSelection.files(each, in: .currentDirectory())) ?? []
        let named =
            NamedFiles.ofScripts(scripts) + NamedFiles.inCommand(command.joined(separator: " "), folder: .currentDirectory())
        return .init(
            lab: lab, placement: .creating, reads: each + named.map(\.shownPath) + up.engines.files + systems.list.files,
            writes: [junit, artifacts], relay: .output)
    }

    mutating func validate() throws {
        do { _ = try step.map { try Pattern($0) } } catch let error as PatternError {
            throw ValidationError("--step: \"\(step ?? "")\" is not a regular expression: \(error.reason)")
        }
        // `lab run --each 'tests/*.sh' lab.yaml`
        if lab == nil, each.count > 1, each.last.map(Self.isLabFile) == true { lab = each.removeLast() }
        // `lab run --each a.sh b.sh -- lab.yaml`
        if lab == nil, command.count == 1, !each.isEmpty || isLab(command[0]) { lab = command.removeLast() }
        if !each.isEmpty, step != nil { throw ValidationError("--each needs all steps of the lab, so leave --step out") }
        if undo, selection != nil { throw ValidationError("--undo needs all steps of the lab, so leave --step out") }
        if !command.isEmpty, step != nil { throw ValidationError("A command needs all steps of the lab, so leave --step out") }
        if !command.isEmpty, !each.isEmpty { throw ValidationError("Give either --each or a command after --") }
        if systems.system != nil, up.engineVersion != nil {
            throw ValidationError(
                "A system gets the version of Docker that its install script chooses: leave --engine-version out")
        }
        if let (option, noun) = try list(), keep || checkpointSteps || from != nil || onFailure == .checkpoint || up.keepOnFailure
        {
            throw ValidationError("Each \(option) needs new machines, so the lab cannot stay up: give one \(noun)")
        }
    }

    private var isTest: Bool { !command.isEmpty || !each.isEmpty }

    /// The pattern for the steps that run. Variants need the steps before theirs.
    private var selection: String? { variants ? nil : step }

    /// Returns the option that has several values, each of which needs a run.
    private func list() throws -> (option: String, noun: String)? {
        try systems.list.all().count > 1
            ? ("--system", "system") : up.engines.all().count > 1 ? ("--engine-version", "version") : nil
    }

    /// Returns true if the only word after `--` names a lab, and no program.
    private func isLab(_ word: String) -> Bool {
        Self.isLabFile(word) || Command.path(of: word) == nil && (try? options.find(word)) != nil
    }

    private static func isLabFile(_ word: String) -> Bool { [".yaml", ".yml"].contains(where: word.lowercased().hasSuffix) }

    func run() async throws { try await run(copying: nil) }

    /// - Parameter original: the lab whose settings this run's copy inherits.
    private func run(copying original: LabState?) async throws {
        defer { self.options.removeUnusedInstance() }
        let found = try options.find(lab, for: .creating)
        let topology = found.topology
        try options.refuseWithinRun(of: topology.name, "run")
        if undo, !topology.isLesson {
            throw LabError("--undo tests exercises, and no step of lab \"\(topology.name)\" has a \"text\": leave the option out")
        }
        // Single steps need what the others have left.
        if from == nil, selection == nil { try await removeAbandoned(topology.name) }
        let state = try options.store.load(topology.name)
        if let state, let apart = try runApart(from: found, state) { return try await apart.run(copying: state) }
        var up = up
        guard let (option, _) = try list() else {
            return try finish([await run(with: up, system: systems.list.only(), copying: original, after: [])])
        }
        guard state == nil else {
            throw LabError("the lab is up, but each \(option) needs new machines: take it down first (lab down)")
        }
        let (engines, systems) = (try up.engines.all(), try systems.list.all())
        for engine in engines { try await options.fleet().software.fetch(engine) { Terminal.write($0 + "\n", to: .errors) } }
        for system in systems { try await options.fleet().software.fetch(system) { Terminal.write($0 + "\n", to: .errors) } }
        var reports: [RunReport] = []
        for engine in engines where reports.last?.interrupted != true {
            up.engineVersion = engine.argument
            reports.append(try await run(with: up, system: nil, after: reports))
        }
        for system in systems where reports.last?.interrupted != true {
            reports.append(try await run(with: up, system: system, after: reports))
        }
        Terminal.write("\n" + reports.map { summary($0) + "\n" }.joined(), to: format == .json ? .errors : .output)
        try finish(reports)
    }

    /// Returns this run in an instance of its own, if the resets between its scripts would discard what a lab that is up has now.
    private func runApart(from found: LabLocator.Found, _ state: LabState) throws -> Run? {
        guard !inPlace, from == nil, !state.settings.capabilities.savesMemory || state.hasHadTests,
            try ScriptSelection.files(each, in: .currentDirectory()).count > 1
        else { return nil }
        var apart = self
        apart.options.instance = "\((options.chosenInstance ?? state.name).prefix(50))-scripts"
        apart.lab = found.file.path
        apart.inPlace = true
        let note =
            "Each script needs new machines, so lab \"\(state.name)\" stays as it is, and they get a copy; --in-place uses it instead"
        Terminal.write(note + "\n", to: .errors)
        return apart
    }

    /// Removes the lab of a killed run, before the new one takes over its settings.
    private func removeAbandoned(_ name: String) async throws {
        guard try options.store.load(name)?.isAbandonedIfUnlocked == true else { return }
        let lock = try options.store.lock(name)
        defer { lock.release() }
        let progress = ProgressPrinter(file: name, stream: format == .json ? .errors : .output)
        defer { progress.finish() }
        try await LabDown(name, fleet: options.fleet(), store: options.store) { progress($0) }.runIfAbandoned()
    }

    func testsMistakes(of lesson: LabLocator.Found) -> Bool { mistakes ?? !lesson.isShipped }

    private func finish(_ reports: [RunReport]) throws {
        if let status = reports.map(\.exitStatus).max(), status != 0 { throw ExitCode(status) }
    }

    /// - Parameter earlier: the runs with other engines or systems, which share the JUnit file.
    private func run(with up: UpOptions, system: SystemSource?, copying original: LabState? = nil, after earlier: [RunReport])
        async throws -> RunReport
    {
        var flags = try up.flags()
        flags.system = system
        flags.isTest = isTest
        flags.defaultOrchestrator = try UpOptions.testOrchestrator()
        let scripts = try ScriptSelection.files(each, in: URL(filePath: FileManager.default.currentDirectoryPath))
        let failures = FailureRecorder.Options(
            artifacts: try artifactFolder(for: up, system: system), savesMachines: onFailure == .checkpoint)
        let stream = format == .json ? CommandContext.Stream.errors : .output
        let found = try options.find(lab)
        let printer = ProgressPrinter(file: found.file.shownPath, stream: stream)
        return try await options.withLockedLab(lab, flags: flags, inheriting: original, progress: printer) {
            workspace, progress in
            if isTest, !workspace.topology.members.isEmpty { await progress(.note(workspace.timingNote())) }
            var runner = ScenarioRun.Options(
                continues: continues, only: try selection.map { try Pattern($0) }, timeout: timeout?.duration,
                createsCheckpoints: checkpointSteps, failures: failures, scripts: scripts)
            runner.makesMistakes = testsMistakes(of: found)
            runner.triesUndo = undo
            if variants { runner.variants = try Pattern(step ?? "^") }
            if !command.isEmpty { runner.command = TestCommand(command, printsToErrors: format == .json) { progress.finish() } }
            var options = LabRun.Options(runner: runner, up: up.lab, keepsLab: keep, from: from)
            options.isInPlace = inPlace
            let github = GitHubReport(workspace, environment: CommandContext.current.environment)
            var workspace = workspace
            workspace.events = observer(workspace, progress, github, stream)
            let report = try await LabRun(workspace, options: options) { report in
                // Writes the results first, in case taking the lab down fails.
                do { try github?.addSummary(report) } catch {
                    progress(.note("No summary for GitHub: \(error.localizedDescription)"))
                }
                guard let junit else { return }
                try Data(JUnit.document(earlier + [report]).utf8).write(to: URL(filePath: junit), options: .atomic)
            }.run()
            progress.finish()
            Terminal.write(summary(report) + "\n", to: stream)
            if format == .json { Terminal.write(RunJSON.line(for: report) + "\n", to: .output) }
            if checkpointSteps, let last = try? SnapshotManager(workspace).checkpoints().last(where: { $0.progress != nil }) {
                Terminal.write(
                    "Rewind to a step with: \(workspace.command("rewind")) \(last.name); "
                        + "continue the run from there with: \(workspace.command("run")) --from \(last.name)\n", to: stream)
            }
            return report
        }
    }

    /// Creates the folder before the machines, in case that fails.
    private func artifactFolder(for run: UpOptions, system: SystemSource?) throws -> URL? {
        guard let artifacts else { return nil }
        var folder = URL(filePath: artifacts, directoryHint: .isDirectory).absoluteURL
        if try up.engines.all().count > 1, let name = run.engineVersion?.split(separator: "/").last {
            folder.append(path: "docker-\(name)")
        }
        if try systems.list.all().count > 1, let name = system?.description.split(separator: "/").last {
            folder.append(path: name)
        }
        do { try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true) } catch {
            throw LabError("--artifacts: cannot create \(folder.path): \(error.localizedDescription)")
        }
        return folder
    }

    /// Reports events to people, to the program that reads the output, and to GitHub.
    private func observer(
        _ lab: Workspace, _ progress: ProgressPrinter, _ github: GitHubReport?, _ stream: CommandContext.Stream
    ) -> LabEvents {
        let (write, isJSON) = (CommandContext.current.write, format == .json)
        let lines = LineWriter { write(.output, $0) }
        return { event in
            progress(event)
            if isJSON, let line = RunJSON.line(for: event, file: lab.file) { lines.write(line) }
            if case .stepFinished(let result, _) = event, let annotation = github?.annotation(for: result) {
                write(stream, Data((annotation + "\n").utf8))
            }
        }
    }

    private func summary(_ report: RunReport) -> String {
        let counts = [
            (report.passed, "passed"), (report.failed, "failed"), (report.errors, "could not run"),
            (report.skipped, "skipped"),
        ].filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }.joined(separator: ", ")
        let verdict = report.exitStatus == 0 ? Colour.green("passed") : Colour.red("FAILED")
        let commands = report.results.map(\.failedCommands).reduce(0, +)
        let remark = commands == 0 ? "" : "; \(commands) of its commands failed"
        let variant = report.variant.map { " with \($0)" } ?? ""
        return
            "Lab \"\(report.lab)\" \(verdict)\(variant): \(report.results.count) steps, \(counts.isEmpty ? "none run" : counts)\(remark) "
            + "(\(report.duration.brief))"
    }
}

/// Keeps lines whole that several tasks write.
private final class LineWriter: Sendable {
    private let write: @Sendable (Data) -> Void
    private let lock = Mutex(())

    init(_ write: @escaping @Sendable (Data) -> Void) { self.write = write }

    func write(_ line: String) { lock.withLock { _ in write(Data(Terminal.jsonLine(line).utf8)) } }
}
