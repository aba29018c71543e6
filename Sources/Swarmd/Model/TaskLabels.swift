/// The labels that Swarm mode puts on a task's container.
package enum TaskLabels {
    static let isTask = "com.docker.swarm.task"
    package static let taskID = "com.docker.swarm.task.id"
    static let taskName = "com.docker.swarm.task.name"
    package static let nodeID = "com.docker.swarm.node.id"
    static let serviceID = "com.docker.swarm.service.id"
    package static let serviceName = "com.docker.swarm.service.name"

    package static func labels(of task: TaskRecord, nodeID: String) -> [String: String] {
        [
            isTask: "", taskID: task.id, taskName: task.name, Self.nodeID: nodeID, serviceID: task.serviceID,
            serviceName: task.serviceName,
        ]
    }

    /// Returns true if a container has the name of the task in its labels.
    ///
    /// The labels alone prove nothing: `docker commit` puts them into an image, and from there into the user's own containers.
    /// After `docker rename`, only the node's worker knows a task's container.
    ///
    /// - Parameter label: returns the value of one of the container's labels.
    package static func areOwn(names: [String], label: (String) -> String?) -> Bool {
        guard let task = label(taskName) else { return false }
        return names.contains { $0.trimmingPrefix("/") == task }
    }
}
