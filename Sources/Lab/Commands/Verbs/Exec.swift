import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Exec: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Run a command on several machines of a lab in parallel.",
        usage: "lab exec [<lab>] [--on <machines>] -- <command> ...",
        discussion:
            "Prefixes every line with the machine's name. Exits with the highest status of all machines; 255 if one cannot be reached."
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(
        help: ArgumentHelp("all, managers, workers, or names separated by commas; * and ? are wildcards.", valueName: "machines"))
    var on = "all"

    @Option(help: ArgumentHelp("Time limit for the command. (default: 1h)", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: "Lab file, or name of a lab that is up.")
    var lab: String?

    @Argument(parsing: .postTerminator, help: "The command, run by the login shell of the machine.")
    var command: [String] = []

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .shell) }

    func validate() throws {
        if command.isEmpty { throw ValidationError("No command given: lab exec [<lab>] [--on <machines>] -- <command> ...") }
    }

    func run() async throws {
        let workspace = try await options.workspace(lab)
        let machines = try await Self.select(on, workspace)
        let fanOut = FanOut(
            workspace.fleet, timeout: timeout?.duration ?? .seconds(3600), line: Terminal.linePrinter(for: machines))
        let worst: Int32
        if output.format == .json {
            let answers = try await fanOut.answers(to: command.joined(separator: " "), on: machines)
            try Terminal.print(json: answers)
            worst = answers.map(\.exit).max() ?? 0
        } else {
            worst = try await fanOut.run(command.joined(separator: " "), on: machines)
        }
        if worst != 0 { throw ExitCode(worst) }
    }

    /// Selects machines that exist, and those that are named. The roles `managers` and `workers` refer to the current swarm, not to the lab file.
    static func select(_ text: String, _ workspace: Workspace) async throws -> [String] {
        let selection = MachineSelection(text)
        let roles = selection.namesRoles ? try await workspace.roles() : [:]
        let wanted = try selection.machines(of: workspace.topology, roles: roles)
        let machines = try await workspace.machines()
        try workspace.checkAwake(machines)
        let present = Set(machines.map(\.name))
        guard !present.isEmpty else { throw workspace.store.notUp(workspace.name) }
        let selected = wanted.filter { present.contains($0) || selection.names($0) }
        guard !selected.isEmpty else {
            throw LabError("none of the machines \(wanted.joined(separator: ", ")) exists; see \(workspace.command("status"))")
        }
        return selected
    }
}
