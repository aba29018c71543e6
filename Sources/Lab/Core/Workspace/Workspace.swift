import Foundation
import LabFile
import MachineHost
import MachineModel
import MachineRegistry

/// A lab together with its machines and its saved state.
public struct Workspace: Sendable {
    public internal(set) var topology: Topology
    public internal(set) var settings: LabSettings
    public let file: URL
    public let source: String
    public let fleet: any Fleet
    public let store: LabStore
    public var events: LabEvents
    public private(set) var scope = RunScope(.owned)
    /// False if the machines' users must not get the private images that this computer's user can read.
    private let usesLogins: Bool
    /// True if new machines must not come from the cache, or from a layer that was built before this command.
    public let isFresh: Bool
    public var workstation: (any Workstation)?

    /// - Parameter topology: already has the settings applied.
    public init(
        topology: Topology, settings: LabSettings, file: URL, source: String, fleet: any Fleet, store: LabStore,
        usesLogins: Bool = true, isFresh: Bool = false, events: @escaping LabEvents = { _ in }
    ) {
        self.topology = topology
        self.settings = settings
        self.file = file
        self.source = source
        self.fleet = fleet
        self.store = store
        self.usesLogins = usesLogins
        self.isFresh = isFresh
        self.events = events
    }

    /// Opens a lab with settings that are already resolved.
    public init(
        _ found: LabLocator.Found, settings: LabSettings, fleet: any Fleet, store: LabStore, isFresh: Bool = false,
        events: @escaping LabEvents = { _ in }
    ) throws {
        let found = found.continuing(try store.load(found.topology.name), in: store)
        var topology = try settings.applied(to: found.topology)
        if let conflict = topology.conflictWithSystems { throw LabError(conflict) }
        // Another instance probably uses the subnet of the lab file.
        if store.instance != nil { topology.network = nil }
        self.init(
            topology: topology, settings: settings, file: found.file, source: found.source, fleet: fleet, store: store,
            isFresh: isFresh, events: events)
    }

    /// Opens a lab, and resolves its settings.
    public init(
        _ found: LabLocator.Found, flags: LabSettings.Flags = .init(), fleet: any Fleet, store: LabStore,
        events: @escaping LabEvents = { _ in }
    ) async throws {
        let state = try store.load(found.topology.name)
        let settings = try await LabSettings.resolve(flags, for: found, storedIn: state, on: fleet, events: events)
        try self.init(found, settings: settings, fleet: fleet, store: store, isFresh: flags.isFresh, events: events)
    }

    /// Returns the same lab as part of a run.
    public func within(_ scope: RunScope) -> Workspace {
        var lab = self
        lab.scope = scope
        return lab
    }

    /// Returns the lab with the file that a run has started with, which its tests may have edited since.
    public func asDefined(atStartOf run: CommandRun) throws -> Workspace {
        guard let text = run.source, text != source, let topology = TopologyReader.read(text).topology else { return self }
        let found = LabLocator.Found(topology: topology, file: file, source: text, warnings: [])
        return try Workspace(found, settings: settings, fleet: fleet, store: store, events: events).within(scope)
    }

    public var capabilities: MachineCapabilities { topology.capabilities }

    /// True if this command has created the lab, and removes it at its end.
    public var isTemporary: Bool { scope.ownership == .temporary }

    /// - Throws: ``LabError`` if the lab is not up.
    func state() throws -> LabState { try store.loadUp(name) }

    func record(_ transition: LabTransition) throws { try store.record(transition, for: name) }

    /// Makes a machine that the lab file does not have a part of the lab, so that snapshots include it and `lab down` removes it.
    package func adopt(machine: String) throws { try record(.machineAdded(machine)) }

    /// Locks the lab as soon as no other command uses it.
    public func waitForLock() async throws -> LabLock {
        // The user sees the report, and the other command may be a whole test suite.
        try await LabLock.waiting(
            limit: .seconds(24 * 3600), report: { events(.note($0.description)) }, for: { try store.lock(name) })
    }

    public var name: String { topology.name }

    /// Returns a command for this lab, such as `lab up NAME`, for users to run.
    public func command(_ verb: String) -> String { store.command(verb, name) }

    /// The exceptions from the lab's closed network, as they should be; nil if it should be open.
    package var allowed: [Allowance]? { settings.allowances(for: topology) }

    /// The registries and logins with which the host fetches the lab's images.
    var registryAccess: RegistryAccess {
        if settings.origin == .thirdPartyLesson { return .anonymous }
        return usesLogins ? .allLogins : .mirrorLogin
    }

    /// The name of the lab's network while that is closed.
    var closedNetwork: String? { store.machines.closedNetwork(of: name) }

    /// The last completed step of the set-up.
    var lastSetupStep: StepRecord? { topology.setup.isEmpty ? nil : (try? store.load(name))?.chain.last }

    /// The constants of the lab file, and the values captured by the set-up and until a position.
    func values(at position: ScenarioProgress?) -> [String: String] {
        let secrets = Secrets.ofThisProcess
        let captured = (lastSetupStep?.captured ?? [:]).merging(position?.captured ?? [:]) { $1 }
        return topology.variables.merging(captured.mapValues { secrets.restoring($0) }) { $1 }
    }

    /// The environment of commands and shells on the host. `lab` means this lab there, and `docker-machine` creates machines with its
    /// settings.
    public var environment: LabEnvironment {
        var variables = [
            "LAB": name, "LAB_HOST": "localhost", "LAB_INSTANCE": store.instance ?? "",
            "MACHINE_ORCHESTRATOR": topology.orchestrator.rawValue, "MACHINE_LIGHT": topology.isLight ? "1" : "0",
            "MACHINE_STAND_INS": topology.imageOrder == .standInsFirst ? "1" : "0",
            "MACHINE_NETWORK": closedNetwork ?? "",
        ]
        variables[CreateRequest.freshVariable] = freshSince.map { "\($0.timeIntervalSince1970)" } ?? ""
        variables["MACHINE_ENGINE_VERSION"] = topology.engine?.argument
        return LabEnvironment().adding(fleet.host.hostVariables).adding(variables)
    }

    /// One time for all labs and runs of this command, so that it builds each layer once.
    private static let firstFreshRequest = Date()

    private var freshSince: Date? { isFresh ? Self.firstFreshRequest : nil }

    /// The request that creates one of the lab's machines.
    package func request(for machine: TopologyMachine) -> CreateRequest {
        var request = topology.request(for: machine, in: file.deletingLastPathComponent())
        request.network = closedNetwork
        request.freshSince = freshSince
        return request
    }

    /// The requests of the machines that `lab up` creates.
    var requests: [CreateRequest] { topology.machines.filter { $0.creation == .up }.map(request) }

    /// Returns the sorted IDs of the existing machines that `lab up` creates.
    func machineIDs() async throws -> [String] {
        let names = Set(requests.map(\.name))
        return try await machines().filter { $0.state != nil && names.contains($0.name) }.map { $0.id ?? "" }.sorted()
    }

    /// The names of the machines that run a cloud image.
    var systemMachines: Set<String> { Set(topology.machines.filter { $0.request.system != nil }.map(\.name)) }

    /// Returns true if setting the clocks from this date to now may start the daily jobs of a cloud image.
    func startsMaintenance(afterJumpFrom date: Date) -> Bool { !systemMachines.isEmpty && Date().timeIntervalSince(date) > 600 }

    /// False if no machine gets Docker.
    var hasEngines: Bool { topology.machines.contains { request(for: $0).hasEngine } }

    /// A log that reports only its warnings.
    var warnings: Log { { [events] in if LogLine.isWarning($0) { events(.note($0)) } } }

    /// The same lab, without reports of progress.
    package var quiet: Workspace {
        var quiet = self
        quiet.events = { _ in }
        return quiet
    }

    /// Returns an ssh_config(5) for some machines.
    public func sshConfiguration(of machines: [String]) async throws -> String {
        var text = ""
        for name in machines { text += try await fleet.shells.sshConfiguration(of: name) + "\n" }
        return text
    }

    /// The existing machines of the lab, in file order.
    ///
    /// - Throws: ``LabError`` if the state of one is unknown.
    public func machines() async throws -> [FleetMachine] {
        let owned = Set(try store.load(name)?.machines ?? [])
        let order = topology.machines.map(\.name)
        var machines = try await fleet.lifecycle.machines().known(among: owned)
        let holds = store.holds(of: name)
        for index in machines.indices { machines[index].isHeld = holds[machines[index].name] != nil }
        return machines.sorted {
            (order.firstIndex(of: $0.name) ?? .max, $0.name) < (order.firstIndex(of: $1.name) ?? .max, $1.name)
        }
    }
}
