import LabFile

/// One way to a position: what to restore, which steps to run, and where to save the machines for the next time.
struct Route: Sendable, Equatable {
    /// Nil if the route begins with the step that creates or repairs the machines.
    var snapshot: Snapshot?
    var steps: [Position]
    /// The steps after which the machines are saved.
    var savePoints: Set<Position> = []
}

/// The snapshots that serve one use, such as the reset between tests.
struct RestoreRules: Sendable, Equatable {
    var kinds: Set<Snapshot.Kind>
    /// The numbers of completed scenario steps whose state a snapshot brings back.
    var steps: Set<Int>
    /// True if a route that repeats steps saves their result.
    var savesOnRoute = false
    /// The ID of the only run whose snapshots may be restored; nil for any.
    var run: String?

    /// Returns the rules for a run. On a borrowed lab, the snapshot of an earlier run lacks what the user has done since.
    func within(_ scope: RunScope) -> RestoreRules {
        var rules = self
        if scope.ownership == .borrowed { rules.run = scope.id }
        return rules
    }
}

extension Plan {
    /// A test needs the very state that the steps have left. A reboot brings that back only while the swarm has nothing but services.
    var resetRules: RestoreRules {
        guard settings.capabilities.savesMemory else {
            return RestoreRules(kinds: [.restart], steps: topology.restartPoint.map { [$0] } ?? [], savesOnRoute: true)
        }
        return RestoreRules(kinds: [.step], steps: Set(0...topology.steps.count), savesOnRoute: true)
    }

    /// A learner needs a state in which the earlier exercises are done. The lesson says which of them outlast a reboot.
    var undoRules: RestoreRules {
        let all = 0...topology.steps.count
        guard settings.capabilities.savesMemory else {
            return RestoreRules(kinds: [.step, .declared], steps: Set(all.filter(topology.isRestartable)), savesOnRoute: true)
        }
        // Memory takes long to save, so the lesson does that while the learner is already working.
        return RestoreRules(kinds: [.step, .declared], steps: Set(all))
    }

    static let cacheRules = RestoreRules(kinds: [.cache], steps: [0])

    /// Returns the routes to a position: from each valid snapshot, nearest first, and finally from new machines.
    ///
    /// - Parameter records: the records that the snapshots refer to.
    func routes(to target: Position, from snapshots: [Snapshot], records: [StepRecord], under rules: RestoreRules) -> [Route] {
        let valid = snapshots.compactMap { snapshot -> (snapshot: Snapshot, position: Position)? in
            guard snapshot.isComplete, rules.kinds.contains(snapshot.kind) else { return nil }
            guard rules.run.map(snapshot.history.scenario.isFrom(run:)) ?? true else { return nil }
            let completed = CompletedStep.all(in: snapshot.history, records: records)
            guard let position = completed.last?.position, position <= target, rules.steps.contains(position.scenarioSteps),
                mismatch(with: completed) == nil
            else { return nil }
            return (snapshot, position)
        }
        let restoring = valid.sorted { $0.position > $1.position }.map { snapshot, position in
            route(from: snapshot, steps: steps(after: position, upTo: target), under: rules)
        }
        return restoring + [route(from: nil, steps: steps(upTo: target), under: rules)]
    }

    func steps(upTo target: Position) -> [Position] { entries.map(\.position).filter { $0 <= target } }

    func steps(after start: Position, upTo target: Position) -> [Position] {
        entries.map(\.position).filter { start < $0 && $0 <= target }
    }

    private func route(from snapshot: Snapshot?, steps: [Position], under rules: RestoreRules) -> Route {
        var route = Route(snapshot: snapshot, steps: steps)
        guard rules.savesOnRoute else { return route }
        let restorable = Set(rules.steps.map(position(afterSteps:)))
        if let furthest = steps.last(where: restorable.contains) { route.savePoints.insert(furthest) }
        // The snapshot lacks set-up steps that were appended later. Its replacement also serves later runs.
        let start = position(afterSteps: 0)
        if snapshot != nil, steps.contains(start), restorable.contains(start) { route.savePoints.insert(start) }
        return route
    }
}
