import Basics
import LabFile

/// Brings the machines of a lab to a position in its ``Plan``.
///
/// A ``Planner`` makes the plan, the plan chooses a ``Route``, and a ``StepLoop`` follows it.
public struct LabBuilder: Sendable {
    /// The states from which the builder may start.
    public enum Source: Sendable {
        /// The machines as they are. A lab that is down resumes from the cache, or gets new machines.
        case current
        /// A checkpoint that the user has chosen.
        case checkpoint(Snapshot)
        /// The nearest snapshot that no test has touched, or new machines.
        case resetPoint(fallsBack: Bool = true)
        /// The nearest snapshot with a learner's work, or new machines.
        case undoPoint(fallsBack: Bool = true)
        case newMachines
    }

    let lab: Workspace
    let options: BuildOptions
    private let planner: Planner
    /// The run whose command knows the addresses of the machines.
    private let command: CommandRun?

    public init(_ lab: Workspace, options: BuildOptions = .init(), within command: CommandRun? = nil) {
        self.lab = lab
        self.options = options
        self.command = command
        planner = Planner(lab)
    }

    /// Restores the nearest valid state, and runs the steps from there to a position.
    ///
    /// - Throws: the first error. If the machines or the set-up of a lab that was down fail, it is taken down again, unless
    ///   ``BuildOptions/keepsOnFailure`` is set.
    @discardableResult
    public func reach(_ target: Position, from source: Source = .current) async throws -> Arrival {
        switch source {
        case .current:
            let arrival = try await bringUp()
            return try await replay(planner.outline.steps(after: .start, upTo: target), from: arrival)
        case .checkpoint(let checkpoint): return try await resume(from: checkpoint, to: target)
        case .resetPoint(let fallsBack):
            return try await restore(target, from: ResetPoints(lab, timeout: options.recoveryTimeout), fallsBack: fallsBack)
        case .undoPoint(let fallsBack): return try await restore(target, from: UndoPoints(lab), fallsBack: fallsBack)
        case .newMachines:
            let route = Route(steps: planner.outline.steps(upTo: target))
            return try await replaceMachines(following: route, savingTo: nil, observer: Replay(to: target))
        }
    }

    // MARK: The current machines

    private func bringUp() async throws -> Arrival {
        if try lab.store.load(lab.name)?.phase == .inTransit { try await takeDown.runIfAbandoned() }
        // Labs that start together finish their first, full scan before any of them observes a step.
        if lab.topology.setup.contains(where: { !$0.step.hostCommands.isEmpty }) { _ = try? planner.project.scan() }
        guard let state = try lab.store.load(lab.name) else { return try await create() }
        return try await repair(state)
    }

    /// Completes a lab that is up. The user may have changed it, so nothing of this goes into the cache.
    private func repair(_ state: LabState) async throws -> Arrival {
        let chain = state.chain
        if lab.isFresh, !chain.isEmpty {
            lab.events(
                .note("--fresh has no effect on a lab that is up. To rebuild it, run \(lab.command("up --recreate --fresh"))"))
        }
        if let error = try await planner.outdatedSetup(in: state) {
            guard options.acceptsOutdatedMachines else { throw error }
            lab.events(.note(error.description))
        }
        var arrival = Arrival(method: .keep)
        // A scenario always starts at its first step, on top of the results of an earlier one.
        arrival.drift = max(state.history.drift, state.history.scenario.progress.step > 0 ? .steps : .none)
        let missing = planner.outline.steps(after: .setup(chain.dropFirst().count), upTo: .start)
        var loop = StepLoop(lab, options: options, planner: planner, from: arrival)
        return try await loop.run([.machines] + missing, observer: Replay(to: .start))
    }

    private func create() async throws -> Arrival {
        var cache = try await BuildCache(for: lab, options: options)
        let lookup = try await cache?.resume(with: planner)
        cache?.missReason = lookup?.missReason
        var arrival = Arrival(method: .recreate)
        arrival.summary.cacheDate = lookup?.built
        var loop = StepLoop(lab, options: options, planner: planner, from: arrival, cache: cache)
        do {
            let steps = lookup?.route?.steps ?? planner.outline.steps(upTo: .start)
            return try await loop.run(steps, observer: Replay(to: .start))
        } catch {
            // The cache keeps the steps that have finished.
            if !options.keepsOnFailure, loop.hasMachines { _ = try await uninterrupted { try await takeDown.run() } }
            throw error
        }
    }

    private var takeDown: LabDown {
        LabDown(lab.name, fleet: lab.fleet, store: lab.store, parallel: options.parallel, events: lab.events)
    }

    // MARK: Snapshots

    private func resume(from checkpoint: Snapshot, to target: Position) async throws -> Arrival {
        let plan = try await planner.plan(resuming: checkpoint)
        try await NetworkClosure(lab).apply()
        let result = try await SnapshotManager(lab, timeout: options.timeout).restore(checkpoint)
        lab.events(.note("Lab \"\(lab.name)\" \(result.description)"))
        let arrival = Arrival(restoring: checkpoint)
        return try await replay(plan.steps(after: .step(arrival.progress.step), upTo: target), from: arrival)
    }

    private func restore(_ target: Position, from points: some RestorePoints, fallsBack: Bool) async throws -> Arrival {
        let routes = try points.routes(to: target, with: planner)
        for route in routes {
            guard let snapshot = route.snapshot else { break }
            do {
                try await points.restore(snapshot)
                var loop = StepLoop(lab, options: options, planner: planner, from: Arrival(restoring: snapshot))
                return try await loop.follow(route, savingTo: points, observer: points.replay(to: target))
            } catch let error as LabError where fallsBack && error.code == .machinesChanged {
                lab.events(.note("\(error.summary); creating its machines again"))
                break
            } catch {
                try Task.checkCancellation()
                guard fallsBack, points.mayFail else { throw error }
                lab.events(.note("\(error)"))
            }
        }
        try points.checkReplacementOfMachines()
        return try await replaceMachines(
            following: routes[routes.count - 1], savingTo: points, observer: points.replay(to: target))
    }

    private func replaceMachines(following route: Route, savingTo points: (any RestorePoints)?, observer: Replay) async throws
        -> Arrival
    {
        let addresses = try await MachineRemoval(lab).removeAll(within: command)
        var loop = StepLoop(lab, options: options, planner: planner, from: Arrival(method: .recreate), addresses: addresses)
        return try await loop.follow(route, savingTo: points, observer: observer)
    }

    private func replay(_ steps: [Position], from arrival: Arrival) async throws -> Arrival {
        guard let target = steps.last else { return arrival }
        var loop = StepLoop(lab, options: options, planner: planner, from: arrival)
        return try await loop.run(steps, observer: Replay(to: target))
    }
}

extension Arrival {
    fileprivate init(restoring snapshot: Snapshot) {
        self.init(method: .rewind, progress: snapshot.history.scenario.progress, drift: snapshot.history.drift)
    }
}
