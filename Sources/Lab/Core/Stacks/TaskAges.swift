import Basics
import DockerAPI
import Foundation
import LabFile
import MachineHost
import Processes

/// Asks nodes for how long the containers of tasks have run.
///
/// A manager's timestamps cannot tell: it learns late that a container has ended, and rewinds and faults move the clocks.
struct TaskAges: Sendable {
    let lab: Workspace

    /// Younger tasks are not worth a login.
    private static let leastAge: TimeInterval = 10

    /// Returns the ages by task ID. Tasks that are young, or whose node does not answer soon, are missing.
    func callAsFunction(_ tasks: [SwarmTask], nodes: [SwarmNode], machines: [FleetMachine]) async -> [String: Duration] {
        let limit = Int64((Date().timeIntervalSince1970 - Self.leastAge) * 1e9)
        let old = tasks.filter { $0.status.state == "running" && $0.status.timestamp?.nanoseconds ?? .max < limit }
        let answers = await mapConcurrently(nodes) { node -> [String: Duration] in
            guard let machine = machines.first(where: { $0.address == node.status.address }) else { return [:] }
            return await ages(of: old.filter { $0.nodeID == node.id }, on: machine.name)
        }
        return answers.reduce(into: [:]) { $0.merge($1) { $1 } }
    }

    private func ages(of tasks: [SwarmTask], on machine: String) async -> [String: Duration] {
        let containers = tasks.compactMap(\.status.container?.id)
        guard !containers.isEmpty else { return [:] }
        let script = ShellScript(PackageResources.container_ages_sh).text(with: containers)
        let result = try? await lab.fleet.run(script, on: machine, input: nil, timeout: .seconds(4), output: { _, _ in })
        var ages: [String: Duration] = [:]
        for words in result?.text.nonEmptyLines.map({ $0.split(separator: " ") }) ?? [] where words.count == 2 {
            guard let task = tasks.first(where: { $0.status.container?.id == String(words[0]) }), let seconds = UInt32(words[1])
            else { continue }
            ages[task.id] = .seconds(seconds)
        }
        return ages
    }
}
