import Basics
import Foundation
import LabFile
import MachineHost

/// Brings a lab up with its set-up. A lab that is down resumes from the cache, as far as nothing has changed.
public struct LabStart: Sendable {
    private let lab: Workspace
    private let options: LabUp.Options
    private let project: ProjectTree

    public init(_ lab: Workspace, options: LabUp.Options = .init()) {
        self.lab = lab
        self.options = options
        project = ProjectTree(of: lab)
    }

    /// - Throws: the first error, after taking down a lab that was not up before (unless `keepsOnFailure`).
    public func run() async throws -> LabUp.Summary {
        if try lab.store.load(lab.name)?.isInTransit == true { try await takeDown().runIfAbandoned() }
        // Labs that start together finish their first, full scan before any of them observes a step.
        if lab.topology.setup.contains(where: { !$0.step.hostCommands.isEmpty }) { _ = try? project.scan() }
        guard try lab.store.load(lab.name) == nil else { return try await repair() }
        guard let cache = try LabCache(lab.fleet, lab.store), let key = try await key(for: cache) else {
            return try await build(lab, key: StageKey(), checkpoints: nil)
        }
        var lab = lab
        lab.isCacheable = true
        let checkpoints = StageCheckpoints(lab: lab, cache: cache, options: options)
        guard !lab.isFresh, try await resume(from: cache, with: checkpoints, key: key) else {
            try await cache.parking.trimParked(to: cache.limit, leaving: 0)
            return try await build(lab, key: key, checkpoints: checkpoints)
        }
        var summary = LabUp.Summary()
        summary.isFromCache = true
        summary.setupSteps = try await setUp(LabSetup(lab: lab, checkpoints: checkpoints, project: project), key: key)
        return summary
    }

    /// Completes a lab that is up. The user may have changed it, so nothing of this goes into the cache.
    private func repair() async throws -> LabUp.Summary {
        if lab.isFresh, try !lab.store.loadUp(lab.name).stages.isEmpty {
            lab.events(
                .note("--fresh has no effect on a lab that is up. To rebuild it, run \(lab.command("up --recreate --fresh"))"))
        }
        try await checkSetup()
        var summary = try await LabUp(lab, options: options).run()
        let setup = LabSetup(lab: lab, checkpoints: nil, project: project)
        try await setup.begin(with: StageKey())
        summary.setupSteps = try await setup.run()
        return summary
    }

    /// Refuses a lab that is up with another set-up than its file describes now.
    func checkSetup() async throws {
        guard let stages = try lab.store.load(lab.name)?.stages, stages.count > 1 else { return }
        let setup = LabSetup(lab: lab, checkpoints: nil, project: project)
        let hasMachines = try await setup.hasMachines(of: stages[stages.count - 1])
        let change =
            hasMachines
            ? try await setup.firstChange(in: stages, includesPossibleInputs: false)
            : LabSetup.Change(count: 0, description: "it has not run on all machines that the lab needs now")
        guard let change else { return }
        let outdated = """
            the set-up of lab "\(lab.name)" is outdated: \(change.description)
            Bring the lab up again, which also removes its volumes and checkpoints: \(lab.command("up --recreate"))
            """
        let unknown = """
            cannot check whether the set-up of lab "\(lab.name)" is current: \(change.description)
            Fix that, and repeat the command. The lab is unchanged
            """
        let text = change.isCertain ? outdated : unknown
        guard options.acceptsFormerMachines else { throw LabError(text) }
        lab.events(.note(text))
    }

    private func build(_ lab: Workspace, key: StageKey, checkpoints: StageCheckpoints?) async throws -> LabUp.Summary {
        var summary = try await LabUp(lab, options: options).run()
        summary.setupSteps = try await setUp(LabSetup(lab: lab, checkpoints: checkpoints, project: project), key: key)
        return summary
    }

    /// Runs the set-up of a lab that was down. After a failure, the cache keeps the finished steps.
    private func setUp(_ setup: LabSetup, key: StageKey) async throws -> Int {
        do {
            try await setup.begin(with: key)
            return try await setup.run()
        } catch {
            if !options.keepsOnFailure { _ = try await uninterrupted { try await takeDown().run() } }
            throw error
        }
    }

    /// Returns the inputs of the lab's machines; nil if they cannot be cached.
    private func key(for cache: LabCache) async throws -> StageKey? {
        let requests = lab.requests
        guard cache.limit > 0, !requests.isEmpty, !lab.topology.isLight else { return nil }
        guard requests.allSatisfy(\.folders.isEmpty) else {
            lab.events(.note("The cache cannot keep the lab, because no checkpoint contains its shared folders"))
            return nil
        }
        // `LabUp` explains what is wrong with a request.
        guard lab.store.instance == nil || lab.topology.conflictWithInstances == nil,
            requests.allSatisfy({ (try? $0.check()) != nil })
        else { return nil }
        do {
            let origins = try await cache.parking.origins(of: requests) { [lab] in lab.events(.note($0)) }
            guard let origins else { return nil }
            return try await StageKey(machinesOf: lab, origins: origins)
        } catch {
            try Task.checkCancellation()
            return nil
        }
    }

    /// - Returns: false if the lab has to be built.
    private func resume(from cache: LabCache, with checkpoints: StageCheckpoints, key: StageKey) async throws -> Bool {
        let entries = cache.entries(of: lab.name)
        func changes(_ entry: LabCache.Entry) -> [String] { key.changes(since: entry.lab.stages.first?.key ?? StageKey()) }
        guard let entry = entries.min(by: { changes($0).count < changes($1).count }) else { return false }
        guard changes(entry).isEmpty else { return miss(changes(entry).changePhrase) }
        guard !entry.parked.note.hasExpired else { return miss("its entry has expired") }
        // `LabUp` refuses machines that belong to others.
        let present = Set(try await lab.fleet.machines().map(\.name))
        guard present.isDisjoint(with: lab.topology.machines.map(\.name)) else { return false }

        let change = try await LabSetup(lab: lab, checkpoints: nil, project: project).firstChange(
            in: entry.lab.stages, includesPossibleInputs: true)
        let count = change?.count ?? entry.lab.stages.count
        let place =
            lab.topology.setup.isEmpty ? "" : count == 1 ? ", before its set-up" : ", after step \(count - 1) of its set-up"
        let age = Self.age(Date().timeIntervalSince(entry.parked.note.built))
        lab.events(
            .note(
                "Resuming lab \"\(lab.name)\" from the cache\(place); it was built \(age) ago"
                    + (change.map { ", and \($0.description)" } ?? "")))
        do {
            try await checkpoints.resume(entry, until: count)
            return true
        } catch {
            var down = takeDown(events: { _ in })
            down.fillsCache = false
            try await uninterrupted { [down] in
                _ = try await down.run()
                try await cache.parking.evict { $0.id == entry.parked.id }
            }
            try Task.checkCancellation()
            return miss("its entry does not resume: \("\(error)".nonEmptyLines.first ?? "")")
        }
    }

    private func miss(_ reason: String) -> Bool {
        lab.events(.note("Lab \"\(lab.name)\" cannot come from the cache, because \(reason)"))
        return false
    }

    private func takeDown(events: LabEvents? = nil) -> LabDown {
        LabDown(lab.name, fleet: lab.fleet, store: lab.store, parallel: options.parallel, events: events ?? lab.events)
    }

    private static func age(_ seconds: TimeInterval) -> String {
        let units: [(name: String, seconds: TimeInterval)] = [("day", 86400), ("hour", 3600), ("minute", 60)]
        let unit = units.first { seconds >= $0.seconds } ?? ("second", 1)
        return max(0, Int(seconds / unit.seconds)).counted(unit.name)
    }
}
