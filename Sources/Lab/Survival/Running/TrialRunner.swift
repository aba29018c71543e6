import Basics
import DockerAPI
import Foundation
import LabCompose
import LabCore
import LabFile
import MachineHost
import Processes

/// Does one round on a deployment: sends requests, causes the event, and watches until the stack is back or the swarm has given up.
actor TrialRunner {
    /// The swarm is still at work when the time is over. Other machines would be no faster.
    struct StillBusy: Error, CustomStringConvertible {
        let after: Duration

        var description: String { "the swarm is still busy after \(after.brief): give it a longer --timeout" }
    }

    private let round: Round
    private let options: SurvivalOptions
    private let deployment: Deployment
    private let lab: Workspace
    private let survey: Survey
    private let traffic: Traffic
    /// The positions in the survey of the probes that ``traffic`` sends.
    private let probeIndices: [Int]
    private let workload: Workload
    private let readiness: Readiness
    /// The time limit of each wait for the swarm.
    private let timeout: Duration
    private var sample: SwarmState
    /// The managers that can answer, the last one that did first.
    private var managers: [String]
    /// The numbers of running tasks before the trial, by the names of services in the swarm.
    private var counts: [String: Int]
    /// The nodes that are off, or cut off.
    private var awayNodes: Set<String> = [] { didSet { directWriters() } }
    /// The tasks of machines that were off. Managers list them as running until they learn otherwise.
    private var endedTasks: Set<String> = []
    /// The node that takes no new tasks, and the name in the swarm of the service that has to leave it.
    private var paused: (node: String, service: String)?
    private var healthStops = HealthStops()
    private var timeline: Timeline
    private var damages: [Damage] = []
    private var remarks: [String] = []

    init(_ round: Round, of deployment: Deployment, survey: Survey, options: SurvivalOptions) async throws {
        let lab = deployment.lab
        let trial = round.first
        self.round = round
        self.options = options
        self.deployment = deployment
        self.lab = lab
        self.survey = survey
        timeout = options.timeout
        let nodes = try await lab.endpoints()
        let sample = try await lab.sample()
        self.sample = sample
        managers = lab.topology.managers.map(\.name)
        counts = Dictionary(
            uniqueKeysWithValues: survey.services.map { ($0.fullName, deployment.status.lastingTasks(of: $0.fullName)) })
        let all = survey.probes(in: sample)
        let probes = trial.changesRelease ? try await survey.answering(all, in: sample, at: nodes.map(\.address)) : all
        probeIndices = all.indices.filter { probes.contains(all[$0]) }
        remarks = all.filter { !probes.contains($0) }.map {
            "the previous release does not respond at \($0.url(masking: survey.secrets))"
        }
        timeline = Timeline(secrets: survey.secrets)
        traffic = Traffic(probes, nodes: nodes, timeout: survey.requestTimeout)
        let databases = survey.stores.filter { sample.service($0.fullName) != nil }.map {
            DatabaseWriter($0, in: lab, survey: survey)
        }
        let user = try await UserWorkload(options, of: round, in: lab, survey: survey)
        workload = Workload(databases: databases, user: user)
        readiness = Readiness(survey: survey, lab: lab, databases: databases, runsFormerRelease: trial.changesRelease)
    }

    private var trial: Trial { round.first }

    /// - Throws: an error if the round could not be done. Harm to the stack is part of the outcome.
    func run() async throws -> RoundOutcome {
        let whole = try await traffic.during(focus: round.services.filter(survey.isProbed)) { @Sendable in
            try await self.observe()
        }
        var outcome = RoundOutcome(of: round, whole: whole, survey: survey, options: options)
        for (index, trial) in round.trials.enumerated() where trial.kind == .release && survey.isProbed(trial.subject) {
            outcome.results[index].addSkipped(subjects.first { $0.name == trial.subject }?.skippedCheckTime ?? .zero)
        }
        return outcome
    }

    private func observe() async throws -> TrialResult {
        try await workload.writing {
            let failure = try await prepare()
            if failure != nil { remarks.append("the update before it has failed") }
            try await pauseDataNode()
            for writer in workload.databases { writer.log.reset() }
            var (result, load) = try await workload.user.during {
                try await HostLoad.during { try await measure(after: failure) }
            }
            let down = result.damages.filter { $0.kind == .down }.map(\.service)
            let findings = try await workload.judge(down: down, patience: survey.patience)
            (result.writes, result.damages) = (findings.writes, result.damages + findings.damages)
            result.remarks += [workload.user.remark].compactMap(\.self)
            result.record(load: load)
            return result
        }
    }

    /// - Parameter failure: the state after a preparation that has failed.
    private func measure(after failure: StackState?) async throws -> TrialResult {
        let markers = try await VolumeMarkers(in: lab, sample: sample, survey: survey)
        if failure == nil { try await workload.warmUp(within: survey.patience) }
        let files = try await ContainerFiles(
            for: round, in: lab, sample: sample, survey: survey, hasUserCommands: !options.commands.isEmpty)
        let doubts = powerDoubts
        let start = traffic.now
        let earlierRequests = traffic.requests.count
        timeline.note(action: round.title, at: start)
        let (whileAway, final) = if let failure { (failure, failure) } else { try await causeEvent() }
        // The last old task may stop after all new ones run, and its slow requests fail even later.
        try await traffic.waitForOpenRequests()

        var result = TrialResult(trial: trial, remarks: remarks + markers.remarks, duration: .seconds(traffic.now - start))
        result.requests = traffic.requests.dropFirst(earlierRequests).map {
            Request(probe: probeIndices[$0.probe], client: $0.client, node: $0.node, sent: $0.sent - start, failure: $0.failure)
        }
        let verdict = TrialVerdict(of: trial, start: start, requests: result.requests, whileAway: whileAway, final: final)
        result.tally = Tally(result.requests)
        (result.outage, result.back, result.doubts) = (verdict.outage, verdict.back, doubts)
        timeline.rebase(to: start)
        result.timeline = timeline
        let deployed = ServiceOutline.all(in: trial.kind == .downgrade ? deployment.former ?? deployment.stack : deployment.stack)
        result.damages = damages + verdict.damages + result.diagnoses(of: deployed, in: round, survey: survey)
        for damage in verdict.damages where damage.kind == .down { result.remarks += await lastWords(of: damage.service) }
        result.damages += try await markers.losses(in: sample)
        // The loss of a volume says more.
        result.damages += try await files.losses(in: sample).filter { loss in
            !result.damages.contains { $0.kind == .lostData && $0.service == loss.service && $0.volume == nil }
        }
        return result
    }

    /// Returns the last line of a service's last task that has failed, which often says why.
    private func lastWords(of name: String) async -> [String] {
        let id = survey.services.first { $0.name == name }.flatMap { sample.service($0.fullName) }?.id
        let failed = sample.tasks.filter { $0.serviceID == id && $0.status.state == "failed" && !$0.isBroken }
        guard let task = failed.max(by: { $0.version.index < $1.version.index }), task.status.container?.exitCode != 137 else {
            return []
        }
        let command = "timeout 30 docker service logs --raw --tail 1 -- \(ShellWord.quote(task.id)) 2>&1 | cut --bytes -64000"
        return ((try? await lab.output(of: command, on: managers[0])) ?? []).suffix(1).map {
            "\(name) has printed: \(survey.secrets.masking($0).prefix(300))"
        }
    }

    /// The reasons why this trial cannot show that writes outlive a power failure.
    private var powerDoubts: [String] {
        guard trial.cutsPower else { return [] }
        let hit = survey.stores.filter { store in
            sample.containers(of: store.fullName).contains { trial.node ?? $0.node == $0.node }
        }
        // A power failure just after a sync loses nothing.
        let lucky = hit.compactMap { store in store.lateSync.map { "\(store.service) can lose writes, because it has \($0)" } }
        guard !lab.capabilities.hasOwnKernel, !hit.isEmpty || workload.user.writes else { return lucky }
        return ["light machines keep unsynced data in a power failure, so only virtual ones can judge the writes"] + lucky
    }

    /// Waits until all services answer. A rollback also needs an update before it, and the way back the step to the new release.
    ///
    /// - Returns: the state after that update if it has failed, so that there is nothing to roll back.
    private func prepare() async throws -> StackState? {
        try await waitForAnswers()
        let state: StackState
        if trial.kind == .rollback {
            // An earlier round may have done it.
            let outdated = subjects.filter { sample.service($0.fullName)?.updateStatus?.state != "completed" }
            guard !outdated.isEmpty else { return nil }
            state = try await replaceTasks(of: outdated, with: \.updateCommand)
        } else if trial.kind == .downgrade {
            state = try await deploy(deployment.stack, isFormer: false)
            // The step has a trial of its own, and the way back matters most after a bad one.
            if !damages.isEmpty { remarks.append("the step before it has failed") }
            damages = []
        } else {
            return nil
        }
        guard state.missing.isEmpty else { return trial.kind == .downgrade ? nil : state }
        try await waitForAnswers()
        return nil
    }

    private func waitForAnswers() async throws {
        let restartDelay = survey.services.map(\.restartDelay).max() ?? .zero
        var polling = Polling(within: survey.patience + restartDelay, every: survey.pollInterval)
        while true {
            let hasAnswered = try await refresh()
            // A task may run for a moment, and then end because another service is not there yet.
            let restarting = survey.services.filter { sample.running($0.fullName).count < counts[$0.fullName, default: 0] }
            let silent = try await readiness.silentServices(in: sample, at: traffic.now).union(restarting.map(\.name))
            let probe = traffic.probes.indices.first { traffic.now - (traffic.steadySince($0) ?? .infinity) < 1 }
            let url = probe.map { traffic.probes[$0].url(masking: survey.secrets) }
            guard let subject = hasAnswered ? silent.min() ?? url : "the manager" else { return }
            guard try await polling.next() else { throw LabError("\(subject) does not answer steadily before the trial") }
        }
    }

    /// Keeps new tasks away from the node of a single task with data, if another node can take it. Chance would decide otherwise.
    private func pauseDataNode() async throws {
        for service in trial.kind == .blackout ? survey.services : subjects {
            guard !service.isGlobal, counts[service.fullName] == 1, survey.data[service.name]?.isEmpty == false,
                let dataNode = sample.running(service.fullName).first.flatMap(sample.node)
            else { continue }
            let others = sample.nodes.filter { $0.hostname != dataNode }.map {
                Layout.Node(name: $0.hostname, isManager: $0.role == .manager, labels: $0.spec.labels ?? [:])
            }
            // Advice may have added one.
            let written = sample.service(service.fullName)?.spec.taskTemplate.placement?.constraints ?? []
            let constraints = written.compactMap { try? Constraint($0) }
            guard others.contains(where: { node in constraints.allSatisfy { $0.admits(node) } }) else { continue }
            paused = (dataNode, service.fullName)
            return try await onManager(Trial.command(setting: dataNode, to: .pause))
        }
    }

    /// Activates the paused node as soon as the task with data has another one, because other tasks may need it.
    private func activateDataNode(replacing outgoing: Set<String>) async throws {
        guard let paused else { return }
        var polling = Polling(within: .seconds(20 * stablePeriod), every: .milliseconds(500))
        let id = sample.service(paused.service)?.id
        repeat {
            guard try await refresh() else { continue }
            let successors = sample.tasks.filter { $0.serviceID == id && $0.isWanted && !outgoing.contains($0.id) }
            if successors.contains(where: { sample.node(of: $0) != nil }) { break }
        } while try await polling.next()
        try await onManager(Trial.command(setting: paused.node, to: .active))
    }

    // MARK: Events

    /// The services of the round, with its changes.
    private var subjects: [ServiceOutline] {
        ServiceOutline.all(in: deployment.stack).filter { round.services.contains($0.name) }
    }

    /// - Returns: the state while a node is away, and the final state.
    private func causeEvent() async throws -> (whileAway: StackState, final: StackState) {
        guard trial.node == nil else { return try await disruptNode(trial.subject) }
        let state =
            if trial.service != nil {
                try await disruptServices()
            } else if let former = deployment.former {
                try await deploy(trial.kind == .upgrade ? deployment.stack : former, isFormer: trial.kind == .downgrade)
            } else {
                try await restartAll()
            }
        return (state, state)
    }

    /// Deploys another release over the one that runs, and waits for its updates and jobs.
    private func deploy(_ release: Stack, isFormer: Bool) async throws -> StackState {
        let (start, deadline) = (traffic.now, traffic.now + timeout.seconds)
        do {
            try await StackDeployment(lab, stack: release, timeout: timeout).submit(
                release, on: managers[0], anew: false, prunes: true)
        } catch let error as LabError {
            damages.append(
                Damage(kind: .failedRelease, service: "", text: "\(error.summary.prefix { $0 != "\n" }.prefix(300))"))
            return try await waitForRecovery(.init(tasks: counts))
        }
        var lastUpdate = traffic.now
        while traffic.now < min(lastUpdate + stablePeriod, deadline) {
            try await Time.sleep(for: survey.pollInterval)
            let isUpdating =
                try await !refresh()
                || sample.services.contains { ["updating", "rollback_started"].contains($0.updateStatus?.state) }
            if isUpdating { lastUpdate = traffic.now }
        }
        var wait = ServiceWait(lab, for: .stack(release.name), timeout: .seconds(max(deadline - traffic.now, stablePeriod)))
        wait.secrets = survey.secrets
        let status = try await wait.run()
        _ = try await refresh()
        damages += ServiceOutline.all(in: release).compactMap { Damage(ofReleased: $0, status: status, sample: sample) }
        for name in counts.keys { counts[name] = status.lastingTasks(of: name) }
        readiness.runsFormerRelease = isFormer
        let waited = traffic.now
        var state = try await waitForRecovery(.init(tasks: counts))
        // The waits above last longer than the step.
        if state.since < waited + stablePeriod { state.since = max(start, lastUpdate) }
        return state
    }

    private func disruptServices() async throws -> StackState {
        switch round.kind {
        case .kill: try await killTasks()
        case .release: try await breakReleases()
        case .rollback: try await replaceTasks(of: subjects, with: \.rollbackCommand)
        default: try await replaceTasks(of: subjects, with: \.updateCommand)
        }
    }

    /// Waits until new tasks run, and the old ones have ended by themselves or by force.
    private func replaceTasks(of services: [ServiceOutline], with command: KeyPath<ServiceOutline, String>) async throws
        -> StackState
    {
        let outgoing = Set(services.flatMap { sample.running($0.fullName).map(\.id) })
        for service in services { try await onManager(service[keyPath: command]) }
        let state = try await waitForRecovery(.init(tasks: counts, outgoing: outgoing))
        let gracePeriod = min(services.map(\.gracePeriod).max() ?? .zero, .seconds(60))
        var polling = Polling(within: gracePeriod + .seconds(stablePeriod), every: survey.pollInterval)
        while sample.tasks.contains(where: { outgoing.contains($0.id) && !$0.isWanted && $0.status.state == "running" }) {
            guard try await polling.next() else { break }
            _ = try await refresh()
        }
        return state
    }

    private func breakReleases() async throws -> StackState {
        for service in subjects { try await onManager(service.breakCommand(isProbed: survey.isProbed(service.name))) }
        let state = try await waitForRecovery(.init(tasks: counts, released: Set(subjects.map(\.fullName))))
        for service in subjects {
            let update = sample.service(service.fullName)?.updateStatus?.state
            guard state.missing[service.name] == nil, update != "rollback_completed" else { continue }
            let text = "the update of \(service.name) \(update == "paused" ? "stays paused" : "does not end")"
            damages.append(Damage(kind: .paused, service: service.name, text: text))
        }
        return state
    }

    /// Kills a task of each service. A replica with a limited number of restarts is killed once more than that, as happens in a long life.
    private func killTasks() async throws -> StackState {
        var state = StackState()
        remarks += subjects.filter { $0.kills > 1 }.map { "\($0.name) is killed \($0.kills) times, to use up max_attempts" }
        for turn in 0..<(subjects.map(\.kills).max() ?? 1) where state.missing.isEmpty {
            if turn > 0 { timeline.note(action: "killed again", at: traffic.now) }
            var killed: Set<String> = []
            for service in subjects where turn < service.kills {
                guard let container = sample.containers(of: service.fullName).first else {
                    throw LabError("\(service.name) has no running task")
                }
                _ = try await lab.output(of: "docker kill -- \(ShellWord.quote(container.id))", on: container.node)
                killed.insert(container.task)
            }
            state = try await waitForRecovery(.init(tasks: counts, outgoing: killed))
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
        var goal = Recovery.Goal(tasks: counts, outgoing: tasks(on: [node]), lostNode: trial.drains ? nil : node)
        for service in survey.services where service.isGlobal {
            goal.tasks[service.fullName]? -= sample.running(service.fullName).count { goal.outgoing.contains($0.id) }
        }
        let allManagers = managers
        if trial.drains {
            if trial.kind == .registry { try await loseRegistry("on") }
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
        if trial.drains {
            if trial.kind == .registry { try await loseRegistry("off") }
            try await onManager(Trial.command(setting: node, to: .active))
        } else {
            try await apply(trial.kind == .cut ? .heal : .start, to: [node])
            traffic.readmit(node)
        }
        // The tasks of a node that has kept its power may go on.
        let outgoing = trial.kind == .cut || trial.drains ? [] : goal.outgoing
        return (whileAway, try await waitForRecovery(.init(tasks: counts, outgoing: outgoing, needsAllNodes: true)))
    }

    private func loseRegistry(_ state: String) async throws {
        let script = ShellScript(PackageResources.lose_registry_sh).text(with: [state])
        for machine in lab.topology.machines { _ = try await lab.output(of: script, on: machine.name) }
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
        if verb == .kill || verb == .stop { endedTasks.formUnion(tasks(on: machines)) }
        if verb == .start || verb == .heal { awayNodes.subtract(machines) } else { awayNodes.formUnion(machines) }
        if verb == .stop { for machine in machines { timeline.endTasks(on: machine, at: traffic.now) } }
    }

    private func directWriters() {
        for writer in workload.databases {
            writer.follow(
                sample.containers(of: writer.store.fullName).first { !endedTasks.contains($0.task) }, awayNodes: awayNodes)
        }
    }

    private func onManager(_ command: String) async throws { _ = try await lab.output(of: command, on: managers[0]) }

    // MARK: Waiting

    private var stablePeriod: Double { survey.requestTimeout.seconds + 1 }

    /// Takes a new sample, and returns false if no manager answers.
    private func refresh() async throws -> Bool {
        let fleet = lab.fleet
        let manager = managers[0]
        guard
            let new = try? await withTimeout(
                survey.requestTimeout * 2, { try await SwarmState(from: fleet.engines.swarm(of: manager)) })
        else {
            try Task.checkCancellation()
            managers = managers.dropFirst() + [manager]
            return false
        }
        sample = try await markingHealthStops(in: new)
        directWriters()
        timeline.observe(
            sample, names: Dictionary(uniqueKeysWithValues: survey.services.map { ($0.fullName, $0.name) }), at: traffic.now)
        return true
    }

    /// Returns the sample with the tasks that a health check has stopped as failed ones, even if they exited with status 0.
    private func markingHealthStops(in sample: SwarmState) async throws -> SwarmState {
        var stops = healthStops
        let machines = stops.hasQuestions(about: sample) ? try await lab.machines().filter { !awayNodes.contains($0.name) } : []
        let marked = await stops.marking(sample, asking: ContainerInquiry(lab: lab, nodes: sample.nodes, machines: machines))
        healthStops = stops
        return marked
    }

    private func waitForRecovery(_ goal: Recovery.Goal) async throws -> StackState {
        let criteria = RecoveryCriteria(services: survey.services, stablePeriod: stablePeriod, startTime: survey.startTime)
        var recovery = Recovery(goal, at: traffic.now, secrets: survey.secrets)
        let deadline = Instant.now + timeout
        // A stack that is back may prove that after the deadline.
        while true {
            try await Time.sleep(for: survey.pollInterval)
            guard try await refresh() else {
                guard .now < deadline else { throw LabError("no manager has answered for \(timeout.brief)") }
                continue
            }
            recovery.observe(sample, at: traffic.now)
            let silent =
                recovery.lacking.isEmpty
                ? try await readiness.silentServices(in: sample, without: awayNodes, at: traffic.now) : []
            switch criteria.progress(of: recovery, failing: failingServices, silent: silent, at: traffic.now) {
            case .ended(var state):
                state.since = max(state.since, readiness.lastSilence)
                return state
            case .stabilizing: continue
            case .recovering: guard .now < deadline else { throw StillBusy(after: timeout) }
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
        try await Time.sleep(for: .seconds(3 * stablePeriod))
        let affected = survey.services.filter {
            !$0.isGlobal && sample.running($0.fullName).contains { goal.outgoing.contains($0.id) }
        }
        .map(\.name)
        let missing = Dictionary(uniqueKeysWithValues: failingServices.union(affected).map { ($0, "") })
        return StackState(missing: missing, requestsFail: !failingServices.isEmpty, since: traffic.now - 3 * stablePeriod)
    }
}

extension StackStatus {
    /// Returns the number of tasks that a service has to keep running.
    fileprivate func lastingTasks(of name: String) -> Int { services.first { $0.name == name && !$0.hasFinished }?.wanted ?? 0 }
}
