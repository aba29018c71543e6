import DockerAPI
import Processes

/// Finds the tasks that the swarm has stopped for a failed health check, but reports as complete.
///
/// Docker names that cause only after an exit status other than 0. A server that ends properly at SIGTERM, such as nginx, therefore looks
/// like a job that has finished, and only its node knows better.
package struct HealthStops: Sendable {
    /// By the ID of each complete task whose node has answered, true if it was unhealthy.
    private var wasUnhealthy: [String: Bool] = [:]
    /// By the ID of each other complete task, the machine that owes the answer.
    private var silentMachines: [String: String] = [:]

    package init() {}

    /// Returns true if ``marking(_:asking:)`` has to ask a node.
    package func hasQuestions(about sample: SwarmState) -> Bool { !unknownTasks(in: sample).isEmpty }

    private func unknownTasks(in sample: SwarmState) -> [SwarmTask] {
        sample.tasks.filter { $0.status.state == "complete" && $0.status.container?.id != nil && wasUnhealthy[$0.id] == nil }
    }

    /// Returns the sample with such tasks as failed ones.
    package mutating func marking(_ sample: SwarmState, asking inquiry: ContainerInquiry) async -> SwarmState {
        let unknown = unknownTasks(in: sample)
        let script = ShellScript(PackageResources.container_health_sh)
        let answers = await inquiry.answers(of: script, about: unknown, within: .seconds(15))
        silentMachines = [:]
        for task in unknown {
            if let answer = answers[task.id] {
                wasUnhealthy[task.id] = answer == "unhealthy"
            } else {
                silentMachines[task.id] = inquiry.machine(of: task)?.name
            }
        }
        var tasks = sample.tasks
        for index in tasks.indices where wasUnhealthy[tasks[index].id] == true {
            tasks[index].status.state = "failed"
            tasks[index].status.error = "unhealthy container"
        }
        return SwarmState(nodes: sample.nodes, services: sample.services, tasks: tasks)
    }

    /// Returns a machine that has not answered for one of a service's finished tasks.
    func silentMachine(of service: StackStatus.Service) -> String? {
        service.finishedTasks.compactMap { silentMachines[$0] }.first
    }

    /// Returns a status in which no service is complete because of a task that its node has not vouched for.
    func doubting(_ status: StackStatus) -> StackStatus {
        var status = status
        for (index, service) in status.services.enumerated() where service.isComplete {
            guard let machine = silentMachine(of: service) else { continue }
            status.services[index].hasFinished = false
            status.services[index].reason =
                "its task has ended, but the engine of \(machine) does not say whether its health check had failed: "
                + "try docker ps on that machine"
        }
        return status
    }
}
