import LabFile
import MachineCore
import MachineModel

extension LabSettings {
    /// The settings that a command line specifies. Nil leaves a setting to the lab.
    public struct Flags: Sendable {
        public var orchestrator: Orchestrator?
        public var isLight: Bool?
        public var isFaithful: Bool?
        public var engine: EngineSource?
        public var system: SystemSource?
        public var seed: Int?
        public var allowed: [Allowance]?
        /// Replaces the default orchestrator, but not the lab's own.
        public var defaultOrchestrator: Orchestrator?
        /// True if the command runs a test or a trial.
        public var isTest = false
        /// True if the command bypasses the caches. A lab does not keep this flag.
        public var isFresh = false

        public init() {}
    }

    /// Resolves the settings of a lab: flags first, then the stored settings, then the lab file, then the defaults.
    ///
    /// An edit of the file replaces the stored value of that setting.
    ///
    /// - Parameters:
    ///   - state: the lab's stored state; nil if it is not up.
    ///   - events: receives a note if the host's kernel rules out the default orchestrator.
    public static func resolve(
        _ flags: Flags, for found: LabLocator.Found, storedIn state: LabState?, on fleet: any Fleet,
        events: LabEvents = { _ in }
    ) async throws -> LabSettings {
        let file = found.topology
        let stored = state?.settings
        let previousFile = state.flatMap { $0.source == found.source ? file : TopologyReader.read($0.source).topology }
        // A learner must be able to continue after an upgrade of the course.
        let keepsTimeouts = previousFile?.isFaithful == file.isFaithful || file.isLesson
        let keepsOrchestrator = previousFile?.orchestrator == file.orchestrator

        var settings = LabSettings()
        settings.origin = found.origin
        settings.isLight = flags.isLight ?? stored?.isLight ?? false
        settings.isFaithful = flags.isFaithful ?? (keepsTimeouts ? stored?.isFaithful : nil) ?? file.isFaithful
        settings.engineVersion = flags.engine?.argument ?? stored?.engineVersion
        settings.system = flags.system?.argument ?? stored?.system
        settings.seed = file.isVariable ? flags.seed ?? stored?.seed : nil
        // A test does not inherit what an earlier command has allowed.
        settings.allowed = flags.allowed ?? (flags.isTest ? [] : stored?.allowed)

        let needsEngine = try settings.applied(to: file).prefersEngine && !file.namesOrchestrator
        let isNewlyNamed = file.namesOrchestrator && previousFile?.namesOrchestrator == false
        if let orchestrator = flags.orchestrator {
            settings.orchestrator = orchestrator
        } else if needsEngine {
            settings.orchestrator = .engine
        } else if let stored, keepsOrchestrator, !isNewlyNamed {
            settings.orchestrator = stored.orchestrator
        } else if file.namesOrchestrator || stored != nil {
            settings.orchestrator = file.orchestrator
        } else {
            settings.orchestrator = await defaultOrchestrator(for: flags, on: fleet, events: events)
        }
        return settings
    }

    /// Returns the orchestrator of a new lab whose file and flags specify none.
    static func defaultOrchestrator(for flags: Flags, on fleet: any Fleet, events: LabEvents = { _ in }) async -> Orchestrator {
        if let orchestrator = flags.defaultOrchestrator { return orchestrator }
        let isLight = flags.isLight == true
        if flags.isTest { return await .forTests(on: fleet, isLight: isLight) }
        guard isLight else { return .swarmd }
        let kernel = await fleet.host.kernelSupport()
        guard let obstacle = kernel.obstacle(to: .swarmd), kernel.obstacle(to: .engine) == nil else { return .swarmd }
        events(.note("The lab uses Docker's Swarm mode, because \(obstacle)"))
        return .engine
    }
}
