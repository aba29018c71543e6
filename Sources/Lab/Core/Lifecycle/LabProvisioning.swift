import LabFile
import MachineModel

/// Runs the provisioning on a lab's machines, one after the other in the order of the file, as Vagrant does.
///
/// All machines exist by then, and can log in to each other, so a script can use what an earlier one has set up.
public struct LabProvisioning: Sendable {
    private let lab: Workspace

    public init(_ lab: Workspace) {
        self.lab = lab
    }

    /// The requests as they are now. They name the lab's network only after `lab up` has closed it.
    private var requests: [CreateRequest] {
        var requests = lab.requests
        // A script may log in to another machine as that user.
        let needsVagrantUser = requests.contains { $0.ownScripts.contains(where: \.needsVagrantUser) }
        for index in requests.indices { requests[index].addsVagrantUser = needsVagrantUser }
        return requests
    }

    /// Returns the machines that lack something which their layer cannot give them.
    ///
    /// - Parameter before: has those that an interrupted command has left.
    func unfinished(besides present: [FleetMachine], after before: LabState?) -> [String] {
        let finished = Set(present.filter { $0.state != nil }.map(\.name)).subtracting(before?.unprovisioned ?? [])
        return requests.filter { !finished.contains($0.name) && ($0.addsVagrantUser || !$0.ownScripts.isEmpty) }.map(\.name)
    }

    /// Runs the scripts of new machines.
    func finish(_ names: [String]) async throws {
        for request in requests where names.contains(request.name) {
            try await reporting(request.name) { try await lab.fleet.software.finishProvisioning(request, log: $0) }
        }
    }

    /// Applies the present provisioning of the lab file to running machines.
    ///
    /// - Returns: the names of those that `lab up` creates. Steps create the others.
    public func run(on names: [String]) async throws -> [String] {
        let chosen = requests.filter { names.contains($0.name) }
        let running = try await lab.machines().filter { $0.state == .running && !$0.isHeld }.map(\.name)
        if let request = chosen.first(where: { !running.contains($0.name) }) {
            throw LabError(
                "machine \"\(request.name)\" is not running: start it (\(lab.command("fault")) start \(request.name)), or choose others with --on"
            )
        }
        try lab.record(.provisioningStarted(MachineSettingsRecord.stored(in: lab.state(), of: lab)))
        try await SnapshotManager(lab).prune(for: .provisioning)
        let wanted = MachineSettingsRecord.all(of: lab)
        for request in chosen {
            // After a failure, the machine has neither provisioning.
            try lab.record(.provisioningChanged(machine: request.name, digest: ""))
            try await reporting(request.name) { try await lab.fleet.software.provisionAgain(request, log: $0) }
            try lab.record(.provisioningChanged(machine: request.name, digest: wanted[request.name]?[LabState.provisionKey]))
        }
        return chosen.map(\.name)
    }

    private func reporting(_ name: String, _ work: (@escaping Log) async throws -> Void) async throws {
        let events = lab.events
        events(.machine(name, "provisioning"))
        do { try await work { events(.machine(name, $0)) } } catch {
            try Task.checkCancellation()
            events(.machineFailed(name, "provisioning failed"))
            throw LabError("cannot provision machine \"\(name)\"", cause: error)
        }
        try lab.record(.provisioningFinished(machine: name))
        events(.machineDone(name, "provisioned"))
    }
}
