import DockerAPI
import LabCore
import LabFile

/// The events of a trial. Times are seconds on its clock, and as exact as the samples are frequent.
struct Timeline: Sendable {
    struct Event: Sendable, Equatable {
        var time: Double
        let text: String
        /// True for something that the trial has done, false for a reaction of the swarm.
        var isAction = false
        /// The service that it is about.
        var service: String?
    }

    /// The life of a task.
    struct Span: Sendable, Equatable {
        let service: String
        let replica: String
        var node: String?
        var created: Double
        var started: Double?
        var ended: Double?
        let isBroken: Bool
        /// True if the task has ended by SIGKILL.
        var wasKilled = false
        /// The reason for which it has failed.
        var error: String?

        var wasUnhealthy: Bool { error?.contains("unhealthy") == true }
    }

    private(set) var events: [Event] = []
    /// By the IDs of tasks.
    private var lives: [String: Span] = [:]
    /// The last known state of each node and each update.
    private var states: [String: String] = [:]
    private let secrets: Secrets

    /// Bounds the report of a service in a crash loop.
    private static let maxEntries = 300

    init(secrets: Secrets = Secrets()) { self.secrets = secrets }

    var spans: [Span] { lives.values.sorted { ($0.service, $0.replica, $0.created) < ($1.service, $1.replica, $1.created) } }

    mutating func note(action: String, at time: Double) { events.append(Event(time: time, text: action, isAction: true)) }

    /// Ends the tasks of a machine that is off, before the swarm knows it.
    mutating func endTasks(on node: String, at time: Double) {
        for (id, span) in lives where span.node == node && span.ended == nil { lives[id]?.ended = time }
    }

    /// - Parameter names: the names in the Compose file, by those in the swarm.
    mutating func observe(_ sample: SwarmState, names: [String: String], at time: Double) {
        let isFirst = states.isEmpty
        func report(_ text: String, about service: String? = nil) {
            if !isFirst, events.count < Self.maxEntries { events.append(Event(time: time, text: text, service: service)) }
        }
        for node in sample.nodes {
            let state = node.isLeader ? "the leader" : node.status.state
            if states.updateValue(state, forKey: node.id) != state { report("\(node.hostname) is \(state)") }
        }
        for service in sample.services {
            guard let name = service.spec.name.flatMap({ names[$0] }) else { continue }
            if let state = service.updateStatus?.state, states.updateValue(state, forKey: service.id) != state {
                report("update of \(name): \(state.replacing("_", with: " "))", about: name)
            }
            for task in sample.tasks where task.serviceID == service.id {
                guard
                    lives[task.id] != nil
                        || lives.count < Self.maxEntries && (task.isWanted || !isFirst && states[task.id] == nil)
                else {
                    states[task.id] = "over"
                    continue
                }
                let replica = sample.replica(of: task)
                var span = lives[task.id] ?? Span(service: name, replica: replica, created: time, isBroken: task.isBroken)
                span.node = sample.node(of: task)
                let subject = "\(name).\(replica)" + (span.node.map { " on \($0)" } ?? "")
                if task.status.state == "running" {
                    if span.started == nil { report("\(subject) runs", about: name) }
                    span.started = span.started ?? time
                } else if task.hasEnded || !task.isWanted, span.ended == nil {
                    span.ended = time
                    let reason = task.status.error.map { ": \(secrets.masking($0).prefix(200))" }
                    report("\(subject) has ended" + (reason ?? ""), about: name)
                }
                span.error = task.status.error
                span.wasKilled = task.status.container?.exitCode == 137
                lives[task.id] = span
            }
        }
    }

    mutating func remove(services: [String]) {
        events.removeAll { $0.service.map(services.contains) == true }
        lives = lives.filter { !services.contains($0.value.service) }
    }

    /// Returns true if a service has had no running task at some time.
    func hasGap(in service: String) -> Bool {
        let own = spans.filter { $0.service == service && $0.started != nil }
        return own.compactMap(\.ended).contains { end in
            !own.contains { $0.started ?? .infinity < end && $0.ended ?? .infinity > end }
        }
    }

    /// Lets the clock begin at `origin`, and forgets what was over by then.
    mutating func rebase(to origin: Double) {
        events = events.filter { $0.time >= origin }
        for index in events.indices { events[index].time -= origin }
        lives = lives.filter { $0.value.ended ?? .infinity >= origin }.mapValues { span in
            var span = span
            (span.created, span.started, span.ended) = (
                span.created - origin, span.started.map { $0 - origin }, span.ended.map { $0 - origin }
            )
            return span
        }
    }
}
