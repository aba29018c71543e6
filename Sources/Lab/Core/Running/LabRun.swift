import Basics
import Foundation
import LabCompose
import LabFile
import MachineHost

/// Runs the steps of a lab. Brings the lab up first if necessary, and takes it down afterwards unless it was up before.
public struct LabRun: Sendable {
    public struct Options: Sendable {
        public var runner: ScenarioRun.Options
        public var up: BuildOptions
        /// Leaves the lab up. Always true for runs that create checkpoints.
        public var keepsLab: Bool
        /// Rewinds to this checkpoint and runs only the steps after it.
        public var from: String?
        /// Lets a reset or an undo replace the machines of a lab that was up before.
        public var isInPlace = false

        public init(
            runner: ScenarioRun.Options = .init(), up: BuildOptions = .init(), keepsLab: Bool = false, from: String? = nil
        ) {
            self.runner = runner
            self.up = up
            self.keepsLab = keepsLab || runner.createsCheckpoints
            self.from = from
        }
    }

    let lab: Workspace
    let options: Options
    let finished: @Sendable (RunReport) throws -> Void

    /// - Parameter finished: receives the report after the last step, before the lab is taken down.
    public init(_ lab: Workspace, options: Options = .init(), finished: @escaping @Sendable (RunReport) throws -> Void = { _ in })
    {
        self.lab = lab
        self.options = options
        self.finished = finished
    }

    /// - Throws: an error if the lab cannot be brought up or taken down. Failed steps are part of the report.
    public func run() async throws -> RunReport {
        try checkSelection()
        try checkContainers()
        try checkStacks()
        try checkCommand()
        try await fetchEngines()
        await lab.store.endRun(of: lab.name)
        let wasUp = try lab.store.load(lab.name) != nil
        let lab = lab.within(RunScope(ownership(wasUp: wasUp)))
        let start = try await prepare(lab, wasUp: wasUp)
        var report: RunReport
        do {
            report = try await ScenarioRun(lab, options: options.runner).run(from: start, checkpoint: options.from ?? "")
            report.engineVersion = lab.topology.engine?.description
            report.system = lab.topology.system?.description
            try finished(report)
        } catch {
            try await takeDown(wasUp)
            throw error
        }
        let hasSaved = report.results.contains { $0.record?.rewind != nil }
        let keepsFailure = options.runner.failures.savesMachines && report.results.contains(where: \.hasFailed)
        try await takeDown(wasUp, keeps: hasSaved || (keepsFailure && !report.interrupted))
        return report
    }

    private func ownership(wasUp: Bool) -> RunScope.Ownership {
        if wasUp { return options.isInPlace ? .owned : .borrowed }
        let mayStay = options.keepsLab || options.up.keepsOnFailure || options.runner.failures.savesMachines
        return mayStay ? .owned : .temporary
    }

    /// Brings the lab to the position from which the steps run.
    private func prepare(_ lab: Workspace, wasUp: Bool) async throws -> Arrival {
        let snapshots = SnapshotManager(lab.quiet)
        let builder = LabBuilder(lab, options: options.up)
        if wasUp { try await snapshots.prune(for: .newRun) }
        if let name = options.from {
            let checkpoint = try snapshots.find(name)
            return try adopt(await builder.reach(.step(checkpoint.progress?.step ?? 0), from: .checkpoint(checkpoint)))
        }
        try await checkStepsCanCreate()
        var start = try await builder.reach(.start)
        if !wasUp || !start.summary.isNothing { lab.events(.note("Lab \"\(lab.name)\" is up")) }
        if options.runner.createsCheckpoints {
            try await snapshots.prune(for: .newSeries)
            start = try adopt(start)
        }
        // The resets of later runs return here, and repeat their own steps.
        let hasTests = options.runner.command != nil || !options.runner.scripts.isEmpty
        if hasTests, wasUp || options.keepsLab, !lab.topology.steps.isEmpty, lab.capabilities.savesMemory {
            try await ResetPoints(lab).save(start)
        }
        return start
    }

    /// Accepts a state that the user has chosen as the start, whatever tests have done to it.
    private func adopt(_ arrival: Arrival) throws -> Arrival {
        try lab.record(.baselineAdopted)
        var arrival = arrival
        arrival.drift = min(arrival.drift, .steps)
        return arrival
    }

    /// Refuses a pattern that selects no step, before anything is created.
    private func checkSelection() throws {
        if let pattern = options.runner.variants {
            let machines = lab.topology.machines.map(\.name)
            let exercises = lab.topology.steps.filter {
                $0.exercise?.checks.isEmpty == false && !SolutionVariant.all(of: $0, machines: machines).isEmpty
            }
            guard try exercises.flatMap(\.names).contains(where: pattern.matches) else {
                throw LabError(
                    "--variants would try nothing in lab \"\(lab.name)\". Its exercises with variants and a check: "
                        + (exercises.isEmpty ? "none" : exercises.map(\.name).joined(separator: ", ")))
            }
        }
        guard let only = options.runner.only, try !lab.topology.steps.flatMap(\.names).contains(where: only.matches) else {
            return
        }
        throw LabError(
            "no step of lab \"\(lab.name)\" matches /\(only.text)/. Its steps: "
                + lab.topology.steps.map(\.name).joined(separator: ", "))
    }

    /// Detects machines left over from an earlier run, because the steps that create them would fail.
    private func checkStepsCanCreate() async throws {
        let made = Set(lab.topology.machines.filter { $0.creation == .steps }.map(\.name))
        let present = try await lab.fleet.lifecycle.machines().map(\.name).filter(made.contains)
        guard let first = present.first, lab.store.owner(of: first) == lab.name else { return }
        throw LabError(
            "the steps create machine \"\(first)\", which already exists from an earlier run; take the lab down first (\(lab.command("down")))"
        )
    }

    /// Refuses mistakes in Compose files before anything is created, unless a command on the host may still write them, or set a variable.
    private func checkStacks() throws {
        guard options.from == nil, options.runner.only == nil else { return }
        for step in lab.topology.allSteps {
            if case .run(_, on: .host) = step.action { return }
            guard case .deploy(let files, let name) = step.action else { continue }
            _ = try lab.stack(files, name: name, environment: ProcessInfo.processInfo.environment)
        }
    }

    /// Refuses a program that is missing before anything is created, unless a command on the host may still provide it.
    private func checkCommand() throws {
        for case .run(_, on: .host) in lab.topology.allSteps.map(\.action) { return }
        try options.runner.command?.check()
    }

    /// Finds out before anything is created whether the engines of upgrades can be had. A step may still write a file.
    private func fetchEngines() async throws {
        for case .upgrade(let upgrade) in lab.topology.steps.map(\.action) where upgrade.engine.path == nil {
            try await lab.fleet.software.fetch(upgrade.engine) { lab.events(.note($0)) }
        }
    }

    /// Refuses steps that containers cannot do.
    private func checkContainers() throws {
        guard !lab.capabilities.hasOwnKernel else { return }
        let conflicts = lab.topology.steps.lazy.compactMap { step in
            step.action.conflictWithContainers.map { ("step \"\(step.name)\"", $0) }
        }
        guard let (place, reason) = conflicts.first else { return }
        throw LabError("\(place) needs virtual machines, because \(reason); run the lab without --light")
    }

    private func takeDown(_ wasUp: Bool, keeps: Bool = false) async throws {
        // Steps can form the swarm, and change its managers.
        if wasUp || options.keepsLab || keeps {
            await DockerContext.update(for: lab)
            if let notice = lab.fleet.images.standInNotice(about: lab.topology.machines.map(\.name)) { lab.events(.note(notice)) }
        }
        if wasUp { return lab.events(.note("Lab \"\(lab.name)\" was up before, so it stays up")) }
        if options.keepsLab || keeps {
            return lab.events(.note("Lab \"\(lab.name)\" stays up; take it down with: \(lab.command("down"))"))
        }
        let lab = lab
        let parallel = options.up.parallel
        _ = try await uninterrupted {
            lab.events(.note("Taking lab \"\(lab.name)\" down"))
            return try await LabDown(lab.name, fleet: lab.fleet, store: lab.store, parallel: parallel, events: lab.events).run()
        }
    }
}
