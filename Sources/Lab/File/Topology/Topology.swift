import Foundation
import MachineModel

/// A lab as described by its file, after inheritance and name patterns are resolved.
public struct Topology: Sendable {
    public var name: String
    /// The description in the file; may be empty.
    public var summary: LocalizedText
    public var orchestrator: Orchestrator
    /// True if the lab file has the key `orchestrator`.
    public var namesOrchestrator = false
    /// Creates containers instead of virtual machines.
    public var isLight = false
    /// False if the lab's swarm gets shorter timers than Docker's defaults.
    public var isFaithful = true
    /// Replaces the versions of all engines.
    public var engine: EngineSource?
    /// The system that replaces those of the lab file.
    public private(set) var system: SystemSource?
    /// True for lessons of other platforms, whose readers are root.
    public var usesRoot = false
    /// The subnet of the machines; nil for the driver's default.
    public var network: MachineSubnet?
    /// The exceptions from a closed network; nil if the lab file has no key `allow`.
    public var allowed: [Allowance]?
    /// In file order.
    public var machines: [TopologyMachine]
    /// Images of this computer that the machines need: names, or paths of archives.
    public var images: [String] = []
    public var imageOrder = ImageOrder.publicFirst
    /// True if shells stop at their first failure, also in a pipeline.
    public var isStrict = false
    /// True for a lesson of another platform, which keeps the rules that it was written for.
    public var isImported = false
    /// Constants for `${name}` in steps.
    public var variables: [String: String]
    /// The constants that have several values, of which a seed chooses one.
    public var choices: [String: [String]] = [:]
    /// The seed that has chosen the puzzle and the constants.
    public private(set) var seed: Int?
    public var syllabus = Syllabus()
    public var isExam = false
    /// False if learners get neither hints nor solutions.
    public var allowsHelp = true
    public var writes: Writes?
    public var setup: [SetupStep] = []
    public var steps: [Step]

    public init(
        name: String, summary: LocalizedText = "", orchestrator: Orchestrator = .swarmd, network: MachineSubnet? = nil,
        machines: [TopologyMachine], variables: [String: String] = [:], steps: [Step] = []
    ) {
        self.name = name
        self.summary = summary
        self.orchestrator = orchestrator
        self.network = network
        self.machines = machines
        self.variables = variables
        self.steps = steps
    }

    public func machine(_ name: String) -> TopologyMachine? { machines.first { $0.name == name } }

    /// The steps of the set-up, and then the others.
    public var allSteps: [Step] { setup.flatMap(\.parts) + steps }

    /// The machines that `lab up` adds to the swarm.
    public var members: [TopologyMachine] { machines.filter { $0.role != .none } }
    public var managers: [TopologyMachine] { machines.filter { $0.role == .manager } }
    public var workers: [TopologyMachine] { machines.filter { $0.role == .worker } }

    /// True if containers cannot be all machines, or cannot do all steps. They can rewind, but the steps may rely on the memory.
    public var needsVirtualMachines: Bool {
        for case .rewind in steps.map(\.action) { return true }
        for case .fault(let fault) in steps.map(\.action) where fault.cutsPower && writes != nil { return true }
        return machines.contains { $0.request.conflictWithContainers != nil }
            || steps.contains { $0.action.conflictWithContainers != nil }
    }

    /// The reason why the machines cannot have the lab's orchestrator; nil if they can.
    public var conflictWithSystems: String? {
        guard orchestrator == .swarmd, let node = members.first(where: { $0.request.system != nil }) else { return nil }
        return
            "machine \"\(node.name)\" runs another system, and swarmd needs Swarmlab's guest image: use the orchestrator engine"
    }

    /// True if the swarm cannot have swarmd, or if no machine could run it.
    package var prefersEngine: Bool {
        members.contains { $0.request.system != nil } || !machines.isEmpty && machines.allSatisfy { $0.request.system != nil }
    }

    /// Gives this system to the machines that have one. If none has, all get it with Docker, except the file server.
    ///
    /// - Throws: ``LabError`` if that concerns no machine.
    package mutating func replaceSystems(by system: SystemSource) throws {
        let hasSystems = machines.contains { $0.request.system != nil }
        let chosen = machines.indices.filter { index in
            let machine = machines[index]
            return hasSystems
                ? machine.request.system != nil : machine.creation == .up && !machine.request.customization.isFileServer
        }
        guard !chosen.isEmpty else {
            throw LabError("--system has no effect, because the steps create the machines: give it there")
        }
        for index in chosen {
            machines[index].request.system = system
            if !hasSystems { machines[index].asksForEngine = true }
        }
        self.system = system
    }

    /// The reason why the lab cannot be up several times, in instances; nil if it can.
    public var conflictWithInstances: String? {
        machines.first { $0.request.address != nil }.map {
            "machine \"\($0.name)\" has a fixed \"ip\", but each copy of the lab needs a subnet of its own: use ${machine.\($0.name).ip} instead"
        }
    }

    /// The reason why the lab is not for a class; nil if it is.
    public var conflictWithClasses: String? {
        machines.first { !$0.request.folders.isEmpty }.map {
            "machine \"\($0.name)\" has \"folders\", through which students could change your files: copy them with \"provision.files\" instead"
        } ?? conflictWithInstances
    }

    /// True if a step deploys Compose files, which may name the user's real servers.
    package var deploysStacks: Bool {
        for case .deploy in allSteps.map(\.action) { return true }
        return false
    }

    /// True if the lab has exercises for learners.
    public var isLesson: Bool { steps.contains { $0.exercise != nil } }

    /// Returns true if light machines may return to the state after this step by a restart. Its checks then show whether they have.
    package func isRestartable(after number: Int) -> Bool {
        guard steps.indices.contains(number - 1), let exercise = steps[number - 1].exercise else { return false }
        return exercise.isRestartable && !exercise.checks.isEmpty && steps[number...].contains { $0.exercise != nil }
    }

    /// True if a learner needs a shell on the host.
    public var usesHostShell: Bool {
        steps.contains { step in
            guard let exercise = step.exercise else { return false }
            let commands = LessonText(exercise.instructions(in: "en")).commands(on: .machine(""))
            return step.place == .host || commands.contains { $0.place == .host }
        }
    }

    /// The number of exercises that begin with a broken swarm. A learner gets one of them.
    public var puzzles: Int { Set(steps.compactMap(\.puzzle)).count }

    /// True if a seed changes the lab.
    public var isVariable: Bool { puzzles > 0 || !choices.isEmpty }

    /// Returns the lab with one puzzle, and one value of each constant. Consecutive seeds give different puzzles.
    public func drawn(by seed: Int) -> Topology {
        guard isVariable else { return self }
        var lab = self
        lab.seed = seed
        let count = max(1, puzzles)
        // The seed 1 gives the first puzzle, and the first values.
        let (round, puzzle) = Int((seed &- 1).magnitude % 1_000_000).quotientAndRemainder(dividingBy: count)
        lab.steps.removeAll { $0.puzzle != nil && $0.puzzle != puzzle }
        for (name, values) in choices { lab.variables[name] = values[(round + puzzle) % values.count] }
        return lab
    }

    /// Warnings about checks that cannot tell a learner what is missing.
    public var silentChecks: [Diagnostic] {
        let checks: [Check] = steps.flatMap { $0.exercise?.checks ?? [] }
        return checks.filter { $0.missing == nil && $0.goal == nil }.map {
            Diagnostic(
                .warning, line: $0.probe.line, column: 1,
                "\($0.probe.name) has no \"missing\", so a learner is not told what to do")
        }
    }

    /// The languages in which the exercises are written.
    public var languages: [String] { steps.lazy.compactMap { $0.exercise?.text.languages }.first { !$0.isEmpty } ?? [] }

    /// Warnings about captured values that a command gets only if they have no special characters.
    public var lostValues: [Diagnostic] {
        let captured = Set(allSteps.flatMap(\.captures).map(\.variable))
        let all = allSteps.flatMap { [$0] + ($0.exercise.map { $0.checks.map(\.probe) + $0.afterRestart } ?? []) }
        return all.flatMap { step -> [Diagnostic] in
            guard case .run(let source, _) = step.action else { return [] }
            let text = VariableText(source)
            let command = text.filled { variables[$0] ?? "${\(ShellData.variable(for: $0))}" }
            return captured.intersection(text.references).sorted().filter {
                ShellData.loses(ShellData.variable(for: $0), in: command)
            }
            .map {
                Diagnostic(
                    .warning, line: step.line, column: 1,
                    "${\($0)} is in single quotes for a program that may run them as code, so a value with spaces or special "
                        + "characters would not reach it; use double quotes, or pass the value in \"input\"")
            }
        }
    }

    /// The request that creates a machine, including the settings of the whole lab.
    ///
    /// - Parameter folder: the lab file's.
    package func request(for machine: TopologyMachine, in folder: URL) -> CreateRequest {
        var request = machine.request
        request.customization.engine = engine ?? request.customization.engine
        request.resolvePaths(in: folder)
        request.avoidedAddresses = Set(machines.flatMap(\.request.fixedAddresses))
        request.cidr = network
        request.orchestrator = request.system == nil ? orchestrator : .engine
        request.hasEngine = request.system == nil || machine.role != .none || machine.asksForEngine
        if request.system != nil, request.engine.installURL.isEmpty {
            request.engine.installURL = ProcessInfo.processInfo.environment["MACHINE_DOCKER_INSTALL_URL"] ?? ""
        }
        request.isLight = isLight
        request.imageOrder = imageOrder
        return request
    }
}
