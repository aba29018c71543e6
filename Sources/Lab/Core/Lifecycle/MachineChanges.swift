import Crypto
import DockerAPI
import Foundation
import LabFile
import MachineHost
import MachineModel

/// The edits of a lab file, and of the files that it names, that its existing machines cannot follow.
public struct MachineChanges: Sendable {
    private let lab: Workspace
    /// The settings that the lab file has now, by machine.
    private let wanted: [String: [String: String]]

    public init(_ lab: Workspace) {
        self.lab = lab
        wanted = MachineSettingsRecord.all(of: lab)
    }

    /// Returns the settings of the lab file, except where an existing machine keeps others.
    func settings(of present: [FleetMachine], after before: LabState?) -> [String: [String: String]] {
        let existing = Set(present.filter { $0.state != nil }.map(\.name))
        let recorded = before.map { MachineSettingsRecord.stored(in: $0, of: lab) } ?? [:]
        return wanted.merging(recorded.filter { existing.contains($0.key) }) { wanted, former in
            wanted.merging(former) { $1 }
        }
    }

    /// Returns a text that names the edits, and the command that applies them; nil if the machines match the file.
    public func description() async throws -> String? {
        guard let state = try lab.store.load(lab.name) else { return nil }
        let recorded = MachineSettingsRecord.stored(in: state, of: lab)
        let changes = try await lab.machines().filter { $0.state != nil }.compactMap {
            machine -> (name: String, keys: [String])? in
            guard let former = recorded[machine.name] else { return nil }
            guard let present = wanted[machine.name] else { return (machine.name, ["it is no longer in the file"]) }
            var keys = former.filter { key, value in present[key] != value }.map(\.key).sorted()
            if let subnet = machine.subnet, lab.topology.network.map({ $0.description != subnet }) == true {
                keys.append("network")
            }
            return keys.isEmpty ? nil : (machine.name, keys)
        }
        guard !changes.isEmpty else { return nil }
        let list = changes.map { "  \($0.name): \($0.keys.joined(separator: ", "))" }.joined(separator: "\n")
        if changes.allSatisfy({ $0.keys == [LabState.provisionKey] }) {
            return """
                the machines of lab "\(lab.name)" do not have the provisioning of its file:
                \(list)
                Apply it with \(lab.command("provision")), or replace all machines, with their volumes and checkpoints: \(lab.command("up --recreate"))
                """
        }
        return """
            the file of lab "\(lab.name)" has changed in ways that its machines cannot follow:
            \(list)
            Undo that, or replace all machines, which also removes their volumes and checkpoints: \(lab.command("up --recreate"))
            """
    }

    /// - Throws: ``LabError`` with the ``description()``.
    func refuse() async throws {
        if let description = try await description() { throw LabError(description, code: .outdated) }
    }
}

/// Describes the settings that a machine gets only at its creation, by their keys in the lab file. Values are digests, because they may
/// be long or secret. A key that a record lacks is not compared.
enum MachineSettingsRecord {
    /// Returns the settings that the lab file has now, by machine.
    static func all(of lab: Workspace) -> [String: [String: String]] {
        // Most machines share their provisioning, whose files may be large.
        var known: [(customization: Customization, digest: String)] = []
        return lab.topology.machines.reduce(into: [:]) { records, machine in
            let request = lab.request(for: machine)
            let provision =
                known.first { $0.customization == request.customization }?.digest ?? (try? request.customization.digest())
            known.append((request.customization, provision ?? ""))
            records[machine.name] = settings(of: machine, request, provision: provision ?? "")
        }
    }

    /// Returns the settings of the existing machines. For those of a former release, they follow from the stored text of the file.
    static func stored(in state: LabState, of lab: Workspace) -> [String: [String: String]] {
        if let recorded = state.machineSettings { return recorded }
        guard let topology = TopologyReader.read(state.source).topology,
            let former = try? Workspace(
                .init(topology: topology, file: lab.file, source: state.source, warnings: []), settings: state.settings,
                fleet: lab.fleet, store: lab.store)
        else { return [:] }
        return all(of: former)
    }

    private static func settings(of machine: TopologyMachine, _ request: CreateRequest, provision: String) -> [String: String] {
        let (engine, version) = (machine.request.engine, request.customization.engine)
        var values: [String: [String]] = [
            "memory": ["\(request.memoryMiB)"], "cpus": ["\(request.cpus)"], "disk": ["\(request.diskMB)"],
            "disks": request.disksMB.map(String.init), "driver": [request.driverName], "ip": [machine.request.address ?? ""],
            "networks": request.cards.map { "\($0.subnetText) \($0.mtu) \($0.address ?? "")" },
            "folders": request.folders.map(\.description), LabState.provisionKey: [provision],
            "standIns": [request.imageOrder.rawValue],
            "engine.labels": engine.labels, "engine.options": engine.arbitraryFlags, "engine.env": engine.environment,
            "engine.insecureRegistries": engine.insecureRegistries, "engine.registryMirrors": engine.registryMirrors,
            "engine.installURL": [engine.installURL],
            "engine.version": [version?.path.map(FileDigests.fingerprint) ?? version?.argument ?? ""],
            "system": [request.system?.path.map(FileDigests.fingerprint) ?? ""],
            "userData": [(try? request.userData?.content())?.base64EncodedString() ?? ""],
        ]
        // `lab up` adds nodes and labels to the swarm, but takes none away, because it cannot tell them from the user's own.
        if machine.role != .none { values["role"] = [] }
        for label in machine.labels.keys { values["labels.\(label)"] = [] }
        return values.mapValues { SHA256.hash(data: Data($0.joined(separator: "\0").utf8)).prefix(8).hexadecimal }
    }
}
