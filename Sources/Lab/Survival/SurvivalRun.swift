import Foundation
import LabCompose
import LabCore
import LabFile
import LabHosts
import MachineCore
import MachineHost

/// Finds out whether a stack survives updates and faults, and which changes help it.
package struct SurvivalRun: Sendable {
    private let stack: Stack
    private let files: [URL]
    private let options: SurvivalOptions
    private let layout: Layout
    private let inspection: StackInspection
    /// The number of trials if all services keep running.
    private let expectedTrials: Int
    private var labs: StackLabs

    /// - Parameter labs: creates the swarms. Without an orchestrator, they get Docker's own wherever its published ports work.
    /// - Throws: ``LabError`` for mistakes that show without machines.
    package init(_ stack: Stack, files: [URL], options: SurvivalOptions, labs: StackLabs) throws {
        inspection = try StackInspection(of: stack, options: options)
        var options = inspection.options
        if labs.keepsSwarm {
            // The swarm has to stay as the trial has left it.
            options.swarms = 1
            options.seeksAdvice = false
        }
        (self.stack, self.files, self.options, self.labs) = (stack, files, options, labs)
        layout = inspection.layout
        let services = ServiceOutline.all(in: stack)
        let plan = try options.plan(for: services.filter { !$0.isJob && ($0.isGlobal || $0.replicas > 0) }, on: layout)
        expectedTrials = plan.trials.count * options.repetitions
        guard !labs.keepsSwarm || expectedTrials == 1 else {
            throw LabError("--keep leaves the swarm as one trial has left it: choose one, such as --only \(plan.trials[0].id)")
        }
        if let wish = options.probes.first(where: { wish in wish.service != nil && !services.contains { $0.name == wish.service }
        }) {
            throw LabError(
                "--probe \(options.secrets(of: stack).masking(wish.text)): the stack has no such service, only \(services.map(\.name).prefix(20).joined(separator: ", "))"
            )
        }
        let secrets = options.secrets(of: stack).distinctive
        self.labs.events = { event in
            if case .note(let text) = event { labs.events(.note(secrets.masking(text))) } else { labs.events(event) }
        }
    }

    /// Does the trials, and removes all machines afterwards unless the swarm is kept, also if it is cancelled.
    ///
    /// - Parameters:
    ///   - refused: gets the state of a stack that does not start, while its swarm is still up.
    ///   - finished: gets the report and the first swarm before the machines go. After a cancellation, it has the trials that were complete.
    package func run(refused: (StackStatus, Workspace) async throws -> Void, finished: (SurvivalReport, Workspace) throws -> Void)
        async throws
    {
        let start = Date()
        try await announce()
        let swarms = try await prepareSwarms()
        do {
            try await examine(on: swarms, since: start, refused: refused, finished: finished)
        } catch {
            try? await swarms.close()
            throw error
        }
        try await swarms.close()
    }

    /// Says what is known without machines.
    private func announce() async throws {
        labs.events(.note(try await labs.timingNote()))
        for note in inspection.notes + options.supply.notes + options.storage.notes { labs.events(.note(note)) }
    }

    /// Builds the images once for all swarms, and removes the swarms of killed runs.
    func prepareSwarms() async throws -> TestSwarms {
        let build = ImageBuild(events: labs.events)
        let built = try await build.run(stack)
        let former: Stack? = if let former = options.former { try await build.run(former.stack) } else { nil }
        var everywhere = labs
        everywhere.instance = nil
        try await everywhere.removeAbandoned(stack.name)
        return TestSwarms(of: built, former: former, from: files[0], layout: layout, options: options, labs: labs)
    }

    private func examine(
        on swarms: TestSwarms, since start: Date, refused: (StackStatus, Workspace) async throws -> Void,
        finished: (SurvivalReport, Workspace) throws -> Void
    ) async throws {
        let before = try await HostReport.ofThisComputer()
        let first = try await swarms.add()
        for release in [stack, options.former?.stack].compactMap(\.self) { try await first.lab.checkFileServers(of: release) }
        let deployment = try await first.deploy(for: nil, with: StackOverride())
        guard deployment.status.isComplete else { return try await refused(deployment.status, first.lab) }

        let isEmulated = try await first.lab.isEmulated()
        let room = Self.room(
            before: before, after: try await HostReport.ofThisComputer(), for: first.lab.topology, services: stack.services.count,
            isEmulated: isEmulated)
        let queue = SwarmQueue()
        let further = min(options.swarms ?? room, expectedTrials) - 1
        // New machines would take the processors from emulated ones.
        if isEmulated { await swarms.create(further, for: queue) }
        var report = try await withThrowingDiscardingTaskGroup { group in
            defer { group.cancelAll() }
            if !isEmulated { group.addTask { await swarms.create(further, for: queue) } }
            return try await investigate(deployment, on: first, beside: queue, since: start)
        }
        report.productionAdvice = await first.productionAdvice
        report.refusals = await swarms.refusals(since: start)
        report.duration = .seconds(Date().timeIntervalSince(start))
        try finished(report, first.lab)
    }

    /// Surveys the first deployment, does the trials, and proves their advice.
    ///
    /// - Parameter queue: gets further swarms when they are ready.
    func investigate(_ deployment: Deployment, on swarm: any TrialSwarm, beside queue: SwarmQueue, since start: Date) async throws
        -> SurvivalReport
    {
        var surveyor = Surveyor(
            of: deployment, services: ServiceOutline.all(in: stack), options: options, secrets: options.secrets(of: stack))
        let survey = try await surveyor.run()
        let plan = try options.plan(for: survey.services, on: layout)
        for probe in survey.probes {
            labs.events(.note("Probe of \(probe.service): \(probe.summary(masking: survey.secrets))"))
        }
        labs.events(.note("\(plan.trials.count.counted("trial")) on swarms of \(layout.nodes.count.counted("machine"))"))
        var report = SurvivalReport(
            stack: stack, files: files, layout: layout, survey: survey, plan: plan, topology: deployment.lab.topology,
            options: options, started: start)

        // The user's commands have already run on this deployment, and may need empty volumes.
        queue.add(
            SwarmQueue.Seat(swarm: swarm, changes: options.commands.before == nil ? StackOverride() : nil, isUntouched: true))
        let pool = SwarmPool(queue, stack: stack, survey: survey, options: options, events: labs.events)
        report.results = await pool.results(of: plan.trials, repetitions: options.repetitions)
        report.duration = .seconds(Date().timeIntervalSince(start))
        report.timeToVerdict = report.duration
        if options.seeksAdvice, !Task.isCancelled {
            if !report.causes.isEmpty { labs.events(.note("\(report.conclusion). Looking for changes that help")) }
            await Investigation(plan: plan, survey: survey, pool: pool).advise(&report)
        }
        report.isInterrupted = Task.isCancelled
        return report
    }

    /// Returns the number of swarms that fit on this computer. More would wait for the processors, and that would count as outage.
    ///
    /// - Parameters:
    ///   - before: this computer without a swarm.
    ///   - after: this computer with one swarm that runs the stack.
    static func room(before: HostReport?, after: HostReport?, for topology: Topology, services: Int, isEmulated: Bool) -> Int {
        guard let before, let after else { return 1 }
        let machines = topology.machines.count
        // An update that starts first runs twice as many tasks.
        let memory = max(2 * (before.freeMemory - after.freeMemory), machines * (topology.capabilities.hasOwnKernel ? 1024 : 250))
        // A swarm mostly waits for timeouts and health checks.
        let machinesPerProcessor = isEmulated ? 1 : topology.capabilities.hasOwnKernel ? 3 : 5
        // The stack and its clients need as much on a single machine as on two.
        let byProcessors =
            after.processors * machinesPerProcessor / max(machines, services / 2, isEmulated ? 1 : 3)
        return max(1, min(1 + (after.freeMemory - 1024) / memory, byProcessors, 16))
    }
}
