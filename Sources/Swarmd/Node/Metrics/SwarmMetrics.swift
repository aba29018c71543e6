import DockerAPI
import Logging
import SwarmGateway
import SwarmModel
import SwarmSecurity

/// The gauges with which Docker's Swarm mode describes a swarm to Prometheus.
struct SwarmMetrics {
    private struct Gauge {
        let help: String
        /// Values by their labels, such as `{state="ready"}`.
        let samples: [String: Int]
    }

    private var gauges: [String: Gauge] = [:]

    private static let nodeStates = ["disconnected", "down", "ready", "unknown"]
    private static let taskStates = [
        "accepted", "assigned", "complete", "failed", "new", "orphaned", "pending", "preparing", "ready", "rejected", "remove",
        "running", "shutdown", "starting",
    ]

    init(nodeID: String, swarmID: String, isManager: Bool) {
        gauges["swarm_node_info"] = Gauge(
            help: "Information related to the swarm", samples: [#"{node_id="\#(nodeID)",swarm_id="\#(swarmID)"}"#: 1])
        set("swarm_node_manager", "Whether this node is a manager or not", isManager ? 1 : 0)
    }

    /// Adds what only a manager knows.
    mutating func add(isLeader: Bool, nodes: [SwarmNode], tasks: [SwarmTask], counts: [String: Int]) {
        set("swarm_manager_leader", "Indicates if this manager node is a leader", isLeader ? 1 : 0)
        set("swarm_manager_nodes", "The number of nodes", nodes.map(\.status.state), among: Self.nodeStates)
        set("swarm_manager_tasks_total", "The number of tasks in the cluster", tasks.map(\.status.state), among: Self.taskStates)
        for (kind, count) in counts { set("swarm_manager_\(kind)_total", "The number of \(kind) in the cluster", count) }
    }

    /// Returns a text in Prometheus's exposition format with these gauges in place of those of the same names.
    func replacing(in text: String) -> String {
        let others = text.split(separator: "\n").filter { line in
            let name =
                line.hasPrefix("# ") ? line.split(separator: " ").dropFirst(2).first : line.prefix { $0 != " " && $0 != "{" }
            return gauges[String(name ?? "")] == nil
        }
        let own = gauges.sorted { $0.key < $1.key }.flatMap { name, gauge in
            ["# HELP \(name) \(gauge.help)", "# TYPE \(name) gauge"]
                + gauge.samples.map { "\(name)\($0.key) \($0.value)" }.sorted()
        }
        return (others.map(String.init) + own).joined(separator: "\n") + "\n"
    }

    private mutating func set(_ name: String, _ help: String, _ value: Int) {
        gauges[name] = Gauge(help: help, samples: ["": value])
    }

    private mutating func set(_ name: String, _ help: String, _ states: [String], among all: [String]) {
        let samples = all.map { state in (#"{state="\#(state)"}"#, states.count { $0 == state }) }
        gauges[name] = Gauge(help: help, samples: Dictionary(uniqueKeysWithValues: samples))
    }
}

extension ClusterNode {
    /// Returns nil outside of a swarm.
    func metrics() async -> SwarmMetrics? {
        guard let record = state.record else { return nil }
        var metrics = SwarmMetrics(
            nodeID: record.nodeID, swarmID: record.credentials.identity.clusterID, isManager: record.role == .manager)
        guard record.role == .manager, await information().cluster != nil else { return metrics }
        do {
            let control = try await control()
            let nodes = try await control.nodes()
            metrics.add(
                isLeader: nodes.contains { $0.id == record.nodeID && $0.managerStatus?.leader == true }, nodes: nodes,
                tasks: try await control.tasks(Filters()),
                counts: [
                    "services": try await control.services(counting: false).count,
                    // Docker counts `host` and `bridge`, too.
                    "networks": try await networks(verbose: false).count + 2,
                    "secrets": try await control.data(.secret).count, "configs": try await control.data(.config).count,
                ])
        } catch {
            environment.logger.debug("the metrics lack the swarm's objects", metadata: ["error": "\(error)"])
        }
        return metrics
    }
}
