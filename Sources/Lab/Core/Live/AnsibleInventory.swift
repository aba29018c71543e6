import Foundation
import LabFile
import Processes

/// An inventory for Ansible and the programs that read the same file.
public struct AnsibleInventory: Sendable {
    private var groups: [TopologyMachine.Role: [String]] = [:]

    /// The names of the machines in each group of the lab file.
    private var members: [String: [String]] = [:]

    public var isEmpty: Bool { groups.isEmpty }

    public init() {}

    /// The machines of a lab, with their present roles and their groups. One that is off is listed, so that a play fails instead of skipping it.
    public init(of lab: Workspace) async throws {
        for machine in try await SwarmState.captureNodes(lab).machines where machine.machine?.state != nil {
            add(
                machine.name, role: machine.node?.role ?? machine.role, group: lab.topology.machine(machine.name)?.group,
                try await lab.fleet.shells.sshConfiguration(of: machine.name))
        }
    }

    /// - Parameter configuration: the machine's section of an ssh_config(5).
    public mutating func add(_ name: String, role: TopologyMachine.Role, group: String? = nil, _ configuration: String) {
        // The groups of the roles follow the swarm, and Ansible has the other two.
        if let group, !["managers", "workers", "all", "ungrouped"].contains(group) { members[group, default: []].append(name) }
        var settings: [(key: String, value: String)] = configuration.split(separator: "\n").compactMap { line in
            let parts = line.trimmingPrefix { $0 == " " }.split(separator: " ", maxSplits: 1).map(String.init)
            return parts.count == 2 && parts[0] != "Host" ? (parts[0], parts[1]) : nil
        }
        var variables = ["ansible_python_interpreter: /usr/bin/python3"]
        for (key, variable) in [("HostName", "ansible_host"), ("User", "ansible_user"), ("Port", "ansible_port")] {
            guard let index = settings.firstIndex(where: { $0.key == key }) else { continue }
            let value = settings.remove(at: index).value
            variables.append("\(variable): \(key == "Port" ? value : Self.quoted(value))")
        }
        // The user's own settings could redirect the connection.
        let options = ["-F", "/dev/null"] + settings.flatMap { ["-o", "\($0.key)=\($0.value)"] }
        variables.append("ansible_ssh_common_args: \(Self.quoted(options.map(ShellWord.quote).joined(separator: " ")))")
        groups[role, default: []].append("\(Self.quoted(name)):\n" + variables.sorted().map { "  \($0)\n" }.joined())
    }

    public var text: String {
        var text = "all:\n"
        if let others = groups[.none] { text += "  hosts:\n" + Self.indented(others, by: 4) }
        text += "  children:\n"
        for (role, name) in [(TopologyMachine.Role.manager, "managers"), (.worker, "workers")] {
            let machines = groups[role] ?? []
            text += "    \(name):\n      hosts:\(machines.isEmpty ? " {}" : "")\n" + Self.indented(machines, by: 8)
        }
        for (group, names) in members.sorted(by: { $0.key < $1.key }) {
            text += "    \(Self.quoted(group)):\n      hosts:\n" + Self.indented(names.map { Self.quoted($0) + ":" }, by: 8)
        }
        return text
    }

    private static func indented(_ blocks: [String], by count: Int) -> String {
        blocks.flatMap { $0.split(separator: "\n") }.map { String(repeating: " ", count: count) + $0 + "\n" }.joined()
    }

    /// A YAML string in single quotes, in which nothing else has a meaning.
    private static func quoted(_ text: String) -> String { "'\(text.replacing("'", with: "''"))'" }
}
