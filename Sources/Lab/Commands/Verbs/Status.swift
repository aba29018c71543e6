import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Status: LabVerb {
    enum Format: String, ExpressibleByArgument, CaseIterable { case table, json }

    static let configuration = CommandConfiguration(abstract: "Show the machines of a lab and their state in the swarm.")

    @OptionGroup var options: LabOptions

    @Option(help: "Output format: table or json.")
    var format = Format.table

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        let faults = try await FaultList(workspace).observe()
        let observed = try await SwarmState.captureNodes(workspace)
        switch format {
        case .table:
            Terminal.print(Terminal.table(StatusRow.headings + observed.machines.map { StatusRow($0).cells }))
            for entry in faults {
                let rest = Duration.seconds(entry.end.timeIntervalSinceNow.rounded())
                let gaps = entry.missing.isEmpty ? "" : " (no longer on \(entry.missing.joined(separator: ", ")))"
                Terminal.print("Fault for another \(rest.brief): \(entry.fault)\(gaps)")
            }
            guard observed.machines.contains(where: { $0.machine?.isSuspended ?? false }) else { return }
            let age = try options.store.load(workspace.name)?.suspension.map { " for \($0.since.age)" } ?? ""
            Terminal.print("Lab \"\(workspace.name)\" has been suspended\(age); resume it with: \(workspace.command("resume"))")
        case .json:
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            encoder.dateEncodingStrategy = .iso8601
            let rows = observed.machines.map { StatusRow($0, faults: faults) }
            Terminal.print(String(decoding: try encoder.encode(rows), as: UTF8.self))
        }
    }
}

/// One machine in the output of `lab status`.
struct StatusRow: Encodable {
    struct Fault: Encodable {
        /// In the words of `lab fault`.
        var fault: String
        var end: Date
    }

    var machine: String
    var state: String
    var address: String
    /// The role in the lab file.
    var role: String
    /// The current role in the swarm.
    var swarm: String
    var node: String
    var availability: String
    /// The faults in force that name this machine.
    var faults: [Fault]

    static let headings = [["MACHINE", "STATE", "ADDRESS", "ROLE", "SWARM", "NODE", "AVAILABILITY"]]

    init(_ machine: SwarmState.Machine, faults: [ObservedFault] = []) {
        self.machine = machine.name
        state = machine.machine?.stateName ?? "Not created"
        address = machine.machine?.address ?? ""
        role = machine.role.rawValue
        let node = machine.node
        swarm =
            node.map { $0.isLeader ? "Leader" : $0.managerStatus?.reachability.capitalized ?? "Worker" }
            ?? machine.swarm.map { $0 == "inactive" ? "-" : $0 }
            // A suspended machine cannot report its state.
            ?? (machine.machine?.isSuspended ?? true ? "" : "?")
        self.node = node?.status.state.capitalized ?? ""
        availability = node?.spec.availability.capitalized ?? ""
        self.faults = faults.filter { $0.fault.machines.contains(machine.name) }
            .map { Fault(fault: $0.fault.description, end: $0.end) }
    }

    var cells: [String] { [machine, state, address, role, swarm, node, availability] }
}
