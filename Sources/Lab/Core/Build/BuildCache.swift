import Basics
import Foundation
import LabFile
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// Resumes a lab that is down from the ``LabCache``, and saves the steps that it then runs for the next time.
struct BuildCache: Sendable {
    /// The result of a search in the cache.
    struct Lookup: Sendable {
        /// The route from the restored snapshot; nil if the lab is still down.
        var route: Route?
        /// The time at which the restored machines were built.
        var built: Date?
        /// The reason why steps have to run.
        var missReason: String?
    }

    /// The nearest valid snapshot in one version of a set-up.
    private struct Match {
        let route: Route
        let snapshot: Snapshot
        let mismatch: PlanMismatch?
    }

    /// The inputs of the lab's machines.
    let machinesKey: StepKey
    /// Stored with each new snapshot, for `lab cache`.
    var missReason: String?
    private let lab: Workspace
    private let cache: LabCache
    private let options: BuildOptions

    private var images: PrivateImages { PrivateImages(store: lab.store.machines, owner: lab.name) }
    private var folder: URL { lab.store.cacheFolder(lab.name) }

    /// Returns nil if the lab cannot be cached.
    init?(for lab: Workspace, options: BuildOptions) async throws {
        guard let cache = try LabCache(lab.fleet, lab.store), let key = try await Self.key(of: lab, in: cache) else { return nil }
        self.lab = lab
        self.cache = cache
        self.options = options
        machinesKey = key
    }

    private static func key(of lab: Workspace, in cache: LabCache) async throws -> StepKey? {
        let requests = lab.requests
        guard cache.limit > 0, !requests.isEmpty, lab.capabilities.savesMemory else { return nil }
        guard requests.allSatisfy(\.folders.isEmpty) else {
            lab.events(.note("The cache cannot keep the lab, because no checkpoint contains its shared folders"))
            return nil
        }
        // `MachineReconciler` explains what is wrong with a request.
        guard lab.store.instance == nil || lab.topology.conflictWithInstances == nil,
            requests.allSatisfy({ (try? $0.check()) != nil })
        else { return nil }
        do {
            guard let origins = try await cache.parking.origins(of: requests, log: { lab.events(.note($0)) }) else { return nil }
            return try await StepKey(machinesOf: lab, origins: origins)
        } catch {
            try Task.checkCancellation()
            return nil
        }
    }

    // MARK: Resuming

    /// Restores the nearest valid snapshot in the cache.
    func resume(with planner: Planner) async throws -> Lookup {
        let lookup = lab.isFresh ? Lookup(missReason: "--fresh was given") : try await resumeBestEntry(with: planner)
        if lookup.route == nil { try await cache.parking.trimParked(to: cache.limit, leaving: 0) }
        return lookup
    }

    private func resumeBestEntry(with planner: Planner) async throws -> Lookup {
        func changes(_ entry: LabCache.Entry) -> [String] { machinesKey.changes(since: entry.lab.steps.first?.key ?? StepKey()) }
        guard let entry = cache.entries(of: lab.name).min(by: { changes($0).count < changes($1).count }) else {
            return Lookup(missReason: "the lab had no entry")
        }
        guard changes(entry).isEmpty else { return miss(changes(entry).changePhrase) }
        guard !entry.parked.note.hasExpired else { return miss("its entry has expired") }
        // `MachineReconciler` rejects machines that belong to others.
        let present = Set(try await lab.fleet.lifecycle.machines().map(\.name))
        guard present.isDisjoint(with: lab.topology.machines.map(\.name)) else { return Lookup() }
        guard let match = try await bestMatch(in: entry.lab, with: planner) else { return miss("its entry is damaged") }
        return try await resume(match, of: entry)
    }

    /// Returns the match that leaves the fewest steps to run. Of equal ones, the most recently used version wins.
    private func bestMatch(in cached: CachedLab, with planner: Planner) async throws -> Match? {
        var memo = Planner.InputMemo()
        var best: Match?
        for version in cached.versions where best?.route.steps.isEmpty != true {
            // A plan has keys only for the version that it has verified, so it must not see the snapshots of others.
            var plan = try await planner.plan(verifying: version, among: [.known, .possible], memo: &memo)
            plan.expect(machinesKey, at: .machines, checking: .known)
            let routes = plan.routes(to: .start, from: cached.snapshots(of: version), records: version, under: Plan.cacheRules)
            guard let route = routes.first, let snapshot = route.snapshot, route.steps.count < best?.route.steps.count ?? .max
            else { continue }
            let mismatch = plan.mismatch(with: CompletedStep.all(in: History(lastRecord: version.last?.id), records: version))
            best = Match(route: route, snapshot: snapshot, mismatch: mismatch)
        }
        return best
    }

    private func resume(_ match: Match, of entry: LabCache.Entry) async throws -> Lookup {
        let cachedSteps = lab.topology.setup.count - match.route.steps.count
        announce(entry, setupSteps: cachedSteps, before: match.mismatch)
        do {
            try await restore(match, of: entry)
            let reason = match.mismatch?.description ?? "step \(cachedSteps + 1) of the set-up was not cached"
            return Lookup(route: match.route, built: entry.parked.note.built, missReason: reason)
        } catch {
            var down = LabDown(lab.name, fleet: lab.fleet, store: lab.store, parallel: options.parallel)
            down.fillsCache = false
            try await uninterrupted { [down] in
                _ = try await down.run()
                try await cache.parking.evict { $0.id == entry.parked.id }
            }
            try Task.checkCancellation()
            return miss("its entry does not resume: \("\(error)".nonEmptyLines.first ?? "")")
        }
    }

    /// Unparks the machines at a snapshot. After a failure, the lab has to be taken down.
    private func restore(_ match: Match, of entry: LabCache.Entry) async throws {
        let snapshot = match.snapshot
        let definition = LabTransition.Definition(lab, machineSettings: MachineSettingsRecord.all(of: lab))
        try lab.record(.unparkingStarted(definition, entry.lab, snapshot))
        for request in lab.requests { lab.events(.machine(request.name, "resuming")) }
        try await NetworkClosure(lab).apply()
        async let standIns = lab.hasEngines ? lab.fleet.images.standInNotice(for: lab.topology.imageOrder) : nil
        // The requests name the network only after it is closed.
        var requests = lab.requests
        for index in requests.indices { requests[index].isParkable = true }
        try await cache.parking.unpark(entry.parked, as: requests, at: snapshot.storedName, attachments: folder)
        try await images.restore(from: folder.appending(path: snapshot.storedName))
        let snapshots = SnapshotManager(lab.quiet, timeout: min(options.timeout, options.recoveryTimeout))
        try await snapshots.restore(snapshot)
        if !match.route.steps.isEmpty {
            for outdated in try await snapshots.prune(for: cache.retention(forNewVersionOf: entry)) {
                try? FileManager.default.removeItem(at: folder.appending(path: outdated.storedName))
            }
        }
        if lab.startsMaintenance(afterJumpFrom: entry.parked.note.built) { try await waitForMaintenance() }
        for request in requests { lab.events(.machineDone(request.name, "resumed")) }
        if let notice = await standIns { lab.events(.note(notice)) }
    }

    /// Waits for the daily jobs that the jump of a cloud image's clock has started, because they lock its packages.
    private func waitForMaintenance() async throws {
        let script = ShellScript(PackageResources.await_maintenance_sh).text
        try await forEachConcurrently(lab.systemMachines.sorted(), limit: 8) { [lab] machine in
            lab.events(.machine(machine, "waiting for the system's daily jobs"))
            _ = try await lab.fleet.shells.run(script, on: machine, input: nil, timeout: .seconds(600), output: { _, _ in })
        }
    }

    private func announce(_ entry: LabCache.Entry, setupSteps: Int, before mismatch: PlanMismatch?) {
        let position = setupSteps == 0 ? ", before its set-up" : ", after step \(setupSteps) of its set-up"
        let place = lab.topology.setup.isEmpty ? "" : position
        let age = Self.age(Date().timeIntervalSince(entry.parked.note.built))
        let change = mismatch.map { ", and \($0)" } ?? ""
        lab.events(.note("Resuming lab \"\(lab.name)\" from the cache\(place); it was built \(age) ago\(change)"))
    }

    private func miss(_ reason: String) -> Lookup {
        lab.events(.note("Lab \"\(lab.name)\" cannot come from the cache, because \(reason)"))
        return Lookup(missReason: reason)
    }

    private static func age(_ seconds: TimeInterval) -> String {
        let units: [(name: String, seconds: TimeInterval)] = [("day", 86400), ("hour", 3600), ("minute", 60)]
        let unit = units.first { seconds >= $0.seconds } ?? ("second", 1)
        return max(0, Int(seconds / unit.seconds)).counted(unit.name)
    }

    // MARK: Saving

    /// Saves the step that has just completed, if all earlier ones are cached. A failure only ends the caching.
    ///
    /// - Throws: `CancellationError`, or ``LabError`` if the lab's state cannot be read.
    func save(at position: Position) async throws {
        let state = try lab.state()
        let chain = state.chain
        guard state.cachedChain.count == chain.count - 1 else { return }
        do {
            if let obstacle = chain.last?.key.obstacle { throw LabError(obstacle) }
            try await takeSnapshot(of: chain.first?.machines, isFinal: chain.count == lab.topology.setup.count + 1)
        } catch {
            try Task.checkCancellation()
            let subject = position == .machines ? "the lab" : "step \(chain.count - 1) of the set-up"
            lab.events(.note("The cache cannot keep \(subject), because \(error)"))
        }
    }

    /// - Parameter isFinal: true if later starts will usually resume here.
    private func takeSnapshot(of machineIDs: [String]?, isFinal: Bool) async throws {
        let machines = try await lab.machines()
        guard machines.map({ $0.id ?? "" }).sorted() == machineIDs, machines.allSatisfy({ $0.state == .running }),
            try FaultList(lab).all().isEmpty
        else { throw LabError("it has added, removed, stopped or disturbed a machine") }
        let memory = lab.requests.map { UInt64($0.memoryMiB) << 20 }.reduce(0, +)
        guard try await cache.parking.trimParked(to: cache.limit, leaving: memory) else {
            throw LabError("the disk is nearly full")
        }
        lab.events(.machine("cache", "saving the machines"))
        defer { lab.events(.machineDone("cache", "finished")) }
        let request = SnapshotManager.Request(
            kind: .cache, name: Snapshot.uniqueName(for: .cache), waitsUntilIdle: isFinal, missReason: missReason)
        try await SnapshotManager(lab.quiet).take(request) { snapshot in
            try cache.parking.saveFiles(of: machines.map(\.name), at: snapshot.storedName)
            try await images.save(to: folder.appending(path: snapshot.storedName))
        }
    }
}
