import DockerAPI
import Foundation
import LabCore
import LabFile
import MachineCore
import Processes

/// Does one trial on a new deployment: sends requests, causes the event, and watches until the stack is back or the swarm has given up.
actor TrialRunner {
    /// The swarm is still at work when the time is over. Other machines would be no faster.
    struct StillBusy: Error, CustomStringConvertible {
        let after: Duration

        var description: String { "the swarm is still busy after \(after.brief): give it a longer --timeout" }
    }

    /// The state in which a wait for the swarm has ended.
    private struct Outcome {
        /// The reasons why services are not back, by their names in the Compose file.
        var missing: [String: String] = [:]
        /// True if requests still failed.
        var isSilent = false
        /// The time from which all was well.
        var since = 0.0
    }

    private let trial: Trial
    private let lab: Workspace
    private let survey: Survey
    private let traffic: Traffic
    /// The time limit of each wait for the swarm.
    private let timeout: Duration
    private var sample: SwarmSample
    /// The managers that can answer, the last one that did first.
    private var managers: [String]
    /// The numbers of running tasks before the trial, by the names of services in the swarm.
    private let counts: [String: Int]
    /// The node that takes no new tasks, and the name in the swarm of the service that has to leave it.
    private var paused: (node: String, service: String)?
    private var timeline = Timeline()
    private var damages: [Damage] = []
    private var remarks: [String] = []

    init(_ trial: Trial, on lab: Workspace, survey: Survey, timeout: Duration) async throws {
        (self.trial, self.lab, self.survey, self.timeout) = (trial, lab, survey, timeout)
        let nodes = try await lab.entrances()
        let sample = try await SwarmSample(from: lab.fleet.swarm(of: nodes[0].name))
        self.sample = sample
        managers = lab.topology.managers.map(\.name)
        counts = Dictionary(uniqueKeysWithValues: survey.services.map { ($0.fullName, sample.running($0.fullName).count) })
        let ports = ProbeSearch.ports(of: sample.services)
        let probes = survey.probes.map { probe in
            var probe = probe
            if probe.port.isDynamic {
                probe.port =
                    ports.first { $0.isDynamic && $0.owner == probe.port.owner && $0.target == probe.port.target } ?? probe.port
            }
            return probe
        }
        traffic = Traffic(probes, nodes: nodes, timeout: survey.requestTimeout)
    }

    /// - Throws: an error if the trial could not be done. Harm to the stack is part of the result.
    func run() async throws -> TrialResult {
        let focus = trial.service.flatMap { survey.isProbed($0) ? $0 : nil }
        return try await traffic.during(focus: focus) { @Sendable in try await self.measure() }
    }

    private func measure() async throws -> TrialResult {
        let failure = try await prepare()
        if failure != nil { remarks.append("the update before it has failed") }
        try await pauseHome()
        let markers = try await VolumeMarkers(in: lab, sample: sample, survey: survey)
        let (origin, earlier) = (traffic.now, traffic.requests.count)
        timeline.note(action: trial.title, at: origin)
        let (first, last) = if let failure { (failure, failure) } else { try await act() }

        var result = TrialResult(trial: trial, remarks: remarks + markers.remarks, duration: .seconds(traffic.now - origin))
        result.requests = traffic.requests.dropFirst(earlier).map {
            Request(probe: $0.probe, client: $0.client, node: $0.node, sent: $0.sent - origin, failure: $0.failure)
        }
        (result.tally, result.pausedNode) = (Tally(result.requests), paused?.node)
        result.outage = last.isSilent ? .never : first.isSilent ? .withNode : .after(result.tally.outage)
        let lastFailure = result.requests.filter { $0.failure != nil }.map(\.sent).max() ?? 0
        result.back =
            !last.missing.isEmpty
            ? .never : !first.missing.isEmpty ? .withNode : .after(.seconds(max(first.since - origin, lastFailure)))
        for name in first.missing.keys.sorted() where last.missing[name] == nil {
            damages.append(Damage(kind: .waiting, service: name, text: "\(name) waits for \(trial.subject)"))
        }
        damages += last.missing.sorted { $0.key < $1.key }.map {
            Damage(kind: .down, service: $0.key, text: "\($0.key) \($0.value)")
        }
        result.damages = damages + (try await markers.losses(in: sample))
        timeline.rebase(to: origin)
        result.timeline = timeline
        return result
    }

    /// Waits until all probes get good answers. A rollback also needs an update before it.
    ///
    /// - Returns: the state after that update if it has failed, so that there is nothing to roll back.
    private func prepare() async throws -> Outcome? {
        if trial.kind == .rollback, let service {
            let doomed = sample.running(service.fullName).map(\.id)
            try await onManager(service.updateCommand)
            let outcome = try await settle(.init(tasks: counts, doomed: Set(doomed)))
            guard outcome.missing.isEmpty else { return outcome }
        }
        let deadline = traffic.now + (survey.startTime * 3 + .seconds(30)).seconds
        while let probe = traffic.probes.indices.first(where: { traffic.now - (traffic.steadySince($0) ?? .infinity) < 1 }) {
            guard traffic.now < deadline else {
                throw LabError("\(traffic.probes[probe].url) does not answer steadily before the trial")
            }
            try await Task.sleep(for: .milliseconds(100))
        }
        guard try await refresh() else { throw LabError("no manager answers before the trial") }
        return nil
    }

    /// Keeps new tasks away from the node of a single task with data, if another node can take it. Chance would decide otherwise.
    private func pauseHome() async throws {
        for service in trial.kind == .blackout ? survey.services : survey.services.filter({ $0.name == trial.service }) {
            guard !service.isGlobal, counts[service.fullName] == 1, survey.data[service.name]?.isEmpty == false,
                let home = sample.running(service.fullName).first.flatMap(sample.node)
            else { continue }
            let others = sample.nodes.filter { $0.hostname != home }.map {
                Layout.Node(name: $0.hostname, isManager: $0.role == .manager, labels: $0.spec.labels ?? [:])
            }
            // Advice may have added one.
            let constraints = (sample.service(service.fullName)?.spec.taskTemplate.placement?.constraints ?? []).compactMap(
                Constraint.init)
            guard others.contains(where: { node in constraints.allSatisfy { $0.admits(node) } }) else { continue }
            paused = (home, service.fullName)
            return try await onManager("docker node update --availability pause \(ShellWord.quote(home))")
        }
    }

    /// Activates the paused node as soon as the task with data has another one, because other tasks may need it.
    private func resumeHome(replacing doomed: Set<String>) async throws {
        guard let paused else { return }
        let (deadline, id) = (traffic.now + 20 * calm, sample.service(paused.service)?.id)
        while traffic.now < deadline {
            let hasAnswered = try await refresh()
            if hasAnswered,
                sample.tasks.contains(where: {
                    $0.serviceID == id && $0.isWanted && !doomed.contains($0.id) && sample.node(of: $0) != nil
                })
            {
                break
            }
            try await Task.sleep(for: .milliseconds(500))
        }
        try await onManager("docker node update --availability active \(ShellWord.quote(paused.node))")
    }

    // MARK: Events

    private var service: ServiceOutline? { survey.services.first { $0.name == trial.service } }

    /// - Returns: the state while a node is away, and the final state.
    private func act() async throws -> (first: Outcome, last: Outcome) {
        guard trial.node == nil else { return try await takeAway(trial.subject) }
        let outcome = if let service { try await disturb(service) } else { try await restartAll() }
        return (outcome, outcome)
    }

    private func disturb(_ service: ServiceOutline) async throws -> Outcome {
        let all = Recovery.Goal(tasks: counts, doomed: Set(sample.running(service.fullName).map(\.id)))
        switch trial.kind {
        case .kill: return try await kill(service)
        case .release:
            try await onManager(service.breakCommand(isProbed: survey.isProbed(service.name)))
            let outcome = try await settle(.init(tasks: counts, released: service.fullName))
            let state = sample.service(service.fullName)?.updateStatus?.state
            if outcome.missing[service.name] == nil, state != "rollback_completed" {
                let text = "the update of \(service.name) \(state == "paused" ? "stays paused" : "does not end")"
                damages.append(Damage(kind: .paused, service: service.name, text: text))
            }
            return outcome
        default:
            try await onManager(trial.kind == .rollback ? service.rollbackCommand : service.updateCommand)
            return try await settle(all)
        }
    }

    /// Kills a task. A replica with a limited number of restarts is killed once more than that, as happens in a long life.
    private func kill(_ service: ServiceOutline) async throws -> Outcome {
        var outcome = Outcome()
        if service.kills > 1 { remarks.append("killed \(service.kills) times, to use up max_attempts") }
        for round in 0..<service.kills where outcome.missing.isEmpty {
            guard let task = sample.running(service.fullName).first, let node = sample.node(of: task),
                let container = task.status.container?.id
            else { throw LabError("\(service.name) has no running task") }
            if round > 0 { timeline.note(action: "killed again", at: traffic.now) }
            _ = try await lab.output(of: "docker kill -- \(ShellWord.quote(container))", on: node)
            outcome = try await settle(.init(tasks: counts, doomed: [task.id]))
        }
        return outcome
    }

    private func restartAll() async throws -> Outcome {
        let machines = lab.topology.machines.map(\.name)
        let doomed = tasks(on: machines)
        try await apply(.kill, to: machines)
        timeline.note(action: "power on", at: traffic.now)
        try await apply(.start, to: machines)
        try await resumeHome(replacing: doomed)
        return try await settle(.init(tasks: counts, doomed: doomed, needsAllNodes: true))
    }

    /// Takes a node away until the swarm has done what it can, as long as a real server's reboot lasts. The node returns after a reboot
    /// and after a cut, and otherwise only if the stack needs it.
    private func takeAway(_ node: String) async throws -> (first: Outcome, last: Outcome) {
        var goal = Recovery.Goal(tasks: counts, doomed: tasks(on: [node]), lostNode: trial.kind == .drain ? nil : node)
        for service in survey.services where service.isGlobal {
            goal.tasks[service.fullName]? -= sample.running(service.fullName).count { goal.doomed.contains($0.id) }
        }
        let everyManager = managers
        if trial.kind == .drain {
            try await onManager("docker node update --availability drain \(node)")
        } else {
            traffic.leave(node)
            managers.removeAll { $0 == node }
            try await apply(trial.kind == .cut ? .cut : trial.kind == .reboot ? .stop : .kill, to: [node])
        }
        let first = managers.count * 2 > everyManager.count ? try await settle(goal) : try await waitWithoutQuorum(goal)
        guard !first.missing.isEmpty || trial.kind == .cut || trial.kind == .reboot else { return (first, first) }

        timeline.note(action: "\(node) returns", at: traffic.now)
        managers = everyManager.filter { $0 != node } + everyManager.filter { $0 == node }
        if trial.kind == .drain {
            try await onManager("docker node update --availability active \(node)")
        } else {
            try await apply(trial.kind == .cut ? .heal : .start, to: [node])
            traffic.readmit(node)
        }
        // The tasks of a node that has kept its power may go on.
        let doomed = [.cut, .drain].contains(trial.kind) ? [] : goal.doomed
        return (first, try await settle(.init(tasks: counts, doomed: doomed, needsAllNodes: true)))
    }

    private func tasks(on machines: [String]) -> Set<String> {
        let running = survey.services.flatMap { sample.running($0.fullName) }
        return Set(running.filter { machines.contains(sample.node(of: $0) ?? "") }.map(\.id))
    }

    private func apply(_ verb: Fault.Verb, to machines: [String]) async throws {
        if verb == .kill { for machine in machines { timeline.endTasks(on: machine, at: traffic.now) } }
        try await forEachConcurrently(machines, limit: machines.count) { [lab] machine in
            try await Fault(verb, [machine], verb == .cut ? [.time: "1h"] : [:]).apply(to: lab)
        }
        if verb == .stop { for machine in machines { timeline.endTasks(on: machine, at: traffic.now) } }
    }

    private func onManager(_ command: String) async throws { _ = try await lab.output(of: command, on: managers[0]) }

    // MARK: Waiting

    /// The time for which all has to be well. Requests that get no answer fail within it.
    private var calm: Double { survey.requestTimeout.seconds + 1 }

    /// Takes a new sample, and returns false if no manager answers.
    private func refresh() async throws -> Bool {
        let (fleet, manager) = (lab.fleet, managers[0])
        guard
            let new = try? await withTimeout(survey.requestTimeout * 2, { try await SwarmSample(from: fleet.swarm(of: manager)) })
        else {
            try Task.checkCancellation()
            managers = managers.dropFirst() + [manager]
            return false
        }
        sample = new
        timeline.observe(
            new, names: Dictionary(uniqueKeysWithValues: survey.services.map { ($0.fullName, $0.name) }), at: traffic.now)
        return true
    }

    private func settle(_ goal: Recovery.Goal) async throws -> Outcome {
        var recovery = Recovery(goal, at: traffic.now)
        let deadline = traffic.now + timeout.seconds
        while true {
            try await Task.sleep(for: survey.isEmulated ? .seconds(2) : .milliseconds(700))
            guard try await refresh() else {
                guard traffic.now < deadline else { throw LabError("no manager has answered for \(timeout.brief)") }
                continue
            }
            recovery.observe(sample, at: traffic.now)
            if let complete = recovery.completeSince, unsteadyServices.isEmpty, traffic.now - complete >= calm {
                return Outcome(since: complete)
            }
            guard recovery.completeSince == nil || !unsteadyServices.isEmpty else { continue }
            if traffic.now > recovery.lastProgress + patience(for: recovery) { return outcome(of: recovery) }
            guard traffic.now < deadline else { throw StillBusy(after: timeout) }
        }
    }

    /// Describes a swarm that has given up. A service that lacks tasks explains why others do not answer.
    private func outcome(of recovery: Recovery) -> Outcome {
        let silent = unsteadyServices
        var outcome = Outcome(isSilent: !silent.isEmpty, since: recovery.lastProgress)
        for service in survey.services {
            let isMute = recovery.lacking.isEmpty && silent.contains(service.name)
            outcome.missing[service.name] =
                isMute ? "runs, but does not answer" : recovery.lacking[service.fullName].map { "has \($0)" }
        }
        return outcome
    }

    /// Returns the seconds for which nothing may happen before the swarm counts as having given up.
    private func patience(for recovery: Recovery) -> Double {
        if recovery.keepsRelease { return calm + 1 }
        // Servers need time to start, and Docker's nodes to learn of each other's tasks.
        if recovery.lacking.isEmpty { return (survey.startTime * 2).seconds + 10 * calm }
        let delays = survey.services.filter { recovery.isLooping && recovery.lacking[$0.fullName] != nil }.map(\.restartDelay)
        return 2 * calm + ((delays.max() ?? .zero) * 2).seconds
    }

    /// The services whose probes have had a failure lately.
    private var unsteadyServices: Set<String> {
        let unsteady = traffic.probes.indices.filter { traffic.now - (traffic.steadySince($0) ?? .infinity) < calm }
        return Set(unsteady.map { traffic.probes[$0].service })
    }

    /// Watches the probes for a while, because no manager can replace a task.
    private func waitWithoutQuorum(_ goal: Recovery.Goal) async throws -> Outcome {
        remarks.append("the swarm has no quorum without \(trial.subject)")
        try await Task.sleep(for: .seconds(3 * calm))
        let hit = survey.services.filter { !$0.isGlobal && sample.running($0.fullName).contains { goal.doomed.contains($0.id) } }
            .map(\.name)
        let missing = Dictionary(uniqueKeysWithValues: unsteadyServices.union(hit).map { ($0, "") })
        return Outcome(missing: missing, isSilent: !unsteadyServices.isEmpty, since: traffic.now - 3 * calm)
    }
}
