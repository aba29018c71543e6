import Foundation
import LabCompose
import LabCore
import LabFile
import LabHosts
import MachineCore
import MachineHost
import Synchronization

/// Finds out whether a stack survives updates and faults, and which changes help it.
package struct SurvivalRun: Sendable {
    private typealias Search = (symptom: Symptom, proofs: [Proof])

    private let stack: Stack
    private let files: [URL]
    private let options: SurvivalOptions
    private let layout: Layout
    private var labs: TrialRun

    /// - Parameter labs: creates the swarms. Without an orchestrator, they get Docker's own wherever its published ports work.
    /// - Throws: ``LabError`` for mistakes that show without machines.
    package init(_ stack: Stack, files: [URL], options: SurvivalOptions, labs: TrialRun) throws {
        var options = options
        try options.complete(from: stack)
        (self.stack, self.files, self.options, self.labs) = (stack, files, options, labs)
        let services = ServiceOutline.all(in: stack)
        layout = Layout(for: services, managers: options.managers, workers: options.workers)
        _ = try TrialPlan(
            services: services.filter { !$0.isJob && ($0.isGlobal || $0.replicas > 0) }, layout: layout, only: options.only,
            hasFormerRelease: options.former != nil)
        if let wish = options.probes.first(where: { wish in wish.service != nil && !services.contains { $0.name == wish.service }
        }) {
            throw LabError(
                "--probe \(options.secrets(of: stack).masking(wish.text)): the stack has no such service, only \(services.map(\.name).prefix(20).joined(separator: ", "))"
            )
        }
        let secrets = options.secrets(of: stack)
        self.labs.events = { event in
            if case .note(let text) = event { labs.events(.note(secrets.masking(text))) } else { labs.events(event) }
        }
        self.labs.orchestrator = labs.orchestrator ?? .forTests(onLightMachines: labs.isLight)
    }

    /// Does the trials, and removes all machines afterwards, also if it is cancelled.
    ///
    /// - Parameters:
    ///   - refused: gets the state of a stack that does not start, while its swarm is still up.
    ///   - finished: gets the report before the machines go. After a cancellation, it has the trials that were complete.
    package func run(refused: (StackStatus, Workspace) async throws -> Void, finished: (SurvivalReport) throws -> Void)
        async throws
    {
        let start = Date()
        if let note = labs.orchestrator?.timingNote(isFaithful: labs.isFaithful ?? true, isLight: labs.isLight) {
            labs.events(.note(note))
        }
        for danger in Danger.all(in: stack) { labs.events(.note("Danger: \(danger.line(in: stack))")) }
        for note in options.supply.notes + options.storage.notes { labs.events(.note(note)) }
        // Before any machine exists, and once for all swarms. They find the result in the cache.
        for release in [stack] + [options.former?.stack].compactMap(\.self) {
            _ = try await ImageBuild(events: labs.events).run(release)
        }
        var all = labs
        all.instance = nil
        try await all.removeAbandoned(stack.name)
        let before = try await HostReport.ofThisComputer()
        try await withSwarms(0..<1) { first in
            for release in [stack] + [options.former?.stack].compactMap(\.self) {
                try await first[0].lab.checkFileServers(of: release)
            }
            let status = try await first[0].deploy(for: nil).status
            guard status.isComplete else { return try await refused(status, first[0].lab) }
            var surveyor = Surveyor(of: first[0].lab, services: ServiceOutline.all(in: stack), status: status, options: options)
            let survey = try await surveyor.run()
            let plan = try TrialPlan(
                services: survey.services, layout: layout, only: options.only, hasFormerRelease: options.former != nil)
            let room = Self.room(
                before: before, after: try await HostReport.ofThisComputer(), for: first[0].lab.topology, survey: survey)
            let count = min(options.swarms ?? room, plan.trials.count * options.repetitions + 2)
            for probe in survey.probes { labs.events(.note("Probe of \(probe.service): \(probe.summary)")) }
            labs.events(
                .note(
                    "\(plan.trials.count.counted("trial")) on \(count.counted("swarm")) of \(layout.nodes.count.counted("machine"))"
                ))

            var report = SurvivalReport(
                stack: stack, files: files, layout: layout, survey: survey, plan: plan, topology: first[0].lab.topology,
                options: options, started: start)
            report.allowed = labs.allowed
            report.productionAdvice = await first[0].productionAdvice
            report.refusals = await Refusals(of: first[0].lab, since: start)
            try await withSwarms(1..<count) { others in
                if !others.isEmpty { labs.events(.note("Creating \(others.count.counted("further swarm"))")) }
                // Creating machines would slow the first trials down.
                let created = await Self.completed(others) {
                    try await $0.create(); return $0
                }
                if created.count < others.count, !Task.isCancelled {
                    labs.events(.note("Only \((created.count + 1).counted("swarm")) could be created"))
                }
                let pool = SwarmPool(first + created, survey: survey, options: options, events: labs.events)
                let (results, searches) = await results(of: plan, survey: survey, on: pool)
                (report.results, report.proofs) = (results, searches.flatMap(\.proofs))
                report.uncured = searches.filter(\.proofs.isEmpty).map(\.symptom)
                let check = OverrideCheck(
                    baseline: report.results, twins: plan.twins, tolerance: survey.requestTimeout * 2.5, expect: pool.expect,
                    run: pool.run)
                if let outcome = try? await check.check(report.proofs) {
                    (report.proofs, report.resultsWithAdvice, report.droppedAdvice) = (
                        outcome.proofs, outcome.results, outcome.dropped
                    )
                }
                report.busyExperiments = pool.busyExperiments
                for swarm in first + created { report.refusals.add(await Refusals(of: swarm.lab, since: start)) }
                (report.isInterrupted, report.duration) = (Task.isCancelled, .seconds(Date().timeIntervalSince(start)))
                try finished(report)
                // Taking each lab down would remove its machines, too, but one lab after the other.
                _ = try? await uninterrupted {
                    try await forEachConcurrently(first + others, limit: 4) { try await $0.removeMachines() }
                }
            }
        }
    }

    /// Does the trials and proves their advice, until the task is cancelled. The attempts for one advice follow each other, so
    /// those for rollouts begin beside the trials of nodes.
    private func results(of plan: TrialPlan, survey: Survey, on pool: SwarmPool) async -> ([TrialResult], [Search]) {
        @Sendable func prove(_ symptoms: [Symptom]) async -> [Search] {
            guard options.seeksAdvice else { return [] }
            return await Self.completed(symptoms.filter { !$0.isTwin }) { symptom in
                let twin = symptoms.first { $0.isTwin && $0.before.trial == symptom.trial }
                return try await Self.search(for: symptom, twin: twin, on: pool)
            }
        }
        @Sendable func repeatedly(_ trial: Trial) async -> TrialResult? {
            let runs = await Self.completed(Array(0..<options.repetitions)) { _ in try await pool.run(trial) }
            return runs.isEmpty ? nil : .worst(of: runs)
        }
        // Most stacks get advice, so the estimate includes its check until that announces its own trials.
        let checks = options.seeksAdvice ? plan.trials.count : 0
        pool.expect(plan.trials.count * options.repetitions + checks)
        defer { pool.expect(-checks) }
        // Few of these wait for a swarm at a time, so that the others get their turns.
        async let faults = Self.completed(
            plan.trials.filter { $0.service == nil && !$0.changesRelease }, limit: pool.size, repeatedly)
        let first = await Self.completed(plan.trials.filter { $0.service != nil || $0.changesRelease }, repeatedly)
        async let early = prove(
            survey.services.flatMap { Symptom.ofRollouts(of: $0, in: first, twins: plan.twins, survey: survey) })
        let all = await first + faults
        let late = await prove(survey.services.flatMap { Symptom.ofFaults(of: $0, in: all, survey: survey) })
        return (all, await early + late)
    }

    /// - Returns: nil if a busy computer may have hidden the cure.
    private static func search(for symptom: Symptom, twin: Symptom?, on pool: SwarmPool) async throws -> Search? {
        var wasBusy = false
        var unused = symptom.expectedAttempts + (twin?.expectedAttempts ?? 0)
        pool.expect(unused)
        defer { pool.expect(-unused) }
        func run(_ trial: Trial, with changes: StackOverride) async throws -> TrialResult {
            unused -= 1
            let result = try await pool.run(trial, with: changes)
            wasBusy = wasBusy || result.isBusy
            return result
        }
        guard let proof = try await Proof.find(for: symptom, run: run) else { return wasBusy ? nil : (symptom, []) }
        guard let twin, let second = try? await proof.transferred(to: twin, run: run) else { return (symptom, [proof]) }
        return (symptom, [proof, second])
    }

    /// Works on the elements at once, and returns the results that were complete before a cancellation, in order.
    private static func completed<Element: Sendable, Result: Sendable>(
        _ elements: [Element], limit: Int = .max, _ work: @escaping @Sendable (Element) async throws -> Result?
    ) async -> [Result] {
        let results = Mutex<[Int: Result]>([:])
        try? await forEachConcurrently(Array(elements.indices), limit: min(limit, elements.count)) { index in
            guard !Task.isCancelled, let result = try? await work(elements[index]) else { return }
            results.withLock { $0[index] = result }
        }
        return results.withLock { $0.sorted { $0.key < $1.key }.map(\.value) }
    }

    /// Locks a lab for each number. Its machines appear with its first deployment, and go when `body` has ended.
    private func withSwarms(_ numbers: Range<Int>, _ body: ([TestSwarm]) async throws -> Void) async throws {
        guard let number = numbers.first else { return try await body([]) }
        var run = labs
        run.instance = "\((labs.instance ?? "try").prefix(40))-\(getpid())-\(number + 1)"
        if number > 0 { run.events = { _ in } }
        let machines = "machines:\n" + layout.nodes.map { "  \"\($0.name)\": \($0.role)\n" }.joined()
        try await run.withLab(stack.name, machines: machines, from: files[0]) { lab, _ in
            let swarm = TestSwarm(
                lab, stack: stack, former: options.former?.stack, storage: options.storage, layout: layout, options: labs.up,
                timeout: options.timeout)
            try await withSwarms(numbers.dropFirst()) { try await body([swarm] + $0) }
        }
    }

    /// Returns the number of swarms that fit on this computer. More would wait for the processors, and that would count as outage.
    ///
    /// - Parameters:
    ///   - before: this computer without a swarm.
    ///   - after: this computer with one swarm that runs the stack.
    static func room(before: HostReport?, after: HostReport?, for topology: Topology, survey: Survey) -> Int {
        guard let before, let after else { return 1 }
        let machines = topology.machines.count
        // An update that starts first runs twice as many tasks.
        let memory = max(2 * (before.freeMemory - after.freeMemory), machines * (topology.isLight ? 250 : 1024))
        let machinesPerProcessor = survey.isEmulated ? 1 : 3
        // The stack and its clients need as much on a single machine as on two.
        let byProcessors =
            after.processors * machinesPerProcessor / max(machines, survey.services.count / 2, survey.isEmulated ? 1 : 2)
        return max(1, min(1 + (after.freeMemory - 1024) / memory, byProcessors, 16))
    }
}

extension Int {
    /// Returns the number with a noun in the singular or the plural.
    func counted(_ noun: String) -> String { "\(self) \(noun)\(self == 1 ? "" : "s")" }
}
