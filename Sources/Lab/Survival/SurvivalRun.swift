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
    package struct Options: Sendable {
        /// Nil lets the stack's constraints decide.
        package var managers: Int?
        package var workers: Int?
        /// The values of `--only`.
        package var only: [String] = []
        package var probes: [ProbeWish] = []
        package var maxOutage: Duration?
        /// The number of swarms that work at once; nil for as many as fit.
        package var swarms: Int?
        /// The time limit for the services to start, and to come back.
        package var timeout = Duration.seconds(300)

        package init() {}
    }

    private let stack: Stack
    private let files: [URL]
    private let options: Options
    private let layout: Layout
    private var labs: TrialRun

    /// - Parameter labs: creates the swarms. Without an orchestrator, they get Docker's own wherever its published ports work.
    /// - Throws: ``LabError`` for mistakes that show without machines.
    package init(_ stack: Stack, files: [URL], options: Options, labs: TrialRun) throws {
        (self.stack, self.files, self.options, self.labs) = (stack, files, options, labs)
        let services = ServiceOutline.all(in: stack)
        layout = Layout(for: services, managers: options.managers, workers: options.workers)
        _ = try TrialPlan(
            services: services.filter { !$0.isJob && ($0.isGlobal || $0.replicas > 0) }, layout: layout, only: options.only)
        if let wish = options.probes.first(where: { wish in wish.service != nil && !services.contains { $0.name == wish.service }
        }) {
            throw LabError(
                "--probe \(wish.text): the stack has no such service, only \(services.map(\.name).prefix(20).joined(separator: ", "))"
            )
        }
        self.labs.orchestrator = labs.orchestrator ?? (labs.isLight && !LightMachines.canPublishWithEngine ? .swarmd : .engine)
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
        var all = labs
        all.instance = nil
        try await all.removeAbandoned(stack.name)
        let before = try await HostReport.ofThisComputer()
        try await withSwarms(0..<1) { first in
            let status = try await first[0].deploy(for: nil)
            guard status.isComplete else { return try await refused(status, first[0].lab) }
            let survey = try await Survey(
                of: first[0].lab, services: ServiceOutline.all(in: stack), status: status, wishes: options.probes,
                timeout: options.timeout)
            let plan = try TrialPlan(services: survey.services, layout: layout, only: options.only)
            let room = Self.room(
                before: before, after: try await HostReport.ofThisComputer(), for: first[0].lab.topology, survey: survey)
            let count = min(options.swarms ?? room, plan.trials.count + 2)
            for probe in survey.probes { labs.events(.note("Probe of \(probe.service): \(probe.url)")) }
            labs.events(
                .note(
                    "\(plan.trials.count.counted("trial")) on \(count.counted("swarm")) of \(layout.nodes.count.counted("machine"))"
                ))

            var report = SurvivalReport(
                stack: stack, files: files, layout: layout, survey: survey, plan: plan, topology: first[0].lab.topology,
                maxOutage: options.maxOutage,
                started: start)
            try await withSwarms(1..<count) { others in
                // Creating machines would slow the first trials down.
                let created = await Self.completed(others) {
                    try await $0.create(); return $0
                }
                if created.count < others.count, !Task.isCancelled {
                    labs.events(.note("Only \((created.count + 1).counted("swarm")) could be created"))
                }
                let pool = SwarmPool(first + created, survey: survey, timeout: options.timeout, events: labs.events)
                (report.results, report.proofs) = await Self.results(of: plan, survey: survey, on: pool)
                (report.isInterrupted, report.duration) = (Task.isCancelled, .seconds(Date().timeIntervalSince(start)))
                try finished(report)
                // Taking each lab down would remove its machines, too, but one lab after the other.
                _ = try? await uninterrupted {
                    try await forEachConcurrently(first + others, limit: 4) { try await $0.removeMachines() }
                }
            }
        }
    }

    /// Does the trials and proves their advice, until the task is cancelled. The trials of services come first, so that their advice, whose
    /// attempts follow each other, can be tried beside the trials of nodes.
    private static func results(of plan: TrialPlan, survey: Survey, on pool: SwarmPool) async -> ([TrialResult], [Proof]) {
        @Sendable func prove(_ symptoms: [Symptom]) async -> [Proof] {
            pool.expect(symptoms.map(\.maxAttempts).reduce(0, +))
            return await completed(symptoms) { symptom in
                var attempts = 0
                let proof = try await Proof.find(for: symptom) { trial, changes in
                    attempts += 1
                    return try await pool.run(trial, with: changes)
                }
                pool.expect(attempts - symptom.maxAttempts)
                return proof
            }
        }
        pool.expect(plan.trials.count)
        let first = await completed(plan.trials.filter { $0.service != nil }) { try await pool.run($0) }
        async let early = prove(
            survey.services.flatMap { Symptom.ofRollouts(of: $0, in: first, twins: plan.twins, survey: survey) })
        let all = first + (await completed(plan.trials.filter { $0.service == nil }, limit: pool.size) { try await pool.run($0) })
        let late = await prove(survey.services.flatMap { Symptom.ofFaults(of: $0, in: all, survey: survey) })
        return (all, await early + late)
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
            let swarm = TestSwarm(lab, stack: stack, layout: layout, options: labs.up, timeout: options.timeout)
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
        let machinesPerProcessor = topology.isLight ? 6 : survey.isEmulated ? 1 : 3
        let byProcessors = after.processors * machinesPerProcessor / max(machines, survey.services.count / 2)
        return max(1, min(1 + (after.freeMemory - 1024) / memory, byProcessors, 16))
    }
}

extension Int {
    /// Returns the number with a noun in the singular or the plural.
    func counted(_ noun: String) -> String { "\(self) \(noun)\(self == 1 ? "" : "s")" }
}
