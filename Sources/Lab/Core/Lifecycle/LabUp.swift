import Basics
import Foundation
import LabFile
import MachineHost
import MachineModel
import Synchronization

/// Brings a lab up: creates, starts or resumes its machines and forms the swarm. Machines and nodes that match the lab file
/// stay as they are.
public struct LabUp: Sendable {
    public struct Options: Sendable {
        /// The number of machines to create in parallel.
        public var parallel: Int
        /// Keeps new machines after a failure.
        public var keepsOnFailure: Bool
        /// Time limit for all nodes to become ready.
        public var timeout: Duration
        /// Only names the ``MachineChanges``, so that a learner can go on after an upgrade of the lesson.
        public var acceptsFormerMachines = false

        public init(parallel: Int = 4, keepsOnFailure: Bool = false, timeout: Duration = .seconds(600)) {
            self.parallel = parallel
            self.keepsOnFailure = keepsOnFailure
            self.timeout = timeout
        }
    }

    /// The changes made by `lab up`.
    public struct Summary: Sendable, Equatable {
        public var created: [String] = []
        public var started: [String] = []
        public var resumed: [String] = []
        public var provisioned: [String] = []
        /// True if the machines came from the cache.
        public var isFromCache = false
        /// The number of steps of the set-up that have run.
        public var setupSteps = 0
        /// Machines with a new version of swarmd.
        public var updated: [String] = []
        /// Changes to the swarm, one line each.
        public var swarm: [String] = []

        public var isNothing: Bool {
            created.isEmpty && started.isEmpty && resumed.isEmpty && updated.isEmpty && swarm.isEmpty && !isFromCache
                && provisioned.isEmpty && setupSteps == 0
        }
    }

    let lab: Workspace
    let options: Options

    public init(_ lab: Workspace, options: Options = .init()) {
        self.lab = lab
        self.options = options
    }

    /// - Throws: the first error, after removing the machines that this call created (unless `keepsOnFailure`).
    public func run() async throws -> Summary {
        if try lab.store.load(lab.name) != nil { try await LabCheckpoints(lab).removeIncomplete() }
        let before = try lab.store.load(lab.name)
        if let before, !before.isFrom(lab.file), FileManager.default.fileExists(atPath: before.file) {
            throw LabError(
                "a lab called \"\(lab.name)\" is up from another file, \(before.file); take that one down first (\(lab.command("down")))"
            )
        }
        try await FaultList(lab).endHolds(of: before?.machines ?? [])
        let present = try await lab.fleet.machines()
        try checkOwnership(present, owned: Set(before?.machines ?? []))
        _ = try present.known(among: lab.topology.machines.map(\.name))
        try checkOrchestrator(present, before)
        try checkRequests(present, before)
        let changes = MachineChanges(lab)
        if let description = try await changes.description() {
            guard options.acceptsFormerMachines else { throw LabError(description) }
            lab.events(.note(description))
        }
        let images = try await LocalImage.find(lab.topology.images, in: lab.file.deletingLastPathComponent())

        var state = try record(after: before, settings: changes.settings(of: present, after: before))
        let provisioning = LabProvisioning(lab)
        let unprovisioned = provisioning.unfinished(besides: present, after: before)
        if !unprovisioned.isEmpty { try lab.store.update(lab.name) { $0.unprovisioned = unprovisioned } }

        let created = Mutex<[String]>([])
        do {
            try await NetworkClosure(lab).apply()
            async let standIns = lab.hasEngines ? lab.fleet.standInNotice(for: lab.topology.imageOrder) : nil
            var summary = try await bringUpMachines(present, created)
            try await FaultList(lab).reconcile()
            if !summary.resumed.isEmpty { try await waitForSwarm(before?.suspension?.swarm) }
            summary.updated = try await updateSwarmd()
            async let logins: Void = PeerLogins(lab).update()
            if !unprovisioned.isEmpty {
                try await logins
                try await provisioning.finish(unprovisioned)
            }
            summary.provisioned = unprovisioned
            summary.swarm = try await SwarmFormation(lab, timeout: options.timeout, parallel: options.parallel).form()
            try await logins
            state.logins = try lab.store.load(lab.name)?.logins
            state.unprovisioned = []
            state.isComplete = true
            state.suspension = nil
            try lab.store.save(state)
            await DockerContext.update(for: lab)
            for image in images { try await ImageLoad(lab).load(image, for: lab.name) }
            if let notice = await standIns { lab.events(.note(notice)) }
            return summary
        } catch {
            if options.keepsOnFailure { throw error }
            try await rollBack(created.withLock { $0 }, to: before, after: error)
            throw error
        }
    }

    /// Saves the state of a lab that is coming up.
    @discardableResult
    func record(after before: LabState?, settings: [String: [String: String]]) throws -> LabState {
        var state = before ?? LabState(name: lab.name, file: lab.file.path, source: lab.source)
        state.machineSettings = settings
        state.file = lab.file.path
        state.replaceSource(by: lab.source)
        state.settings = lab.settings
        state.isTemporary = lab.isTemporary
        // Save the names before creating machines, so that `lab down` can remove them after a crash.
        state.machines = state.machines + lab.topology.machines.map(\.name).filter { !state.machines.contains($0) }
        state.isComplete = false
        try lab.store.save(state)
        return state
    }

    /// Gives a resumed swarm time to recover by itself, before `SwarmFormation` repairs it.
    private func waitForSwarm(_ swarm: SwarmHealth?) async throws {
        do {
            try await SwarmRecovery(lab, timeout: min(options.timeout, .seconds(60))).wait(for: swarm)
        } catch let error as LabError {
            lab.events(.note(error.description.split(separator: "\n").first.map(String.init) ?? ""))
        }
    }

    /// Gives all machines this computer's swarmd, and waits until their swarm is back.
    private func updateSwarmd() async throws -> [String] {
        let outdated = await lab.fleet.withOtherSwarmd(among: lab.topology.machines.map(\.name))
        guard !outdated.isEmpty else { return [] }
        let health = try await SwarmHealth.capture(lab)
        for name in outdated { lab.events(.machine(name, "updating swarmd")) }
        do { try await lab.fleet.updateSwarmd(outdated) } catch {
            try Task.checkCancellation()
            throw LabError(
                "cannot update swarmd, which all nodes of a swarm need in the same release: \(error)\n"
                    + "The containers keep running. Repeat \(lab.command("up")) when that is repaired")
        }
        for name in outdated { lab.events(.machineDone(name, "updated swarmd")) }
        try await SwarmRecovery(lab, timeout: options.timeout).wait(for: health)
        return outdated
    }

    /// Refuses to use existing machines that do not belong to this lab.
    private func checkOwnership(_ present: [FleetMachine], owned: Set<String>) throws {
        let wanted = Set(lab.topology.machines.map(\.name)).subtracting(owned)
        let foreign = present.map(\.name).filter(wanted.contains)
        guard let first = foreign.first else { return }
        let owner =
            lab.store.owner(of: first).map { "belongs to lab \"\($0)\" (\(lab.store.command("down", $0)))" }
            ?? "already exists and does not belong to this lab (docker-machine rm \(foreign.joined(separator: " ")))"
        throw LabError("machine \"\(first)\" \(owner); nothing was changed")
    }

    /// Checks that existing machines have the requested orchestrator, and that new ones can get it.
    private func checkOrchestrator(_ present: [FleetMachine], _ before: LabState?) throws {
        let wanted = lab.topology.orchestrator
        let owned = present.filter { before?.machines.contains($0.name) ?? false }
        if let before, before.settings.orchestrator != wanted, !owned.isEmpty {
            throw LabError(
                "lab \"\(lab.name)\" is up with orchestrator \(before.settings.orchestrator.rawValue), which existing machines cannot change; "
                    + "take it down first (\(lab.command("down"))), or use --orchestrator \(before.settings.orchestrator.rawValue)"
            )
        }
        if let before, before.settings.isFaithful != lab.settings.isFaithful, !owned.isEmpty {
            throw LabError(
                "lab \"\(lab.name)\" is up with a swarm that is \(before.settings.isFaithful ? "" : "not ")faithful, which existing machines "
                    + "cannot change; take it down first (\(lab.command("down"))), or use --\(before.settings.isFaithful ? "" : "no-")faithful"
            )
        }
        let existing = Set(present.filter { $0.state != nil }.map(\.name))
        if !lab.topology.machines.allSatisfy({ existing.contains($0.name) }) { try lab.fleet.check(wanted) }
    }

    /// Checks that the missing machines can be as the lab file describes them.
    private func checkRequests(_ present: [FleetMachine], _ before: LabState?) throws {
        if let engine = lab.topology.engine, let before, before.settings.engineVersion != engine.argument {
            throw LabError(
                "lab \"\(lab.name)\" is up without --engine-version \(engine); take it down first (\(lab.command("down"))), "
                    + "or change its engines with docker-machine upgrade --engine-version")
        }
        for wanted in lab.topology.machines where wanted.creation == .up {
            guard let machine = present.first(where: { $0.name == wanted.name }), machine.state != nil, machine.state != .error
            else { continue }
            let request = lab.request(for: wanted)
            guard machine.system?.source != request.system?.argument || machine.system?.hasEngine == false && request.hasEngine
            else { continue }
            let system = machine.system.map { $0.source + ($0.hasEngine ? "" : " without Docker") } ?? "Swarmlab's guest image"
            throw LabError(
                "machine \"\(machine.name)\" runs \(system), which it cannot change; take the lab down first (\(lab.command("down")))"
            )
        }
        if lab.store.instance != nil, let conflict = lab.topology.conflictWithInstances { throw LabError(conflict) }
        for machine in lab.topology.machines
        where machine.creation == .up && !present.contains(where: { $0.name == machine.name }) {
            do { try lab.request(for: machine).check() } catch { throw LabError("machine \"\(machine.name)\": \(error)") }
        }
    }

    // MARK: Machines

    private func bringUpMachines(_ present: [FleetMachine], _ created: borrowing Mutex<[String]>) async throws -> Summary {
        var summary = Summary()
        var missing: [TopologyMachine] = []
        var inactive: [FleetMachine] = []
        for wanted in lab.topology.machines where wanted.creation == .up {
            guard let machine = present.first(where: { $0.name == wanted.name }), machine.state != nil else {
                missing.append(wanted)
                continue
            }
            guard machine.state == .running else {
                inactive.append(machine)
                continue
            }
            let isRevived = try await lab.fleet.revive(machine.name)
            lab.events(.machineDone(wanted.name, isRevived ? "is running, and has its shared folders again" : "is running"))
        }
        for machine in present where machine.presence == .absent && missing.contains(where: { $0.name == machine.name }) {
            try await lab.fleet.remove(machine.name)
        }
        let (fleet, events, topology) = (lab.fleet, lab.events, lab.topology)
        // Machines from an earlier release may be on another network than new ones by default.
        let members = Set(topology.machines.map(\.name))
        let network = present.filter { members.contains($0.name) }.compactMap(\.network).first
        summary.created = missing.map(\.name)
        let ready = Collected()
        do {
            try await forEachConcurrently(missing, limit: options.parallel) { machine in
                do {
                    events(.machine(machine.name, "creating"))
                    var request = lab.request(for: machine)
                    request.network = request.network ?? network
                    request.defersScripts = true
                    try await fleet.create(request) { line in
                        events(LogLine.isWarning(line) ? .note(line) : .machine(machine.name, line))
                    }
                    ready.add(machine.name)
                    events(.machineDone(machine.name, "created"))
                } catch {
                    if !(error is CancellationError) { events(.machineFailed(machine.name, "\(error)")) }
                    throw error
                }
            }
        } catch {
            created.withLock { $0 = ready.names }
            throw error
        }
        created.withLock { $0 = ready.names }
        summary.resumed = inactive.filter(\.isSuspended).map(\.name)
        if !summary.resumed.isEmpty { try await LabSuspension.resumeMachines(summary.resumed, lab) }
        let stopped = inactive.filter { !$0.isSuspended }
        try await forEachConcurrently(stopped, limit: options.parallel) { machine in
            events(.machine(machine.name, "starting"))
            try await fleet.start(machine.name)
            events(.machineDone(machine.name, "started"))
        }
        summary.started = stopped.map(\.name)
        return summary
    }

    // MARK: Rollback

    private func rollBack(_ created: [String], to before: LabState?, after error: any Error) async throws {
        let lab = lab
        try await uninterrupted {
            if !created.isEmpty { lab.events(.note("Removing the new machines: \(created.joined(separator: ", "))")) }
            var remaining: [String] = []
            for name in created {
                do {
                    try await lab.fleet.remove(name)
                    lab.events(.machineDone(name, "removed"))
                } catch {
                    lab.events(.machineFailed(name, "cannot be removed: \(error)"))
                    remaining.append(name)
                }
            }
            // Record machines that could not be removed, so that `lab down` can try again.
            if var before {
                before.machines += remaining.filter { !before.machines.contains($0) }
                try lab.store.save(before)
            } else if remaining.isEmpty {
                try lab.store.remove(lab.name)
            }
        }
    }
}
