import ArgumentParser
import Foundation
import LabFile

struct SSH: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "ssh", abstract: "Open a shell on a machine of a lab, or run a command there.",
        usage: "lab ssh [<lab>] <machine> [-- <command> ...]")

    @OptionGroup var options: LabOptions

    @Flag(help: "Open a root shell.")
    var root = false

    // Two arguments instead of a list, because ArgumentParser allows nothing after a list.
    @Argument(help: "The lab; may be left out.")
    var labOrMachine: String

    @Argument(help: "The machine.")
    var machine: String?

    @Argument(parsing: .postTerminator, help: "The command to run instead of a shell.")
    var command: [String] = []

    var remote: RemoteUse {
        .init(lab: machine == nil ? nil : labOrMachine, placement: .existing, reads: [], writes: [], relay: .shell)
    }

    func run() async throws {
        let (lab, name) = machine.map { (labOrMachine, $0) } ?? (nil, labOrMachine)
        let workspace = try await options.workspace(lab, for: .looking)
        let machine = try MachineSelection(name).machines(of: workspace.topology)
        guard machine.count == 1 else {
            throw LabError("\"\(name)\" matches more than one machine: \(machine.joined(separator: ", "))")
        }
        try workspace.checkAwake(try await workspace.machines().filter { $0.name == machine[0] })
        let status: Int32
        if command.isEmpty {
            status = try await workspace.fleet.shells.shell(on: machine[0], asRoot: root)
        } else {
            let write = CommandContext.current.write
            status = try await workspace.fleet.shells.runAttached(command.joined(separator: " "), on: machine[0]) {
                stream, data in
                write(stream == .standardOutput ? .output : .errors, data)
            }
        }
        if status != 0 { throw ExitCode(status) }
    }
}
