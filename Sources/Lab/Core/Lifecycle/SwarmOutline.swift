import LabFile
import Yams

/// A lab that has no file: only a name, and machines with their roles.
package struct SwarmOutline: Sendable {
    package let name: String
    package let machines: [TopologyMachine]

    package init(name: String, machines: [TopologyMachine]) {
        self.name = name
        self.machines = machines
    }

    package init(name: String, managers: Int, workers: Int) {
        func machines(_ count: Int, as role: TopologyMachine.Role) -> [TopologyMachine] {
            (0..<count).map { TopologyMachine(name: "\(role.rawValue)-\($0 + 1)", role: role) }
        }
        self.init(name: name, machines: machines(managers, as: .manager) + machines(workers, as: .worker))
    }

    package var topology: Topology {
        var topology = Topology(name: name, machines: machines)
        topology.isStrict = true
        return topology
    }

    /// Returns the same as a lab file. The lab's state has it, so that later commands can open a lab that was kept.
    func source() throws -> String {
        func quoted(_ text: String) -> Node { Node(text, .implicit, .doubleQuoted) }
        let roles = Node(machines.map { (quoted($0.name), Node($0.role.rawValue)) })
        return try Yams.serialize(node: Node([(Node("name"), quoted(name)), (Node("machines"), roles)]))
    }
}
