import DockerAPI
import LabFile

/// Tells a learner why a task is on its node, or on none.
public struct PlacementReport: Sendable, Equatable, Encodable {
    public struct Row: Sendable, Equatable, Encodable {
        public let node: String
        /// A short phrase, such as `chosen`.
        public let verdict: String
        public let reason: String
        public let isChosen: Bool
    }

    public let taskID: String
    /// As `docker service ps` has it, such as `web.1`.
    public let task: String
    /// False for a task that the swarm has given up a moment ago.
    public let isWanted: Bool
    public let summary: String
    /// The best nodes come first. Empty if the leader has no record.
    public let rows: [Row]

    /// Asks the leader about the tasks of a service that a page shows.
    ///
    /// - Parameter service: its name or ID.
    /// - Throws: ``LabError`` if the lab has no such service, or nothing records the reasons.
    public static func all(ofService service: String, in lab: Workspace, language: String) async throws -> [PlacementReport] {
        guard lab.topology.allowsHelp else { throw LabError(PlacementWording.notInExam[language]) }
        guard lab.topology.orchestrator == .swarmd else { throw LabError(PlacementWording.notWithDocker[language]) }
        let machines = try await SwarmState.captureNodes(lab).machines
        guard let leader = machines.first(where: { $0.node?.isLeader == true }) else {
            throw LabError(PlacementWording.noLeader[language])
        }
        let swarm = try await lab.fleet.engines.swarm(of: leader.name)
        let (_, services, tasks) = try await swarm.nodesServicesAndTasks()
        guard let found = services.first(where: { $0.spec.name == service || $0.id == service }) else {
            throw LabError(PlacementWording.noService(service, among: services.compactMap(\.spec.name))[language])
        }
        let placements = try await swarm.placements(ofService: found.id)
        let placementsByTask = Dictionary(placements.map { ($0.taskID, $0) }) { $1 }
        let hostnames = Dictionary(machines.compactMap(\.node).map { ($0.id, $0.hostname) }) { $1 }
        let current = SwarmState.current(tasks.filter { $0.serviceID == found.id })
        let named = current.map { task in
            let slot = task.slot.flatMap { $0 > 0 ? "\($0)" : nil } ?? hostnames[task.nodeID ?? ""] ?? task.id
            return (task: task, name: "\(found.spec.name ?? found.id).\(slot)")
        }
        return named.sorted { ($0.task.slot ?? 0, $0.name, $0.task.id) < ($1.task.slot ?? 0, $1.name, $1.task.id) }.map {
            PlacementReport(of: $0.task, named: $0.name, placementsByTask[$0.task.id], language: language)
        }
    }

    private init(of task: SwarmTask, named name: String, _ placement: TaskPlacement?, language: String) {
        taskID = task.id
        self.task = name
        isWanted = !["shutdown", "remove"].contains(task.desiredState)
        summary = PlacementWording.summary(of: placement)[language]
        let candidates = (placement?.candidates ?? []).sorted {
            ($0.verdict.order, $0.hostname) < ($1.verdict.order, $1.hostname)
        }
        rows = candidates.map { candidate in
            Row(
                node: candidate.hostname, verdict: PlacementWording.word(for: candidate.verdict)[language],
                reason: PlacementWording.reasons(for: candidate).map { $0[language] }.joined(separator: "; "),
                isChosen: candidate.verdict == .chosen)
        }
    }
}

extension TaskPlacement.Verdict {
    fileprivate var order: Int {
        switch self {
        case .chosen: 0
        case .tied: 1
        case .outranked: 2
        case .rejected: 3
        }
    }
}
