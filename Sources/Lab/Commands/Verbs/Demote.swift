import ArgumentParser
import LabCore
import LabFile

struct Demote: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Demote managers to workers.", usage: "lab demote [<lab>] <machine>",
        discussion: "The next lab up restores the roles of the lab file.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Argument(help: "Optional lab, then the machine, or several separated by commas.")
    var names: [String]

    var remote: RemoteUse {
        .init(lab: LabOptions.split(names, least: 1).lab, placement: .existing, reads: [], writes: [], relay: .output)
    }

    func perform() async throws -> LabReport { try await RoleVerb.run(names, options, to: .worker) }
}

/// The common part of `promote` and `demote`.
enum RoleVerb {
    static func run(_ names: [String], _ options: LabOptions, to role: TopologyMachine.Role) async throws -> LabReport {
        guard (1...2).contains(names.count) else { throw ValidationError("Name one machine, or several separated by commas.") }
        let (lab, rest) = LabOptions.split(names, least: 1)
        let workspace = try await options.workspace(lab)
        let lock = try options.lock(workspace.name)
        defer { lock.release() }
        try workspace.checkAwake(try await workspace.machines())
        let machines = try MachineSelection(rest[0]).machines(of: workspace.topology)
        for line in try await RoleChange(workspace, to: role).run(machines) { Terminal.print(line) }
        return LabReport(lab: workspace.name)
    }
}
