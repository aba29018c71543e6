import Foundation
import LabCore
import LabFile

/// Commands that open shells on the machines of a lab, for terminals that stay open.
struct MachineShells {
    let store: LabStore

    static let program = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().path

    /// Options that select the same store in another process.
    var options: [String] { ["--storage-path", store.folder.deletingLastPathComponent().path] }

    /// - Returns: machines and commands in file order.
    func all(of topology: Topology) -> [(machine: String, command: [String])] {
        // The machine may be off, or not exist yet.
        let script = "while :; do \"$@\"; printf '\\nThe connection has ended. Press Enter to connect again. '; read -r _; done"
        let user = topology.usesRoot ? ["--root"] : []
        return topology.machines.map { machine in
            (machine.name, ["sh", "-c", script, "sh", Self.program, "ssh"] + options + user + [topology.name, machine.name])
        }
    }
}
