import ArgumentParser
import Foundation
import LabCompose
import LabCore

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

    @Option(help: "Number of managers.")
    var managers = 1

    @Option(help: "Number of workers.")
    var workers = 2

    @Option(help: ArgumentHelp("Time limit for the services to start. (default: 5m)", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: "Compose files; later ones override earlier ones.", completion: .file(extensions: ["yaml", "yml"]))
    var files: [String]

    var remote: RemoteUse { .init(lab: nil, placement: .trying(files), reads: files, writes: [], relay: .output) }

    func validate() throws {
        guard (1...9).contains(managers), (0...50).contains(workers) else {
            throw ValidationError("A swarm for a trial has 1 to 9 managers and up to 50 workers")
        }
    }

    /// Stacks often name the manager on which they are deployed.
    static func stack(of files: [String]) throws -> Stack {
        try Stack(
            files.map { URL(filePath: $0) },
            environment: ProcessInfo.processInfo.environment.merging(["HOSTNAME": "manager-1"]) { $1 })
    }

    func run() async throws {
        let (stack, file) = (try Self.stack(of: files), URL(filePath: files[0]))
        let progress = ProgressPrinter(file: file.shownPath)
        defer { progress.finish() }
        var run = TrialRun(root: options.ownStore, instance: options.chosenInstance, fleet: options.fleet(of:)) { progress($0) }
        (run.keepsSwarm, run.orchestrator, run.isLight, run.up) = (keep, up.orchestrator, up.isLight, up.lab)
        let status = try await run.run(
            stack, from: file, managers: managers, workers: workers, timeout: timeout?.duration ?? .seconds(300)
        ) {
            progress.finish()
            try await report($0, of: $1)
        }
        if !status.isComplete { throw ExitCode(1) }
    }

    private func report(_ status: StackStatus, of trial: StackTrial) async throws {
        let lab = trial.lab
        let address = try await lab.machines().first?.address ?? ""
        for service in status.services {
            let state =
                service.isComplete ? Colour.green(service.hasFinished ? "has finished" : "runs") : Colour.red("does not run")
            let ports = service.ports.map { "http://\(address):\($0)" }.joined(separator: " ")
            Terminal.write(
                "\(service.name.printableLine) \(state) (\(service.running)/\(service.wanted))  \(ports)\n", to: .output)
            if let reason = service.reason { Terminal.print("    \(reason)") }
            guard let task = service.failedTask else { continue }
            for line in await trial.output(ofTask: task) { Terminal.print("    | \(line)") }
        }
        guard !lab.isTemporary else { return }
        Terminal.print("The swarm stays up. See it with \(lab.command("open")), and remove it with \(lab.command("down"))")
    }
}
