import Basics
import DockerAPI
import Foundation
import LabFile
import MachineHost
import MachineModel

/// Changes the engines of a lab as an operator would: drains a node, upgrades it, waits for the swarm, and activates it again. Meanwhile
/// it asks the published ports, as a load balancer in front of the other nodes would.
struct RollingUpgrade: Sendable {
    struct Report {
        /// One for each machine.
        var lines: [String] = []
        var mismatches: [Mismatch] = []
    }

    let lab: Workspace
    let upgrade: EngineUpgrade
    /// Time limit of each wait for the swarm.
    let timeout: Duration

    /// - Throws: ``LabError`` if an engine does not start, or the swarm does not recover. The other machines keep their engines then.
    func run() async throws -> Report {
        let engine = upgrade.engine.resolved(in: lab.file.deletingLastPathComponent())
        try await lab.fleet.software.fetch(engine) { lab.events(.note($0)) }
        let machines = try await lab.machines()
        for name in upgrade.machines { _ = try machines.running(name) }
        var live = try await SwarmState.captureNodes(lab)
        let nodes = live.infos.compactMapValues { info in live.nodes.first { $0.id == info.nodeID } }
        if live.status == .ready { live.services = try await ask { try await $0.services() } }
        var (report, total) = (Report(), RequestCount())
        for name in Self.order(upgrade.machines, nodes) {
            let members = machines.filter { nodes[$0.name] != nil && $0.state == .running }
            let entrances = members.filter { $0.name != name || members.count == 1 }.compactMap(\.address)
            let (version, count) = try await RequestCount.asking(live.meshPorts.sorted(), at: entrances) {
                try await change(name, node: nodes[name], to: engine)
            }
            let line = "Docker \(nodes[name]?.description.engine?.version.map { "\($0) → " } ?? "")\(version)"
            let summary = count.sent == 0 ? line : "\(line), \(count)"
            lab.events(.machineDone(name, summary))
            report.lines.append("\(name): \(summary)")
            total.add(count)
        }
        if let limit = upgrade.maxFailures, total.failed > limit || total.sent == 0 {
            let actual = total.sent == 0 ? "no service publishes a port to ask" : total.description
            report.mismatches = [Mismatch(expected: "at most \(limit) failed requests", actual: actual)]
        }
        return report
    }

    /// Managers come first, because they must not be older than workers. The leader is the last of them, so there is one election.
    static func order(_ names: [String], _ nodes: [String: SwarmNode]) -> [String] {
        func rank(_ name: String) -> Int { nodes[name].map { $0.isLeader ? 1 : $0.role == .manager ? 0 : 2 } ?? 3 }
        return (0...3).flatMap { wanted in names.filter { rank($0) == wanted } }
    }

    /// Returns the new version.
    private func change(_ name: String, node: SwarmNode?, to engine: EngineSource) async throws -> String {
        let health = try await RecoveryTarget.capture(lab)
        guard let node else { return try await install(engine, on: name, health) }
        let before = Self.runningCounts(try await ask { try await $0.tasks() })
        let availability = node.spec.availability
        let version: String
        do {
            if upgrade.drains { try await drain(node, name) }
            version = try await install(engine, on: name, health)
        } catch {
            try? await uninterrupted { try await set(availability, of: node) }
            throw error
        }
        try await set(availability, of: node)
        lab.events(.machine(name, "waiting for the services"))
        try await wait(for: "the services do not have all their tasks again after the upgrade of \(name)") { tasks in
            let now = Self.runningCounts(tasks)
            return before.allSatisfy { now[$0.key, default: 0] >= $0.value }
        }
        return version
    }

    private func drain(_ node: SwarmNode, _ name: String) async throws {
        lab.events(.machine(name, "draining"))
        try await set("drain", of: node)
        try await wait(for: "the tasks of \(name) have not moved") { tasks in
            // Tasks that no other node can take stay pending.
            tasks.allSatisfy { task in
                task.nodeID == node.id
                    ? task.status.state != "running"
                    : !["ready", "running"].contains(task.desiredState) || ["running", "pending"].contains(task.status.state)
            }
        }
    }

    private func install(_ engine: EngineSource, on name: String, _ health: RecoveryTarget?) async throws -> String {
        lab.events(.machine(name, "installing Docker \(engine)"))
        let version = try await lab.fleet.software.changeEngine(of: name, to: engine)
        try await SwarmRecovery(lab.quiet, timeout: timeout).wait(for: health)
        return version
    }

    /// The numbers of running tasks of services, by their IDs. Jobs end by themselves, and do not count.
    private static func runningCounts(_ tasks: [SwarmTask]) -> [String: Int] {
        tasks.filter { $0.desiredState == "running" && $0.status.state == "running" }
            .reduce(into: [:]) { $0[$1.serviceID ?? "", default: 0] += 1 }
    }

    private func set(_ availability: String, of node: SwarmNode) async throws {
        guard upgrade.drains else { return }
        try await ask { try await $0.updateNode(node.id) { $0.availability = availability } }
    }

    private func wait(for failure: String, until holds: ([SwarmTask]) -> Bool) async throws {
        var polling = Polling(within: timeout, every: .milliseconds(500))
        while !holds(try await ask { try await $0.tasks() }) {
            guard try await polling.next() else {
                throw LabError("\(failure) within \(timeout.brief): see \(lab.command("status"))")
            }
        }
    }

    /// Sends a request to any manager, and repeats it during an election.
    private func ask<Answer: Sendable>(_ request: @escaping @Sendable (any SwarmClient) async throws -> Answer) async throws
        -> Answer
    {
        var polling = Polling(within: timeout, every: .milliseconds(500))
        while true {
            do {
                let swarm = try await lab.fleet.engines.swarm(of: lab.answeringManager(within: .seconds(30)))
                return try await withTimeout(.seconds(60)) { try await request(swarm) }
            } catch {
                guard try await polling.next() else { throw error }
            }
        }
    }
}
