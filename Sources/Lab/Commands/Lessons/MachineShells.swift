import Foundation
import LabCore
import LabFile

/// Commands that open shells on the machines of a lab, for terminals that stay open.
struct MachineShells {
    let store: LabStore

    static let program = ShippedFiles.program.path

    /// Options that select the same store in another process.
    var options: [String] { ["--storage-path", store.folder.deletingLastPathComponent().path] }

    /// - Returns: machines and commands in file order.
    func connections(of topology: Topology) -> [(machine: String, command: [String])] {
        // The end of a machine is no news to a learner who has cut its power, or gone back.
        let script = #"exec "$@" 2> >(grep --line-buffered -v '^client_loop: \|^Connection to .* closed' >&2)"#
        let user = topology.usesRoot ? ["--root"] : []
        return topology.machines.map { machine in
            (machine.name, ["bash", "-c", script, "bash", Self.program, "ssh"] + options + user + [topology.name, machine.name])
        }
    }

    /// Returns ``connections(of:)`` that can be repeated, because the machine may be off, or not exist yet.
    func all(of topology: Topology, language: String) -> [(machine: String, command: [String])] {
        let script = #"message=$1; shift; while :; do "$@"; printf '\n%s ' "$message"; read -r _; done"#
        return connections(of: topology).map { ($0, ["sh", "-c", script, "sh", LessonMessage.disconnected[language]] + $1) }
    }
}
