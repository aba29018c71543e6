import ArgumentParser
import Foundation
import LabCompose
import LabCore
import MachineCore

struct Try: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Run a Compose file on a swarm of its own, and report whether every service starts.",
        discussion: """
            Creates a manager and two workers, loads the images that are on this computer, deploys the file as a stack, and removes \
            everything afterwards. Exit status: 0 if all services run, 1 if not, 2 if the file cannot be deployed.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var up: UpOptions

    @Flag(help: "Leave the swarm up.")
    var keep = false

    @Flag(name: .customLong("print"), help: "Only print the converted stack file.")
    var prints = false

    @Option(help: "Number of managers.")
    var managers = 1

    @Option(help: "Number of workers.")
    var workers = 2

    @Option(help: ArgumentHelp("Time limit for the services to start. (default: 5m)", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: "Compose files; later ones override earlier ones.", completion: .file(extensions: ["yaml", "yml"]))
    var files: [String]

    var remote: RemoteUse {
        .init(lab: nil, placement: prints ? .here : .trying(files), reads: files + up.files, writes: [], relay: .output)
    }

    func validate() throws {
        guard (1...9).contains(managers), (0...50).contains(workers) else {
            throw ValidationError("A swarm for a trial has 1 to 9 managers and up to 50 workers")
        }
    }

    static func stack(of files: [String]) throws -> Stack {
        try Stack(files.map { URL(filePath: $0) }, environment: ProcessInfo.processInfo.environment, manager: "manager-1")
    }

    func run() async throws {
        let (stack, file) = (try Self.stack(of: files), URL(filePath: files[0]))
        guard !prints else {
            for remark in stack.remarks { Terminal.write("\(remark.printableLine)\n", to: .errors) }
            return Terminal.write(try stack.text(forPeople: true), to: .output)
        }
        let progress = ProgressPrinter(file: file.shownPath)
        defer { progress.finish() }
        var run = TrialRun(root: options.ownStore, instance: options.chosenInstance, fleet: options.fleet(of:)) { progress($0) }
        (run.keepsSwarm, run.orchestrator, run.isLight, run.up) = (keep, up.orchestrator, up.isLight, up.lab)
        run.engine = try up.engine()
        let status = try await run.run(
            stack, from: file, managers: managers, workers: workers, timeout: timeout?.duration ?? .seconds(300)
        ) { status, lab in
            progress.finish()
            try await status.print(in: lab)
            guard !lab.isTemporary else { return }
            Terminal.print("The swarm stays up. See it with \(lab.command("open")), and remove it with \(lab.command("down"))")
        }
        if !status.isComplete { throw ExitCode(1) }
    }
}
