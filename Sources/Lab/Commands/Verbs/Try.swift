import ArgumentParser
import Foundation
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

    func validate() throws {
        guard (1...9).contains(managers), (0...50).contains(workers) else {
            throw ValidationError("A swarm for a trial has 1 to 9 managers and up to 50 workers")
        }
    }

    mutating func run() async throws {
        let files = files.map { URL(filePath: $0) }
        // Stacks often name the manager on which they are deployed.
        let stack = try Stack(files, environment: ProcessInfo.processInfo.environment.merging(["HOSTNAME": "manager-1"]) { $1 })
        let source = "name: \(stack.name)\nmanagers: \(managers)\nworkers: \(workers)\n"
        guard var topology = TopologyReader.read(source).topology else {
            throw LabError("\"\(stack.name)\" is no name for a lab")
        }
        topology.isLight = up.isLight
        topology.orchestrator = up.orchestrator ?? topology.orchestrator
        let progress = ProgressPrinter(file: files[0].shownPath)
        defer { progress.finish() }
        try await removeAbandoned(stack.name) { progress($0) }
        defer { options.removeUnusedInstance() }
        let lock = try lockInstance(for: stack.name)
        defer { lock.release() }
        var lab = Workspace(
            topology: topology, file: files[0].absoluteURL, source: source, fleet: try await options.fleet(), store: options.store
        ) { progress($0) }
        let wasUp = try lab.store.load(lab.name) != nil
        lab.isTemporary = !keep && !wasUp
        let trial = StackTrial(lab, stack: stack, timeout: timeout?.duration ?? .seconds(300))
        let status: StackStatus
        do {
            _ = try await LabUp(lab, options: up.lab).run()
            if wasUp { try await trial.removeEarlier() }
            status = try await trial.run()
            progress.finish()
            try await report(status, of: trial, lab)
        } catch {
            if lab.isTemporary { try? await takeDown(lab) }
            throw error
        }
        if lab.isTemporary { try await takeDown(lab) }
        if !status.isComplete { throw ExitCode(1) }
    }

    /// Chooses an instance apart from other labs, whose machines may have the same names, and from other trials of this stack.
    private mutating func lockInstance(for stack: String) throws -> LabLock {
        guard options.chosenInstance == nil else { return try options.store.lock(stack) }
        options.instance = "try-\(stack)"
        if let lock = try? options.store.lock(stack) { return lock }
        options.instance = "try-\(getpid())"
        return try options.store.lock(stack)
    }

    /// Removes the swarms of trials of this stack that were killed.
    private func removeAbandoned(_ stack: String, events: @escaping LabEvents) async throws {
        for machines in options.visibleStores where machines.instanceName != nil {
            let store = LabStore(root: machines.root)
            guard (try? store.load(stack))?.isTemporary == true, let lock = try? store.lock(stack) else { continue }
            defer {
                lock.release()
                machines.removeIfUnused()
            }
            try await LabDown(stack, fleet: options.fleet(of: machines), store: store, events: events).runIfAbandoned()
        }
    }

    private func report(_ status: StackStatus, of trial: StackTrial, _ lab: Workspace) async throws {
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

    private func takeDown(_ lab: Workspace) async throws {
        _ = try await Task.detached { try await LabDown(lab.name, fleet: lab.fleet, store: lab.store).run() }.value
    }
}
