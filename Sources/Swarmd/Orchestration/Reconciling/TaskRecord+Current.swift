import SwarmModel

extension TaskRecord {
    /// Returns true if the task matches the service's current spec, so that no update would replace it.
    public func isCurrent(of service: Service, on node: Node?) -> Bool {
        let nodes = node.map { [$0.id: $0] } ?? [:]
        return Plan(service, tasks: [], nodes: nodes, now: updatedAt, makeID: { "" }).isUpToDate(self)
    }
}
