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

    package var topology: Topology {
        var topology = Topology(name: name, machines: machines)
        topology.isStrict = true
        return topology
    }

    /// Returns the same as a lab file. The lab's state has it, so that later commands can open a lab that was kept.
    package func source() throws -> String {
        func quoted(_ text: String) -> Node { Node(text, .implicit, .doubleQuoted) }
        func settings(of machine: TopologyMachine) -> Node {
            guard !machine.labels.isEmpty else { return Node(machine.role.rawValue) }
            let labels = machine.labels.sorted { $0.key < $1.key }.map { (quoted($0.key), quoted($0.value)) }
            return Node([(Node("role"), Node(machine.role.rawValue)), (Node("labels"), Node(labels))])
        }
        let roles = Node(machines.map { (quoted($0.name), settings(of: $0)) })
        return try Yams.serialize(node: Node([(Node("name"), quoted(name)), (Node("machines"), roles)]))
    }
}
