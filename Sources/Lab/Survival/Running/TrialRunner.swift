import DockerAPI
import Foundation
import LabCore
import LabFile
import MachineHost
import Processes

/// Does one trial on a new deployment: sends requests, causes the event, and watches until the stack is back or the swarm has given up.
actor TrialRunner {
    /// The swarm is still at work when the time is over. Other machines would be no faster.
    struct StillBusy: Error, CustomStringConvertible {
        let after: Duration

        var description: String { "the swarm is still busy after \(after.brief): give it a longer --timeout" }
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
        self.trial = trial
        self.lab = lab
        self.survey = survey
        self.timeout = timeout
        let nodes = try await lab.endpoints()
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
        try await pauseDataNode()
        let markers = try await VolumeMarkers(in: lab, sample: sample, survey: survey)
        let start = traffic.now
        let earlierRequests = traffic.requests.count
        timeline.note(action: trial.title, at: start)
        let (whileAway, final) = if let failure { (failure, failure) } else { try await causeEvent() }

        var result = TrialResult(trial: trial, remarks: remarks + markers.remarks, duration: .seconds(traffic.now - start))
        result.requests = traffic.requests.dropFirst(earlierRequests).map {
            Request(probe: $0.probe, client: $0.client, node: $0.node, sent: $0.sent - start, failure: $0.failure)
        }
        let verdict = TrialVerdict(of: trial, start: start, requests: result.requests, whileAway: whileAway, final: final)
        result.tally = Tally(result.requests)
        result.pausedNode = paused?.node
        result.outage = verdict.outage
        result.back = verdict.back
        result.damages = damages + verdict.damages + (try await markers.losses(in: sample))
        timeline.rebase(to: start)
        result.timeline = timeline
        return result
    }

    /// Waits until all probes get good answers. A rollback also needs an update before it.
    ///
    /// - Returns: the state after that update if it has failed, so that there is nothing to roll back.
    private func prepare() async throws -> StackState? {
        if trial.kind == .rollback, let service {
            let outgoing = sample.running(service.fullName).map(\.id)
            try await onManager(service.updateCommand)
            let state = try await waitForRecovery(.init(tasks: counts, outgoing: Set(outgoing)))
            guard state.missing.isEmpty else { return state }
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
    private func pauseDataNode() async throws {
        for service in trial.kind == .blackout ? survey.services : survey.services.filter({ $0.name == trial.service }) {
            guard !service.isGlobal, counts[service.fullName] == 1, survey.data[service.name]?.isEmpty == false,
                let dataNode = sample.running(service.fullName).first.flatMap(sample.node)
            else { continue }
            let others = sample.nodes.filter { $0.hostname != dataNode }.map {
                Layout.Node(name: $0.hostname, isManager: $0.role == .manager, labels: $0.spec.labels ?? [:])
            }
            // Advice may have added one.
            let constraints = (sample.service(service.fullName)?.spec.taskTemplate.placement?.constraints ?? []).compactMap(
                Constraint.init)
            guard others.contains(where: { node in constraints.allSatisfy { $0.admits(node) } }) else { continue }
            paused = (dataNode, service.fullName)
            return try await onManager(Trial.command(setting: dataNode, to: .pause))
        }
    }

    /// Activates the paused node as soon as the task with data has another one, because other tasks may need it.
    private func activateDataNode(replacing outgoing: Set<String>) async throws {
        guard let paused else { return }
        let deadline = traffic.now + 20 * stablePeriod
        let id = sample.service(paused.service)?.id
        while traffic.now < deadline {
            let hasAnswered = try await refresh()
            if hasAnswered,
                sample.tasks.contains(where: {
                    $0.serviceID == id && $0.isWanted && !outgoing.contains($0.id) && sample.node(of: $0) != nil
                })
            {
                break
            }
            try await Task.sleep(for: .milliseconds(500))
        }
        try await onManager(Trial.command(setting: paused.node, to: .active))
    }

    // MARK: Events

    private var service: ServiceOutline? { survey.services.first { $0.name == trial.service } }

    /// - Returns: the state while a node is away, and the final state.
    private func causeEvent() async throws -> (whileAway: StackState, final: StackState) {
        guard trial.node == nil else { return try await disruptNode(trial.subject) }
        let state = if let service { try await disrupt(service) } else { try await restartAll() }
        return (state, state)
    }

    private func disrupt(_ service: ServiceOutline) async throws -> StackState {
        let all = Recovery.Goal(tasks: counts, outgoing: Set(sample.running(service.fullName).map(\.id)))
        switch trial.kind {
        case .kill: return try await kill(service)
        case .release:
            try await onManager(service.breakCommand(isProbed: survey.isProbed(service.name)))
            let state = try await waitForRecovery(.init(tasks: counts, released: service.fullName))
            let update = sample.service(service.fullName)?.updateStatus?.state
            if state.missing[service.name] == nil, update != "rollback_completed" {
                let text = "the update of \(service.name) \(update == "paused" ? "stays paused" : "does not end")"
                damages.append(Damage(kind: .paused, service: service.name, text: text))
            }
            return state
        default:
            try await onManager(trial.kind == .rollback ? service.rollbackCommand : service.updateCommand)
            return try await waitForRecovery(all)
        }
    }

    /// Kills a task. A replica with a limited number of restarts is killed once more than that, as happens in a long life.
    private func kill(_ service: ServiceOutline) async throws -> StackState {
        var state = StackState()
        if service.kills > 1 { remarks.append("killed \(service.kills) times, to use up max_attempts") }
        for round in 0..<service.kills where state.missing.isEmpty {
            guard let task = sample.running(service.fullName).first, let node = sample.node(of: task),
                let container = task.status.container?.id
            else { throw LabError("\(service.name) has no running task") }
            if round > 0 { timeline.note(action: "killed again", at: traffic.now) }
            _ = try await lab.output(of: "docker kill -- \(ShellWord.quote(container))", on: node)
            state = try await waitForRecovery(.init(tasks: counts, outgoing: [task.id]))
        }
        return state
    }

    private func restartAll() async throws -> StackState {
        let machines = lab.topology.machines.map(\.name)
        let outgoing = tasks(on: machines)
        try await apply(.kill, to: machines)
        timeline.note(action: "power on", at: traffic.now)
        try await apply(.start, to: machines)
        try await activateDataNode(replacing: outgoing)
        return try await waitForRecovery(.init(tasks: counts, outgoing: outgoing, needsAllNodes: true))
    }

    /// Takes a node away until the swarm has done what it can, as long as a real server's reboot lasts. The node returns after a reboot
    /// and after a cut, and otherwise only if the stack needs it.
    private func disruptNode(_ node: String) async throws -> (whileAway: StackState, final: StackState) {
        var goal = Recovery.Goal(tasks: counts, outgoing: tasks(on: [node]), lostNode: trial.kind == .drain ? nil : node)
        for service in survey.services where service.isGlobal {
            goal.tasks[service.fullName]? -= sample.running(service.fullName).count { goal.outgoing.contains($0.id) }
        }
        let allManagers = managers
        if trial.kind == .drain {
            try await onManager(Trial.command(setting: node, to: .drain))
        } else {
            traffic.leave(node)
            managers.removeAll { $0 == node }
            try await apply(trial.kind == .cut ? .cut : trial.kind == .reboot ? .stop : .kill, to: [node])
        }
        let whileAway = trial.keepsQuorum(of: allManagers) ? try await waitForRecovery(goal) : try await waitWithoutQuorum(goal)
        guard !whileAway.missing.isEmpty || trial.kind == .cut || trial.kind == .reboot else { return (whileAway, whileAway) }

        timeline.note(action: "\(node) returns", at: traffic.now)
        managers = allManagers.filter { $0 != node } + allManagers.filter { $0 == node }
        if trial.kind == .drain {
            try await onManager(Trial.command(setting: node, to: .active))
        } else {
            try await apply(trial.kind == .cut ? .heal : .start, to: [node])
            traffic.readmit(node)
        }
        // The tasks of a node that has kept its power may go on.
        let outgoing = [.cut, .drain].contains(trial.kind) ? [] : goal.outgoing
        return (whileAway, try await waitForRecovery(.init(tasks: counts, outgoing: outgoing, needsAllNodes: true)))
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

    private var stablePeriod: Double { survey.requestTimeout.seconds + 1 }

    /// Takes a new sample, and returns false if no manager answers.
    private func refresh() async throws -> Bool {
        let fleet = lab.fleet
        let manager = managers[0]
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

    private func waitForRecovery(_ goal: Recovery.Goal) async throws -> StackState {
        let criteria = RecoveryCriteria(services: survey.services, stablePeriod: stablePeriod, startTime: survey.startTime)
        var recovery = Recovery(goal, at: traffic.now)
        let deadline = traffic.now + timeout.seconds
        while true {
            try await Task.sleep(for: survey.isEmulated ? .seconds(2) : .milliseconds(700))
            guard try await refresh() else {
                guard traffic.now < deadline else { throw LabError("no manager has answered for \(timeout.brief)") }
                continue
            }
            recovery.observe(sample, at: traffic.now)
            switch criteria.progress(of: recovery, failing: failingServices, at: traffic.now) {
            case .ended(let state): return state
            case .stabilizing: continue
            case .recovering: guard traffic.now < deadline else { throw StillBusy(after: timeout) }
            }
        }
    }

    /// The services whose probes have had a failure lately.
    private var failingServices: Set<String> {
        let failing = traffic.probes.indices.filter { traffic.now - (traffic.steadySince($0) ?? .infinity) < stablePeriod }
        return Set(failing.map { traffic.probes[$0].service })
    }

    /// Watches the probes for a while, because no manager can replace a task.
    private func waitWithoutQuorum(_ goal: Recovery.Goal) async throws -> StackState {
        remarks.append("the swarm has no quorum without \(trial.subject)")
        try await Task.sleep(for: .seconds(3 * stablePeriod))
        let affected = survey.services.filter {
            !$0.isGlobal && sample.running($0.fullName).contains { goal.outgoing.contains($0.id) }
        }
        .map(\.name)
        let missing = Dictionary(uniqueKeysWithValues: failingServices.union(affected).map { ($0, "") })
        return StackState(missing: missing, requestsFail: !failingServices.isEmpty, since: traffic.now - 3 * stablePeriod)
    }
}
