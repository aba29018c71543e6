import LabFile

extension Fault {
    /// Lets machines, processes, connections, disks or clocks fail, or repairs them.
    public func apply(to lab: Workspace) async throws {
        if !lab.capabilities.hasOwnKernel, let reason = conflictWithContainers {
            throw LabError(
                "\"\(verb.rawValue)\" needs virtual machines, because \(reason); create the lab without --light (\(lab.command("down")) first)"
            )
        }
        for name in machines { lab.events(.machine(name, verb.rawValue)) }
        let list = FaultList(lab)
        switch kind.action {
        case .kill(let process): return try await list.kill(process, on: machines)
        case .begin: return try await list.begin(self)
        case .heal: return try await list.heal(machines, named: name)
        case .powerOff:
            try await list.betweenCheckpoints { for name in machines { try await lab.fleet.power.kill(name) } }
            try await list.endHolds(of: machines)
        case .shutDown:
            try await list.endHolds(of: machines)
            try await list.betweenCheckpoints { for name in machines { try await lab.fleet.power.stop(name) } }
        case .start: try await boot(in: lab) { try await lab.fleet.power.start($0) }
        case .restore(let name):
            let checkpoint = try await checkpoint(name, of: lab)
            try await boot(in: lab) { try await lab.fleet.snapshots.restore($0, from: checkpoint.storedName) }
            try await PeerLogins(lab).update(after: checkpoint)
        }
        await DockerContext.update(for: lab)
    }

    /// Starts the machines, and gives them the faults that are still in force.
    private func boot(in lab: Workspace, with start: (String) async throws -> Void) async throws {
        let list = FaultList(lab)
        try await list.betweenCheckpoints {
            for name in machines { try await start(name) }
            try await list.endHolds(of: machines)
            try await list.renew(machines)
        }
    }

    /// Finds a checkpoint that has all machines of this fault.
    private func checkpoint(_ name: String, of lab: Workspace) async throws -> Snapshot {
        // The time before a puzzle would solve it.
        guard !lab.topology.isExam else { throw LabError("an exam has no checkpoints; to start an exercise again, undo it") }
        let checkpoint = try SnapshotManager(lab).find(name)
        let present = try await lab.machines()
        for machine in machines {
            let id = present.first { $0.name == machine }?.id
            guard !checkpoint.machines.contains(.init(machine, id: id)) else { continue }
            throw LabError("checkpoint \"\(name)\" does not contain the present machine \"\(machine)\"; nothing was changed")
        }
        return checkpoint
    }
}
