import DockerAPI
import SwarmModel

extension Control {
    /// Lists the tasks that match the filters of `GET /tasks`.
    public func tasks(_ filters: Filters) async throws -> [SwarmTask] {
        var filter = try TaskFilter(filters)
        let (state, all) = try await view.latest()
        try filter.resolve(in: state)
        let tasks = all.filter { _, task in
            filter.includes(
                task.value, of: state.services[task.value.serviceID]?.value,
                on: task.value.nodeID.flatMap { state.nodes[$0]?.value })
        }
        return state.apiObjects(of: tasks.inOrder)
    }

    /// - Parameter name: an ID, a name such as `web.1.<id>` or an ID prefix, tried in this order.
    public func task(_ name: String) async throws -> SwarmTask {
        let (state, all) = try await view.latest()
        // A task's name ends with its ID. A complete ID takes precedence over prefixes.
        let exact = all[name.split(separator: ".").last.map(String.init) ?? name]
        let candidates = exact.map { [$0] } ?? all.values.filter { $0.value.id.hasPrefix(name) }
        return state.apiObjects(of: [try Lookup.find("task", name, in: candidates)])[0]
    }
}

extension ClusterState {
    fileprivate func apiObjects(of tasks: [Versioned<TaskRecord>]) -> [SwarmTask] {
        let networks = networks.mapValues { $0.value.attached(version: $0.version) }
        return tasks.map { $0.value.apiObject(version: $0.version, in: networks) }
    }
}

extension TaskRecord {
    /// Returns the task as the API represents it.
    ///
    /// - Parameter networks: the API's network objects, by ID.
    func apiObject(version: UInt64, in networks: [String: SwarmNetwork] = [:]) -> SwarmTask {
        var spec = self.spec.apiObject
        // Swarm mode names only the other runtimes.
        if spec.runtime == "container" { spec.runtime = nil }
        if isAttachment { spec.attachment = TaskSpec.AttachmentSpec(containerID: status.container?.id) }
        return SwarmTask(
            id: id, version: ObjectVersion(index: version), createdAt: createdAt, updatedAt: updatedAt, name: name, labels: [:],
            spec: spec, serviceID: serviceID.isEmpty ? nil : serviceID, slot: slot, nodeID: nodeID,
            status: SwarmTask.Status(
                timestamp: status.timestamp, state: status.state.rawValue, message: status.message,
                error: status.error.isEmpty ? nil : status.error, container: status.container,
                ports: SwarmTask.PortStatus(ports: status.ports)),
            desiredState: desiredState.rawValue,
            networks: self.networks.isEmpty
                ? nil
                : self.networks.map { attachment in
                    NetworkAttachment(
                        network: networks[attachment.networkID] ?? SwarmNetwork(id: attachment.networkID),
                        addresses: attachment.addresses)
                }, generic: generic.isEmpty ? nil : generic,
            jobIteration: jobIteration.map(ObjectVersion.init(index:)))
    }
}
