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
    private var labs: StackLabs

    /// - Parameter labs: creates the swarms. Without an orchestrator, they get Docker's own wherever its published ports work.
    /// - Throws: ``LabError`` for mistakes that show without machines.
    package init(_ stack: Stack, files: [URL], options: SurvivalOptions, labs: StackLabs) throws {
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
        announce()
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
    private func announce() {
        if let note = labs.orchestrator?.timingNote(isFaithful: labs.isFaithful ?? true, isLight: labs.isLight) {
            labs.events(.note(note))
        }
        for danger in Danger.all(in: stack) { labs.events(.note("Danger: \(danger.line(in: stack))")) }
        for note in options.supply.notes + options.storage.notes { labs.events(.note(note)) }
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
        finished: (SurvivalReport) throws -> Void
    ) async throws {
        let before = try await HostReport.ofThisComputer()
        let first = try await swarms.add()
        for release in [stack, options.former?.stack].compactMap(\.self) { try await first.lab.checkFileServers(of: release) }
        let deployment = try await first.deploy(for: nil, with: StackOverride())
        guard deployment.status.isComplete else { return try await refused(deployment.status, first.lab) }

        var report = try await plan(for: deployment, since: start)
        let room = Self.room(
            before: before, after: try await HostReport.ofThisComputer(), for: report.topology, survey: report.survey)
        let count = min(options.swarms ?? room, report.plan.trials.count * options.repetitions + 2)
        labs.events(
            .note(
                "\(report.plan.trials.count.counted("trial")) on \(count.counted("swarm")) of \(layout.nodes.count.counted("machine"))"
            ))
        let further = try await swarms.create(count - 1)

        await investigate(on: [first] + further, into: &report)

        report.productionAdvice = await first.productionAdvice
        report.refusals = await swarms.refusals(since: start)
        report.duration = .seconds(Date().timeIntervalSince(start))
        try finished(report)
    }

    /// Surveys the first deployment, and returns a report with the trials to do.
    func plan(for deployment: Deployment, since start: Date) async throws -> SurvivalReport {
        var surveyor = Surveyor(of: deployment, services: ServiceOutline.all(in: stack), options: options)
        let survey = try await surveyor.run()
        let plan = try TrialPlan(
            services: survey.services, layout: layout, only: options.only, hasFormerRelease: options.former != nil)
        for probe in survey.probes { labs.events(.note("Probe of \(probe.service): \(probe.summary)")) }
        var report = SurvivalReport(
            stack: stack, files: files, layout: layout, survey: survey, plan: plan, topology: deployment.lab.topology,
            options: options, started: start)
        report.allowed = labs.allowed
        return report
    }

    /// Does the trials of a report, and proves their advice.
    func investigate(on swarms: [any TrialSwarm], into report: inout SurvivalReport) async {
        let pool = SwarmPool(swarms, survey: report.survey, options: options, events: labs.events)
        await Investigation(plan: report.plan, survey: report.survey, options: options, pool: pool).complete(&report)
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
