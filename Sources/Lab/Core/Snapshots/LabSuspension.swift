import LabFile
import MachineHost

/// Suspends a lab to disk and resumes it.
public struct LabSuspension: Sendable {
    public struct Outcome: Sendable, Equatable {
        /// The suspended or resumed machines; empty if there was nothing to do.
        public var machines: [String]
        /// The total time, including the wait for the swarm.
        public var duration: Duration
        /// The time until the swarm had recovered; nil without a swarm.
        public var recovery: Duration?

        public init(machines: [String] = [], duration: Duration = .zero, recovery: Duration? = nil) {
            self.machines = machines
            self.duration = duration
            self.recovery = recovery
        }
    }

    let lab: Workspace
    let timeout: Duration

    /// - Parameter timeout: time limit for the swarm to recover after a resume.
    public init(_ lab: Workspace, timeout: Duration = .seconds(120)) {
        self.lab = lab
        self.timeout = timeout
    }

    /// Suspends all running machines at the same instant.
    ///
    /// - Throws: ``LabError`` if no machine is running or suspended, or if the fleet fails.
    public func suspend() async throws -> Outcome {
        let start = Instant.now
        try lab.store.loadUp(lab.name)
        try await FaultList(lab).dropLostFaults()
        try FaultList(lab).refuseDuringHolds("suspend the lab")
        try await SnapshotManager(lab).removeIncomplete()
        let machines = try await lab.machines()
        let running = machines.filter { $0.state == .running }.map(\.name)
        let isPartly = machines.contains(where: \.isSuspended)
        guard !running.isEmpty else {
            if isPartly { return Outcome() }
            throw LabError(
                "no machine of lab \"\(lab.name)\" is running\(Self.states(machines)); start them with \(lab.command("up"))")
        }
        // A second attempt keeps the health recorded by the first, because some nodes are already suspended.
        if try !isPartly || lab.state().suspension == nil {
            // During a fault, the swarm need not become healthy.
            let swarm = try await FaultList(lab).all().isEmpty ? RecoveryTarget.capture(lab) : nil
            try lab.record(.suspensionChanged(Suspension(swarm: swarm)))
        }
        for machine in running { lab.events(.machine(machine, "suspending")) }
        do {
            try await lab.fleet.snapshots.suspend(running)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            for machine in running { lab.events(.machineFailed(machine, "suspend failed")) }
            throw LabError(
                "cannot suspend lab \"\(lab.name)\": \(error)\n"
                    + "Try again with \(lab.command("suspend")), or resume the suspended machines with \(lab.command("resume"))")
        }
        for machine in running { lab.events(.machineDone(machine, "suspended")) }
        return Outcome(machines: running, duration: start.elapsed)
    }

    /// Resumes all suspended machines and waits until the swarm has recovered.
    ///
    /// - Throws: ``LabError`` if machines are stopped rather than suspended, or if the swarm does not recover in time.
    public func resume() async throws -> Outcome {
        let start = Instant.now
        try lab.store.loadUp(lab.name)
        try await SnapshotManager(lab).removeIncomplete()
        let machines = try await lab.machines()
        let suspended = machines.filter(\.isSuspended).map(\.name)
        let suspension = try lab.store.loadUp(lab.name).suspension
        if suspended.isEmpty {
            guard !machines.isEmpty, machines.allSatisfy({ $0.state == .running }) else {
                throw LabError(
                    "no machine of lab \"\(lab.name)\" is suspended\(Self.states(machines)); "
                        + "start them with \(lab.command("up"))")
            }
            // An earlier resume started the machines, but did not see the swarm recover.
            if suspension == nil { return Outcome() }
        } else {
            try await Self.resumeMachines(suspended, lab)
        }
        let swarm = suspension?.swarm
        let recovery = try await SwarmRecovery(lab, timeout: timeout).wait(for: swarm)
        try lab.record(.suspensionChanged(nil))
        await DockerContext.update(for: lab)
        return Outcome(machines: suspended, duration: start.elapsed, recovery: swarm == nil ? nil : recovery)
    }

    static func resumeMachines(_ machines: [String], _ lab: Workspace) async throws {
        for machine in machines { lab.events(.machine(machine, "resuming")) }
        do {
            try await lab.fleet.snapshots.resume(machines, log: lab.warnings)
        } catch {
            for machine in machines { lab.events(.machineFailed(machine, "resume failed")) }
            throw error
        }
        for machine in machines { lab.events(.machineDone(machine, "resumed")) }
        guard let since = try lab.store.load(lab.name)?.suspension?.since else { return }
        let faults = FaultList(lab)
        try await faults.restore(faults.all(now: since), savedAt: since)
    }

    private static func states(_ machines: [FleetMachine]) -> String {
        machines.isEmpty ? "" : " (" + machines.map { "\($0.name) is \($0.stateName)" }.joined(separator: ", ") + ")"
    }
}

extension FleetMachine {
    /// True if the machine can be resumed.
    public var isSuspended: Bool { state == .saved || state == .paused && !isHeld }
}

extension LabSuspension.Outcome {
    public var description: String {
        guard !machines.isEmpty else { return "nothing to do" }
        return "\(machines.count) machine\(machines.count == 1 ? "" : "s") in \(duration.brief)"
            + (recovery.map { " (\($0.brief) of it for the swarm to recover)" } ?? "")
    }
}
