import DockerAPI

extension Constraint {
    /// The name of the node's label, if the constraint is about one.
    var label: String? {
        guard case .label(let name) = subject else { return nil }
        return name
    }

    /// Returns false if a node does not satisfy the constraint. The swarm decides on those about platforms and engines.
    func admits(_ node: Layout.Node) -> Bool {
        switch subject {
        case .role: holds(forValue: node.role)
        case .hostname: holds(forValue: node.name)
        case .label(let name): holds(forValue: node.labels[name] ?? "")
        default: true
        }
    }
}
