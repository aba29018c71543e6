import Foundation
import LabFile

/// A lab's state in format 1, which 9c9f9315 and all earlier releases wrote. Each of them added keys, so most are optional.
struct StoredLabState: Decodable {
    private struct Fields: Decodable {
        let name: String
        let file: String
        let source: String
        let settings: LabSettings?
        let hasRunTests: Bool?
        let machines: [String]
        let created: Date
        let isComplete: Bool
        let isTemporary: Bool?
        let isInTransit: Bool?
        let checkpoints: [StoredCheckpoint]?
        let suspension: Suspension?
        let machineSettings: [String: [String: String]]?
        let unprovisioned: [String]?
        let logins: LoginKey?
        let stages: [StoredStage]?
    }

    let migrated: LabState

    init(from decoder: any Decoder) throws {
        let old = try Fields(from: decoder)
        let settings = try old.settings ?? StoredLabSettings(from: decoder).migrated
        // Format 1 does not record the scenario. If it has no flag either, a test may have changed the machines.
        let drift: Drift = old.hasRunTests == false ? .steps : .tests
        var migration = HistoryMigration(stages: old.stages ?? [], drift: drift, source: old.source, seed: settings.seed)
        let snapshots = migration.snapshots(from: old.checkpoints ?? [])
        let phase: LabState.Phase = old.isComplete ? .up : .incomplete
        migrated = LabState(
            name: old.name, file: old.file, source: old.source, settings: settings, machines: old.machines, created: old.created,
            phase: old.isInTransit == true ? .inTransit : phase, lifetime: old.isTemporary == true ? .temporary : .kept,
            suspension: old.suspension, machineSettings: old.machineSettings, unprovisioned: old.unprovisioned ?? [],
            logins: old.logins, history: migration.current, records: migration.records, snapshots: snapshots)
    }
}

/// A cache entry in format 1.
struct StoredCachedLab: Decodable {
    private let stages: [StoredStage]
    private let checkpoints: [StoredCheckpoint]

    var migrated: CachedLab {
        var migration = HistoryMigration(stages: stages, drift: .none, source: "", seed: nil)
        let snapshots = migration.snapshots(from: checkpoints)
        return CachedLab(steps: migration.records, snapshots: snapshots)
    }
}

private struct StoredStage: Decodable, Equatable {
    let key: StepKey
    let observed: ObservedFiles?
    let machines: [String]
    let captured: [String: String]
    let session: String
    let loadedImages: [String]
    let logins: LoginKey?
    /// The name of the stage's checkpoint in the cache.
    let checkpoint: String?
}

private struct StoredCheckpoint: Decodable {
    let name: String
    let created: Date
    let processor: String?
    let machines: [Snapshot.Machine]
    let progress: ScenarioProgress?
    let swarm: RecoveryTarget?
    let faults: [ActiveFault]?
    let unresponsive: [String]?
    let fleetName: String?
    /// Nil if it is the lab's, like `stages`.
    let source: String?
    let stages: [StoredStage]?
    let files: [String: String]?
    let provisioning: [String: String]?
    let mountedNodes: [String]?
    let isComplete: Bool

    /// Format 1 tells the kinds apart by name.
    var kind: Snapshot.Kind {
        if name.wholeMatch(of: #/cache-[0-9a-f]{12}/#) != nil { return .cache }
        if name.wholeMatch(of: #/restart-[0-9a-f]{12}/#) != nil { return .restart }
        guard progress != nil else { return .manual }
        return Names.isStepCheckpoint(name) ? .step : .declared
    }
}

/// Converts lists of stages into a tree of records, and the lab files of checkpoints into keys.
private struct HistoryMigration {
    private(set) var records: [StepRecord] = []
    private(set) var current = History()
    private let source: String
    private let seed: Int?
    /// The IDs of the records, by the names of their checkpoints in the cache.
    private var cachedRecords: [String: Int] = [:]
    private var topologies: [String: Topology?] = [:]

    init(stages: [StoredStage], drift: Drift, source: String, seed: Int?) {
        self.source = source
        self.seed = seed
        current = History(lastRecord: add(stages), drift: drift)
    }

    mutating func snapshots(from checkpoints: [StoredCheckpoint]) -> [Snapshot] {
        // Only the stages of another checkpoint may name one of the cache.
        let lastRecords = checkpoints.map { checkpoint in checkpoint.stages.map { add($0) } ?? current.lastRecord }
        return zip(checkpoints, lastRecords).map { old, lastRecord in
            Snapshot(
                name: old.name, kind: old.kind, storedName: old.fleetName ?? old.name, created: old.created,
                machines: old.machines, history: history(of: old, after: lastRecord), processor: old.processor, swarm: old.swarm,
                faults: old.faults ?? [], unresponsive: old.unresponsive ?? [], provisioning: old.provisioning ?? [:],
                mountedNodes: old.mountedNodes, isComplete: old.isComplete)
        }
    }

    private mutating func history(of checkpoint: StoredCheckpoint, after lastRecord: Int?) -> History {
        guard checkpoint.kind != .cache else { return History(lastRecord: cachedRecords[checkpoint.name]) }
        guard let progress = checkpoint.progress else { return History(lastRecord: lastRecord, drift: current.drift) }
        // A lab file that this release rejects has no steps to compare.
        let topology = topology(checkpoint.source ?? source) ?? Topology(name: "", machines: [])
        let scenario = ScenarioRecord(progress, of: topology, files: checkpoint.files ?? [:], run: "")
        return History(lastRecord: lastRecord, scenario: scenario, drift: .steps)
    }

    private mutating func topology(_ source: String) -> Topology? {
        if let known = topologies[source] { return known }
        let topology = TopologyReader.read(source).topology.map { file in seed.map(file.drawn) ?? file }
        topologies[source] = topology
        return topology
    }

    /// Returns the ID of the last stage's record. Stages that an earlier list has added are shared.
    private mutating func add(_ stages: [StoredStage]) -> Int? {
        var last: Int?
        for stage in stages {
            let record = StepRecord(
                key: stage.key, observed: stage.observed, machines: stage.machines, captured: stage.captured,
                session: stage.session, loadedImages: stage.loadedImages, logins: stage.logins)
            let shared = records.first {
                $0.parent == last && $0.key == record.key && $0.captured == record.captured && $0.session == record.session
            }
            let id = shared?.id ?? records.add(record, after: last)
            if let name = stage.checkpoint { cachedRecords[name] = id }
            last = id
        }
        return last
    }
}
