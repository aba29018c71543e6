import Basics
import Foundation
import LabFile
import MachineHost
import MachineModel
import Synchronization

/// Runs the first step of a plan: creates, starts or resumes the machines of a lab, and forms the swarm. Machines and nodes that
/// match the lab file stay as they are.
package struct MachineReconciler: Sendable {
    let lab: Workspace
    let options: BuildOptions
    /// True if new machines may go into the cache.
    let isParkable: Bool
    /// The addresses that new machines get if the lab file names none.
    let addresses: [String: String]

    package init(_ lab: Workspace, options: BuildOptions = .init(), isParkable: Bool = false, addresses: [String: String] = [:]) {
        self.lab = lab
        self.options = options
        self.isParkable = isParkable
        self.addresses = addresses
    }

    /// - Throws: the first error, after removing the machines that this call created (unless `keepsOnFailure`).
    package func run() async throws -> BuildSummary {
        if try lab.store.load(lab.name) != nil { try await SnapshotManager(lab).removeIncomplete() }
        let before = try lab.store.load(lab.name)
        if let before, !before.isFrom(lab.file), FileManager.default.fileExists(atPath: before.file) {
            throw LabError(
                "a lab called \"\(lab.name)\" is up from another file, \(before.file); take that one down first (\(lab.command("down")))"
            )
        }
        try await FaultList(lab).endHolds(of: before?.machines ?? [])
        let present = try await lab.fleet.lifecycle.machines()
        try checkOwnership(present, owned: Set(before?.machines ?? []))
        _ = try present.known(among: lab.topology.machines.map(\.name))
        try checkOrchestrator(present, before)
        try checkRequests(present, before)
        let changes = MachineChanges(lab)
        if let description = try await changes.description() {
            guard options.acceptsOutdatedMachines else { throw LabError(description, code: .outdated) }
            lab.events(.note(description))
        }
        let images = try await LocalImage.find(lab.topology.images, in: lab.file.deletingLastPathComponent())

        let provisioning = LabProvisioning(lab)
        let unprovisioned = provisioning.unfinished(besides: present, after: before)
        var definition = LabTransition.Definition(lab, machineSettings: changes.settings(of: present, after: before))
        definition.unprovisioned = unprovisioned
        try lab.record(.upStarted(definition))

        let created = Mutex<[String]>([])
        do {
            try await NetworkClosure(lab).apply()
            async let standIns = lab.hasEngines ? lab.fleet.images.standInNotice(for: lab.topology.imageOrder) : nil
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
            try lab.record(.machinesReady)
            if try lab.state().chain.dropFirst().count >= lab.topology.setup.count { try lab.record(.labReady) }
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

    /// Gives a resumed swarm time to recover by itself, before `SwarmFormation` repairs it.
    private func waitForSwarm(_ swarm: RecoveryTarget?) async throws {
        do {
            try await SwarmRecovery(lab, timeout: min(options.timeout, .seconds(60))).wait(for: swarm)
        } catch let error as LabError where error.code == .swarmNotRecovered {
            lab.events(.note(error.summary))
        }
    }

    /// Gives all machines this computer's swarmd, and waits until their swarm is back.
    private func updateSwarmd() async throws -> [String] {
        let outdated = await lab.fleet.software.withOtherSwarmd(among: lab.topology.machines.map(\.name))
        guard !outdated.isEmpty else { return [] }
        let health = try await RecoveryTarget.capture(lab)
        for name in outdated { lab.events(.machine(name, "updating swarmd")) }
        do { try await lab.fleet.software.updateSwarmd(outdated) } catch {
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
        if !lab.topology.machines.allSatisfy({ existing.contains($0.name) }) { try lab.fleet.host.check(wanted) }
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
            do { try lab.request(for: machine).check() } catch { throw LabError("machine \"\(machine.name)\"", cause: error) }
        }
    }

    // MARK: Machines

    private func bringUpMachines(_ present: [FleetMachine], _ created: borrowing Mutex<[String]>) async throws -> BuildSummary {
        var summary = BuildSummary()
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
            let isRevived = try await lab.fleet.power.revive(machine.name)
            lab.events(.machineDone(wanted.name, isRevived ? "is running, and has its shared folders again" : "is running"))
        }
        for machine in present where machine.presence == .absent && missing.contains(where: { $0.name == machine.name }) {
            try await lab.fleet.lifecycle.remove(machine.name)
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
                    request.address = request.address ?? addresses[machine.name]
                    request.isParkable = isParkable
                    request.defersScripts = true
                    try await fleet.lifecycle.create(request) { line in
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
            try await fleet.power.start(machine.name)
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
                    try await lab.fleet.lifecycle.remove(name)
                    lab.events(.machineDone(name, "removed"))
                } catch {
                    lab.events(.machineFailed(name, "cannot be removed: \(error)"))
                    remaining.append(name)
                }
            }
            // Record machines that could not be removed, so that `lab down` can try again.
            if let before {
                try lab.record(.upRolledBack(to: before, leftovers: remaining))
            } else if remaining.isEmpty {
                try lab.store.remove(lab.name)
            }
        }
    }
}

extension LabTransition.Definition {
    init(_ lab: Workspace, machineSettings: [String: [String: String]]) {
        self.init(
            file: lab.file.path, source: lab.source, settings: lab.settings, lifetime: lab.scope.lifetime,
            machines: lab.topology.machines.map(\.name), machineSettings: machineSettings)
    }
}
