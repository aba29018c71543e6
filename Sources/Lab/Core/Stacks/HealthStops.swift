import Basics
import DockerAPI
import LabFile
import MachineHost
import Processes

/// Finds the tasks that the swarm has stopped for a failed health check, but reports as complete.
///
/// Docker names that cause only after an exit status other than 0. A server that ends properly at SIGTERM, such as nginx, therefore looks
/// like a job that has finished, and only its node knows better.
struct HealthStops: Sendable {
    private let lab: Workspace
    /// By the ID of each complete task whose node has answered, true if it was unhealthy.
    private var wasUnhealthy: [String: Bool] = [:]

    init(_ lab: Workspace) { self.lab = lab }

    /// Returns the sample with such tasks as failed ones.
    mutating func marking(_ sample: SwarmSample, machines: [FleetMachine]) async -> SwarmSample {
        let unknown = sample.tasks.filter { $0.status.state == "complete" && wasUnhealthy[$0.id] == nil }
        let answers = await mapConcurrently(sample.nodes.filter(\.isReady)) { [self] node -> [String: Bool] in
            let machine = machines.first { $0.address == node.status.address }
            guard let machine, machine.state == .running else { return [:] }
            return await examine(unknown.filter { $0.nodeID == node.id }, on: machine.name)
        }
        for answer in answers {
            wasUnhealthy.merge(answer) { $1 }
        }
        var tasks = sample.tasks
        for index in tasks.indices where wasUnhealthy[tasks[index].id] == true {
            tasks[index].status.state = "failed"
            tasks[index].status.error = "unhealthy container"
        }
        return SwarmSample(nodes: sample.nodes, services: sample.services, tasks: tasks)
    }

    /// Returns nothing if the machine does not answer, so that the next sample asks again.
    private func examine(_ tasks: [SwarmTask], on machine: String) async -> [String: Bool] {
        let containers = tasks.compactMap(\.status.container?.id)
        guard !containers.isEmpty else { return [:] }
        let script = ShellScript(PackageResources.unhealthy_containers_sh).text(with: containers)
        let result = try? await lab.fleet.run(script, on: machine, input: nil, timeout: .seconds(15), output: { _, _ in })
        guard let unhealthy = result?.text.nonEmptyLines else { return [:] }
        return tasks.reduce(into: [:]) { answers, task in
            answers[task.id] = unhealthy.contains { $0 == task.status.container?.id }
        }
    }
}
