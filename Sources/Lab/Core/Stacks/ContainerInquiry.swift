import Basics
import DockerAPI
import MachineHost
import Processes

/// Asks the nodes of a lab about the containers of tasks, for facts that managers do not have.
package struct ContainerInquiry: Sendable {
    let lab: Workspace
    let nodes: [SwarmNode]
    let machines: [FleetMachine]

    package init(lab: Workspace, nodes: [SwarmNode], machines: [FleetMachine]) {
        self.lab = lab
        self.nodes = nodes
        self.machines = machines
    }

    /// Returns the machine of a task's node; nil if the task has no node, or one outside of the lab.
    func machine(of task: SwarmTask) -> FleetMachine? {
        guard let node = nodes.first(where: { $0.id == task.nodeID }), node.isReady else { return nil }
        let atAddress = node.status.address.flatMap { address in
            machines.first { $0.address == address || $0.furtherAddresses.contains(address) }
        }
        return atAddress ?? machines.first { $0.name == node.hostname }
    }

    /// Returns the answers by task ID. Tasks whose machine does not answer in time are missing.
    ///
    /// - Parameter script: gets the IDs of a machine's containers, and prints lines with an ID and one word about it.
    func answers(of script: ShellScript, about tasks: [SwarmTask], within timeout: Duration) async -> [String: String] {
        let byMachine = Dictionary(grouping: tasks, by: { machine(of: $0)?.name })
        let answers = await mapConcurrently(machines.filter { $0.state == .running }) { machine in
            await ask(machine.name, script, about: byMachine[machine.name] ?? [], within: timeout)
        }
        return answers.reduce(into: [:]) { $0.merge($1) { $1 } }
    }

    private func ask(
        _ machine: String, _ script: ShellScript, about tasks: [SwarmTask], within timeout: Duration
    ) async -> [String: String] {
        let byContainer = Dictionary(grouping: tasks, by: \.status.container?.id)
        let containers = byContainer.keys.compactMap(\.self).sorted()
        guard !containers.isEmpty else { return [:] }
        let command = script.text(with: containers)
        let result = try? await lab.fleet.shells.run(command, on: machine, input: nil, timeout: timeout) { _, _ in }
        var answers: [String: String] = [:]
        for line in result?.text.nonEmptyLines ?? [] {
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 2, let task = byContainer[words[0]]?.first else { continue }
            answers[task.id] = words[1]
        }
        return answers
    }
}
