import DockerAPI
import Orchestration
import SwarmModel

/// The filters of `GET /tasks`.
struct TaskFilter {
    private let filters: Filters
    /// Desired states; empty for all.
    private let states: Set<String>
    private let runtimes: Set<String>
    /// IDs of the services and nodes that the filters name; nil if there is no such filter.
    private var services: Set<String>?
    private var nodes: Set<String>?

    /// - Throws: status 400 for an unknown filter or an invalid value.
    init(_ filters: Filters) throws(APIError) {
        try filters.validate(["id", "label", "name", "service", "node", "desired-state", "_up-to-date", "runtime"])
        for state in filters["desired-state"].sorted() where !state.isEmpty && TaskState(rawValue: state.lowercased()) == nil {
            throw APIError(400, "Invalid desired-state filter: '\(state)'")
        }
        self.filters = filters
        states = Set(filters["desired-state"].filter { !$0.isEmpty }.map { $0.lowercased() })
        runtimes = filters["runtime"].isEmpty ? ["container", ""] : filters["runtime"]
    }

    /// Looks up the named services and nodes. Must be called before `includes`.
    ///
    /// - Throws: status 404 if one does not exist.
    mutating func resolve(in state: ClusterState) throws {
        if !filters["service"].isEmpty {
            services = Set(try filters["service"].map { try state.service($0).value.id })
        }
        if !filters["node"].isEmpty {
            nodes = Set(try filters["node"].map { try Control.find($0, in: state.nodes.inOrder).value.id })
        }
    }

    func includes(_ task: TaskRecord, of service: Service?, on node: Node?) -> Bool {
        services?.contains(task.serviceID) ?? true
            && nodes?.contains(task.nodeID ?? "") ?? true
            && filters.matchesPrefix("id", of: task.id)
            && filters.matchesPrefix("name", of: task.name)
            && filters.matchesLabels("label", task.serviceLabels ?? [:])
            && (states.isEmpty || states.contains(task.desiredState.rawValue))
            && runtimes.contains(task.spec.runtime ?? "container")
            && (filters["_up-to-date"].isEmpty
                || service.map { task.isCurrent(of: $0, on: node) } ?? false)
    }
}
