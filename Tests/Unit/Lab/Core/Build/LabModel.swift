import Foundation
import LabFakes
import SeededRandom
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

/// A user who edits a lab and runs commands at random, on one machine whose journal shows which steps it holds.
///
/// Every command in the lab file is unique: `setup N` or `step N`. A test script adds `test` to the journal.
final class LabModel {
    private final class Shared: Sendable {
        let fleet = Mutex<FakeFleet?>(nil)
        let failingCommand = Mutex<String?>(nil)
        /// The journal that each test script of the current run has found.
        let seenByTests = Mutex<[[String]]>([])
    }

    /// The checks that have applied, which show that a search has reached their cases.
    private(set) var appliedChecks: Set<String> = []
    private var log: [String] = []
    private let shared = Shared()
    private let fixture: LabFixture
    private let parking: FakeParking
    private let isLight: Bool
    private let seed: UInt64
    private var random: SeededRandom
    private var setup = ["setup 1"]
    private var steps = ["step 2", "step 3"]
    private var memory = 512
    private var nextNumber = 4
    /// All versions of the lab file, by which keys are translated back into commands.
    private var versions: [Topology] = []
    /// True after a rewind has failed, until the next new machine. The record may then claim less than the machine holds.
    private var mayUnderclaim = false

    init(seed: UInt64, isLight: Bool) throws {
        self.isLight = isLight
        random = SeededRandom(seed: seed)
        self.seed = seed
        let fleet = FakeFleet(
            onMachine: { [shared] _, command in CommandResult(status: shared.failingCommand.withLock { $0 } == command ? 1 : 0) },
            onHost: { [shared] command in
                guard command.contains("test.sh"), let fleet = shared.fleet.withLock({ $0 }) else {
                    return CommandResult(status: 0)
                }
                shared.seenByTests.withLock { $0.append(Self.journal(of: fleet)) }
                fleet.state.withLock { $0.journals["a", default: []].append("test") }
                return CommandResult(status: 0)
            })
        shared.fleet.withLock { $0 = fleet }
        fixture = LabFixture(fleet)
        parking = FakeParking(for: fleet, store: fixture.store.machines)
        try FileManager.default.createDirectory(at: fixture.root, withIntermediateDirectories: true)
    }

    deinit {
        shared.fleet.withLock { $0 = nil }
        fixture.end()
    }

    private static func journal(of fleet: FakeFleet) -> [String] {
        fleet.state.withLock { $0.journals["a", default: []] }.filter {
            $0.wholeMatch(of: #/(setup|step) \d+|test|adopted|mine/#) != nil
        }
    }

    private var journal: [String] { Self.journal(of: fixture.fleet) }
    private var state: LabState? { try? fixture.store.load("m") }
    private var context: Comment { "seed \(seed)\n\(log.suffix(25).joined(separator: "\n"))\njournal: \(journal)" }

    // MARK: Commands

    func takeRandomAction() async throws {
        let lab = try workspace()
        let fault =
            chance(0.12)
            ? ["checkpoint", "rewind", "removeCheckpoint", "remove", pick(setup + steps) ?? ""].randomElement(using: &random)
            : nil
        fixture.fleet.state.withLock { $0.failing = fault.map { [$0] } ?? [] }
        fixture.fleet.state.withLock { $0.failingRemoves = fault == "remove" ? ["a": 1] : [:] }
        shared.failingCommand.withLock { $0 = fault }
        if let fault { log.append("with a failing \(fault):") }
        if fault == "rewind" { mayUnderclaim = true }
        do {
            switch Int.random(in: 0..<24, using: &random) {
            case 0..<3: try await up(lab)
            case 3..<7: edit()
            case 7..<12: try await run(lab)
            case 12..<14: try await checkpoint(lab)
            case 14..<16: try await rewind(lab)
            case 16..<18: try await reset(lab)
            case 18..<22: try await debug(lab)
            default: try await down()
            }
        } catch {
            log.append("  failed: \("\(error)".prefix(100))")
            if fault == nil { expectRefusal(error) }
        }
        try checkRecord()
    }

    private func up(_ lab: Workspace) async throws {
        log.append("up")
        let summary = try await LabBuilder(lab).reach(.start).summary
        if summary.isFromCache { appliedChecks.insert("cache hit") }
        expectCurrentSetup(in: journal)
    }

    private func edit() {
        switch Int.random(in: 0..<10, using: &random) {
        case 0: memory += 1
        case 1..<4: setup = edited(setup, prefix: "setup")
        case 4: setup = pick(versions.suffix(6).map { $0.setup.map(\.step.name) }) ?? setup
        default: steps = edited(steps, prefix: "step")
        }
        log.append("edit: \(memory) \(setup) \(steps)")
    }

    private func edited(_ commands: [String], prefix: String) -> [String] {
        nextNumber += 1
        var commands = commands
        guard let index = commands.indices.randomElement(using: &random), commands.count > 2 || chance(0.5) else {
            return commands + ["\(prefix) \(nextNumber)"]
        }
        commands.replaceSubrange(index...index, with: chance(0.6) ? ["\(prefix) \(nextNumber)"] : [])
        return commands
    }

    /// Saves a checkpoint before each step, or continues from one, often after an edit.
    private func debug(_ lab: Workspace) async throws {
        guard let from = pick(checkpointNames.filter { $0.hasPrefix("step-") }) else {
            return try await run(lab, createsCheckpoints: true)
        }
        if chance(0.5) { edit() }
        if chance(0.2) { try await up(workspace()) }
        try await run(workspace(), from: from)
    }

    private func run(_ lab: Workspace, createsCheckpoints: Bool = false, from: String? = nil) async throws {
        let scripts = Array(repeating: fixture.root.appending(path: "test.sh"), count: pick([0, 0, 1, 3]) ?? 0)
        let runner = ScenarioRun.Options(createsCheckpoints: createsCheckpoints, scripts: scripts)
        var options = LabRun.Options(runner: runner, keepsLab: chance(0.7), from: from)
        options.isInPlace = chance(0.5)
        log.append(
            "run: \(scripts.count) tests, from \(from ?? "-"), checkpoints \(options.runner.createsCheckpoints), "
                + "keep \(options.keepsLab), in place \(options.isInPlace)")
        if options.runner.createsCheckpoints {
            fixture.fleet.state.withLock { $0.journals["a"] = $0.journals["a"]?.map { $0 == "test" ? "adopted" : $0 } }
        }
        shared.seenByTests.withLock { $0 = [] }
        // The user's own work, which only a requested rewind or --in-place may discard.
        let protectsWork = from == nil && !options.isInPlace && !fixture.fleet.names.isEmpty && chance(0.5)
        if protectsWork { fixture.fleet.state.withLock { $0.journals["a", default: []].append("mine") } }
        let work = journal.count { $0 == "mine" }
        let report = try await LabRun(lab, options: options).run()
        if protectsWork { #expect(journal.count { $0 == "mine" } == work, context) }
        log.append("  \(report.results.map(\.verdict.name))")

        for (index, seen) in shared.seenByTests.withLock({ $0 }).enumerated() {
            expectCurrentSetup(in: seen)
            expectCurrentSteps(atEndOf: seen)
            guard index > 0 else { continue }
            #expect(!seen.contains("test"), context)
            appliedChecks.insert("reset between tests")
        }
        guard from != nil, report.exitStatus == 0 else { return }
        expectCurrentSetup(in: journal)
        expectCurrentSteps(atEndOf: journal.filter { $0 != "test" })
        appliedChecks.insert("run from a checkpoint")
    }

    private func checkpoint(_ lab: Workspace) async throws {
        let name = pick(["one", "two"]) ?? ""
        log.append("checkpoint \(name)")
        try await SnapshotManager(lab).create(name, replaces: true)
    }

    private func rewind(_ lab: Workspace) async throws {
        guard let name = pick(checkpointNames) else { return }
        log.append("rewind \(name)")
        _ = try await SnapshotManager(lab).rewind(to: name)
        appliedChecks.insert("rewind")
    }

    /// Does what a test of `lab run -- COMMAND` does, after a run has verified the lab.
    private func reset(_ lab: Workspace) async throws {
        log.append("reset")
        try await LabBuilder(lab).reach(.start)
        _ = try await LabBuilder(lab.within(RunScope(.owned))).resetForTest()
        expectCurrentSetup(in: journal)
        #expect(!journal.contains("test"), context)
        expectCurrentSteps(atEndOf: journal)
        appliedChecks.insert("reset")
    }

    private func down() async throws {
        log.append("down")
        _ = try await fixture.down("m")
        #expect(fixture.fleet.names.isEmpty && state == nil, context)
    }

    // MARK: Invariants

    private func checkRecord() throws {
        guard let state else {
            mayUnderclaim = false
            return #expect(fixture.fleet.names.isEmpty, context)
        }
        let claimedSetup = try state.chain.dropFirst().map { try #require(command(ofSetup: $0.key), context) }
        let scenario = state.history.scenario
        let claimedSteps = try (0..<scenario.progress.step).map { try #require(command(at: $0, of: scenario.key), context) }
        let heldSetup = journal.filter { $0.hasPrefix("setup") }
        #expect(mayUnderclaim ? Set(claimedSetup).isSubset(of: heldSetup) : claimedSetup == heldSetup, context)
        if journal.contains("test") { #expect(state.history.drift == .tests, context) }
        if state.history.drift == .none {
            #expect(journal.filter { $0 != "mine" } == claimedSetup + claimedSteps, context)
            appliedChecks.insert(claimedSteps.isEmpty ? "exact set-up" : "exact scenario")
        }
        let histories = [state.history] + state.snapshots.map(\.history)
        let used = Set(histories.flatMap { state.records.chain(endingAt: $0.lastRecord).map(\.id) })
        #expect(mayUnderclaim || used.count == state.records.count, "a record has leaked\n\(context)")
        let stored = Set(fixture.fleet.state.withLock { $0.checkpoints.keys })
        #expect(stored.isSubset(of: state.snapshots.map(\.storedName)), "a snapshot has leaked\n\(context)")
        #expect(stored.isSuperset(of: state.snapshots.filter(\.isComplete).map(\.storedName)), "a snapshot is lost\n\(context)")
    }

    private func expectCurrentSteps(atEndOf journal: [String]) { #expect(Array(journal.suffix(steps.count)) == steps, context) }

    private func expectCurrentSetup(in journal: [String]) {
        let held = journal.filter { $0.hasPrefix("setup") }
        #expect(mayUnderclaim ? Set(setup).isSubset(of: held) : held == setup, context)
    }

    /// Without a fault, a command may only fail because the lab is down, outdated, or has lost its machine.
    private func expectRefusal(_ error: any Error) {
        let isMachineless = state != nil && fixture.fleet.names.isEmpty
        #expect([.notUp, .outdated].contains((error as? LabError)?.code) || isMachineless, "\(error)\n\(context)")
    }

    private func command(ofSetup key: StepKey) -> String? {
        versions.lazy.flatMap(\.setup).first { setup in
            var candidate = StepKey()
            candidate.add(StepKey.definitionInput, setup.definition)
            return candidate.changes(since: key.restricted(to: candidate)).isEmpty
        }?.step.name
    }

    private func command(at index: Int, of key: StepKey) -> String? {
        versions.lazy.flatMap(\.steps).first { step in
            var candidate = StepKey()
            candidate.add(step, number: index + 1)
            return candidate.changes(since: key.restricted(to: candidate)).isEmpty
        }?.name
    }

    // MARK: Helpers

    private func workspace() throws -> Workspace {
        func list(_ key: String, _ commands: [String]) -> String {
            commands.isEmpty ? "" : "\(key):\n" + commands.map { "  - {name: \($0), on: a, run: \($0)}\n" }.joined()
        }
        let text = "name: m\nmachines: {a: {role: none, memory: \(memory)}}\n" + list("setup", setup) + list("steps", steps)
        var lab = try fixture.workspace(text)
        lab.setLight(isLight)
        if versions.last?.allSteps.map(\.name) != setup + steps { versions.append(lab.topology) }
        return lab
    }

    private var checkpointNames: [String] { state?.snapshots.filter { $0.isComplete && $0.kind.isCheckpoint }.map(\.name) ?? [] }

    private func chance(_ probability: Double) -> Bool { Double.random(in: 0..<1, using: &random) < probability }

    private func pick<Value>(_ values: [Value]) -> Value? { values.randomElement(using: &random) }
}
