import DockerAPI
import LabFile

/// The content of a lab's diagram, independent of the output format.
struct GraphModel {
    struct Task {
        /// `web.1`, or `web` for a global service.
        var title: String
        /// Index into `services`.
        var service: Int
        var state: String
    }

    struct Box {
        var name: String
        var role: TopologyMachine.Role
        var address: String
        /// `Leader`, `Manager`, `Worker`, or empty.
        var badge: String
        /// Deviations from a healthy node, such as `Stopped` or `drain`; may be empty.
        var remark: String
        /// Nil if the lab is not up.
        var isUp: Bool?
        var labels: [String]
        var tasks: [Task]
    }

    struct Service {
        var name: String
        var detail: String
    }

    var title: String
    var subtitle: String
    var managers: [Box]
    var workers: [Box]
    var others: [Box]
    var services: [Service]
    var isLive: Bool

    init(_ observed: SwarmState) {
        title = observed.name
        isLive = observed.isLive
        let order = Dictionary(observed.services.enumerated().map { ($1.id, $0) }) { first, _ in first }
        let boxes = observed.machines.map { Self.box($0, observed, order) }
        managers = boxes.filter { $0.role == .manager }
        workers = boxes.filter { $0.role == .worker }
        others = boxes.filter { $0.role == .none }
        services = observed.services.map { service in
            let running = observed.tasks.count { $0.serviceID == service.id && $0.status.state == "running" }
            return Service(name: service.spec.name ?? "", detail: Self.detail(service, running: running))
        }
        let count = boxes.count
        let parts = [
            "\(count) machine\(count == 1 ? "" : "s")",
            managers.isEmpty ? nil : "\(managers.count) manager\(managers.count == 1 ? "" : "s")",
            workers.isEmpty ? nil : "\(workers.count) worker\(workers.count == 1 ? "" : "s")",
            observed.networks.isEmpty ? nil : "networks: \(observed.networks.joined(separator: ", "))",
            observed.isLive ? nil : "from the lab file",
        ]
        subtitle = parts.compactMap { $0 }.joined(separator: "  ·  ")
    }

    private static func detail(_ service: SwarmService, running: Int) -> String {
        let mode = service.spec.mode
        let tasks =
            if let replicated = mode?.replicated { "\(running)/\(replicated.replicas ?? 1)" } else if mode?.global != nil {
                "global \(running)"
            } else { "job" }
        let image = service.spec.taskTemplate.container?.image ?? ""
        let withoutDigest = String(image.prefix { $0 != "@" })
        let ports = (service.endpoint?.ports ?? []).map {
            "*:\($0.published ?? 0)→\($0.target ?? 0)/\($0.transport ?? "tcp")"
        }
        return ([tasks, withoutDigest] + ports).joined(separator: "  ·  ")
    }

    private static func box(_ machine: SwarmState.Machine, _ observed: SwarmState, _ order: [String: Int]) -> Box {
        let node = machine.node
        let role = node?.role ?? machine.role
        let badge = node?.isLeader ?? false ? "Leader" : role == .manager ? "Manager" : role == .worker ? "Worker" : ""
        var remarks: [String] = []
        var isUp: Bool?
        if observed.isLive {
            isUp = machine.machine?.state == .running && node?.isReady ?? true
            // A stopped machine implies that its node is down.
            if machine.machine?.state != .running {
                remarks.append(machine.machine?.stateName ?? "Not created")
            } else if let node, !node.isReady {
                remarks.append(node.status.state)
            }
            if node?.managerStatus?.reachability == "unreachable" { remarks.append("unreachable") }
            if let node, node.spec.availability != "active" { remarks.append(node.spec.availability) }
        }
        let tasks = observed.tasks.filter { node != nil && $0.nodeID == node?.id }.compactMap { task -> Task? in
            guard let index = task.serviceID.flatMap({ order[$0] }) else { return nil }
            let name = observed.services[index].spec.name ?? ""
            let slot = task.slot.flatMap { $0 > 0 ? ".\($0)" : nil } ?? ""
            return Task(title: name + slot, service: index, state: task.status.state)
        }
        return Box(
            name: machine.name, role: role, address: machine.machine?.address ?? "", badge: badge,
            remark: remarks.joined(separator: ", "), isUp: isUp,
            labels: node?.labelTexts ?? [],
            tasks: tasks.sorted { ($0.service, $0.title.count, $0.title) < ($1.service, $1.title.count, $1.title) })
    }
}
