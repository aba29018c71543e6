import Foundation
import LabFile

/// The stored state of a lab that is up, in `<store>/labs/NAME.json`. It changes only through ``apply(_:)``.
public struct LabState: Codable, Sendable, Equatable {
    public enum Phase: String, Codable, Sendable {
        /// The lab is coming up or rewinding, or that was interrupted. `lab up` repairs it.
        case incomplete
        case up
        /// The machines are moving into the cache or out of it. After an interruption, they can only be removed.
        case inTransit
    }

    public enum Lifetime: String, Codable, Sendable {
        case kept
        /// The command that has created the lab removes it at its end. If it is killed, the next one does.
        case temporary
    }

    /// The version of this file's format. Version 1 has no such key: see ``StoredLabState``.
    static let currentFormat = 2

    private(set) var format = currentFormat
    public let name: String
    public private(set) var file: String
    /// The text of the lab file when the lab came up, in case the file disappears.
    public private(set) var source: String
    public private(set) var settings = LabSettings()
    /// The machines that `lab down` removes.
    public private(set) var machines: [String] = []
    public private(set) var created = Date()
    public private(set) var phase = Phase.incomplete
    public private(set) var lifetime = Lifetime.kept
    /// Set before the machines are suspended, and cleared after they have resumed.
    public private(set) var suspension: Suspension?
    /// The settings with which each machine was created, as ``MachineSettingsRecord`` describes them. Nil in migrated files.
    private(set) var machineSettings: [String: [String: String]]?
    /// The machines whose own scripts have not run yet.
    private(set) var unprovisioned: [String] = []
    /// Nil until the machines can log in to each other.
    private(set) var logins: LoginKey?
    /// The steps that the machines hold now.
    private(set) var history = History()
    /// The records that ``history`` and the snapshots refer to.
    private(set) var records: [StepRecord] = []
    /// Includes incomplete ones. Checkpoints are in order of creation.
    private(set) var snapshots: [Snapshot] = []

    /// The key of the provisioning in ``machineSettings``.
    static let provisionKey = "provision"

    /// The digest of the provisioning that each machine has.
    var provisioning: [String: String] { machineSettings?.compactMapValues { $0[Self.provisionKey] } ?? [:] }

    /// The machines, and then each completed step of the set-up.
    var chain: [StepRecord] { records.chain(endingAt: history.lastRecord) }

    /// The cache's snapshots of the first steps of ``chain``, up to the first step that has none.
    var cachedChain: [Snapshot] {
        let saved = Dictionary(grouping: cacheSnapshots, by: \.history.lastRecord)
        return chain.prefix { saved[$0.id] != nil }.compactMap { saved[$0.id]?.last }
    }

    /// The entry that the lab leaves in the cache: earlier versions of its set-up, and then ``cachedChain``.
    var cached: CachedLab {
        let current = cachedChain
        let names = Set(current.map(\.name))
        let all = cacheSnapshots.filter { !names.contains($0.name) } + current
        let saved = Set(all.map(\.history.lastRecord))
        return CachedLab(steps: records.filter { saved.contains($0.id) }, snapshots: all)
    }

    private var cacheSnapshots: [Snapshot] { snapshots.filter { $0.kind == .cache && $0.isComplete } }

    /// True if only the command that holds the lab's lock has a use for it.
    public var isAbandonedIfUnlocked: Bool { lifetime == .temporary || phase == .inTransit }

    /// True if a test has changed the machines, so that no reset may return to their current state.
    public var hasHadTests: Bool { history.drift == .tests }

    /// Returns the complete snapshot with this name.
    func snapshot(_ name: String) -> Snapshot? { snapshots.first { $0.name == name && $0.isComplete } }

    /// Returns true if the lab came up from this file, under any of its paths.
    func isFrom(_ other: URL) -> Bool {
        URL(filePath: file).resolvingSymlinksInPath().path == other.resolvingSymlinksInPath().path
    }

    /// Reads the topology from the lab file, or from ``source`` if the file is missing, invalid or of another lab.
    public func topology() throws -> Topology {
        if let (topology, _, _) = try? TopologyReader.read(file: URL(filePath: file)), topology.name == name { return topology }
        let (topology, diagnostics) = TopologyReader.read(source)
        guard let topology else { throw InvalidLabFile(file: file, diagnostics: diagnostics) }
        return topology
    }
}

// MARK: Transitions

extension LabState {
    mutating func apply(_ transition: LabTransition) {
        switch transition {
        case .upStarted(let definition): start(definition)
        case .machinesReady:
            unprovisioned = []
            suspension = nil
        case .upRolledBack(let previous, let leftovers):
            self = previous
            add(machines: leftovers)
        case .machineAdded(let name): add(machines: [name])
        case .removalStarted:
            phase = .incomplete
            expire(snapshots.map(\.name))
        case .removalFinished:
            history = History()
            removeUnusedRecords()
        case .settingsChanged(let settings): self.settings = settings
        case .loginsChanged(let logins): self.logins = logins
        case .suspensionChanged(let suspension): self.suspension = suspension
        case .provisioningStarted(let settings):
            machineSettings = settings
            let current = provisioning
            for index in snapshots.indices where snapshots[index].provisioning.isEmpty {
                snapshots[index].provisioning = current
            }
        case .provisioningChanged(let machine, let digest): machineSettings?[machine]?[Self.provisionKey] = digest
        case .provisioningFinished(let machine): unprovisioned.removeAll { $0 == machine }
        case .labReady: phase = .up
        case .setupStepStarted: phase = .incomplete
        case .stepCompleted(let record): complete(record)
        case .scenarioStopped(let scenario, let drift):
            history.scenario = scenario
            history.drift = drift
        case .drifted(let drift): history.drift = max(history.drift, drift)
        case .baselineAdopted: history.drift = min(history.drift, .steps)
        case .snapshotStarted(let snapshot): snapshots.append(snapshot)
        case .snapshotFinished(var snapshot, let lifetime):
            snapshots.removeAll { $0.storedName == snapshot.storedName && !$0.isComplete }
            expire([snapshot.name])
            snapshot.isComplete = true
            snapshots.append(snapshot)
            self.lifetime = lifetime
        case .snapshotsExpired(let names): expire(names)
        case .snapshotRemoved(let storedName):
            snapshots.removeAll { $0.storedName == storedName && !$0.isComplete }
            removeUnusedRecords()
        case .rewindStarted(let snapshot): startRewind(to: snapshot)
        case .machinesRestored(let snapshot):
            phase = .incomplete
            suspension = nil
            history = snapshot.history
            removeUnusedRecords()
        case .parkingStarted: phase = .inTransit
        case .unparkingStarted(let definition, let cached, let snapshot):
            start(definition)
            phase = .inTransit
            records = cached.steps
            snapshots = cached.snapshots
            history = snapshot.history
            logins = chain.last?.logins
        }
    }

    private mutating func start(_ definition: LabTransition.Definition) {
        file = definition.file
        source = definition.source
        settings = definition.settings
        lifetime = definition.lifetime
        machineSettings = definition.machineSettings
        unprovisioned = definition.unprovisioned
        add(machines: definition.machines)
        phase = .incomplete
    }

    private mutating func add(machines names: [String]) {
        machines += names.filter { !machines.contains($0) }
    }

    private mutating func complete(_ record: StepRecord) {
        if let outputs = record.observed?.outputs, !outputs.isEmpty {
            let earlier = Set(chain.map(\.id))
            for index in records.indices where earlier.contains(records[index].id) {
                records[index].observed?.laterOutputs.formUnion(outputs)
            }
        }
        history.lastRecord = records.add(record, after: history.lastRecord)
        // A set-up step that follows a scenario leaves that out of order.
        if history.scenario.progress.step > 0 { history.drift = max(history.drift, .steps) }
        history.scenario = ScenarioRecord()
    }

    /// Claims only the steps that both states have, because an interruption leaves a mix of them.
    private mutating func startRewind(to snapshot: Snapshot) {
        let shared = zip(chain, records.chain(endingAt: snapshot.history.lastRecord)).prefix { $0.id == $1.id }
        history = History(lastRecord: shared.last?.0.id, drift: max(history.drift, snapshot.history.drift, .steps))
        for (machine, digest) in snapshot.provisioning { machineSettings?[machine]?[Self.provisionKey] = digest }
        if phase == .up { phase = .incomplete }
    }

    private mutating func expire(_ names: [String]) {
        for index in snapshots.indices where names.contains(snapshots[index].name) { snapshots[index].isComplete = false }
    }

    private mutating func removeUnusedRecords() {
        var used = Set(([history] + snapshots.map(\.history)).compactMap(\.lastRecord))
        // A record follows its parent.
        for record in records.reversed() where used.contains(record.id) {
            if let parent = record.parent { used.insert(parent) }
        }
        records.removeAll { !used.contains($0.id) }
    }
}
