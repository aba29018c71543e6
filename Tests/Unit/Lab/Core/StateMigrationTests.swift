import Checkout
import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

/// The last files of format 1, recorded on real machines. Private keys and most environment variables were removed.
@Suite struct StateMigrationTests {
    private func recording(_ name: String) -> URL { Checkout.file("Tests/Unit/Lab/Core/Recorded/6184bc8e.\(name).json") }

    private func load(_ name: String, as lab: String, in fixture: LabFixture) throws -> LabState {
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        try FileManager.default.copyItem(at: recording(name), to: fixture.store.file(lab))
        return try fixture.store.loadUp(lab)
    }

    /// The lab ran with `--checkpoint-steps`, and got a third set-up step between the checkpoints `mine` and `later`.
    @Test func `each checkpoint keeps its kind, its position and its set-up`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let state = try load("checkpoints", as: "shop", in: fixture)
        let described = state.snapshots.map { snapshot in
            let position = CompletedStep.all(in: snapshot.history, records: state.records).map(\.position)
            return "\(snapshot.kind) \(position.count { $0 <= .start } - 1)+\(position.last?.scenarioSteps ?? 0)"
        }
        #expect(
            described == [
                "cache 0+0", "cache 1+0", "cache 2+0", "step 2+0", "step 2+1", "declared 2+2", "step 2+2", "step 2+3",
                "manual 2+0",
                "manual 3+0",
            ])
        #expect(state.records.count == 4 && state.chain.count == 4 && state.cached.steps.count == 3)
        #expect(state.chain.last?.captured == ["token": "T-1"])
        #expect(state.snapshot("step-4")?.progress?.session?.contains("GREETING") == true)
        #expect(state.phase == .up && state.lifetime == .kept && state.history.drift == .steps)

        try fixture.store.write(state)
        #expect(try fixture.store.load("shop") == state)
    }

    @Test(arguments: [
        ("name: paint", "name: renamed", []), ("echo last", "echo final", []),
        ("colour: red", "colour: blue", ["the constant colour"]),
        ("${colour} ${token}", "${token} ${colour}", ["step 1"]),
    ])
    func `a checkpoint of a run still knows which edits concern it`(old: String, new: String, changes: [String]) throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let state = try load("checkpoints", as: "shop", in: fixture)
        let scenario = try #require(state.snapshot("step-3")).history.scenario
        let planner = Planner(try fixture.workspace(state.source.replacing(old, with: new)))
        #expect(planner.currentKey(of: scenario).changes(since: scenario.key) == changes)
        #expect(state.snapshot("step-4")?.history.scenario.key.contains("/run/shop/check.sh") == true)
    }

    @Test func `the disks for a reset stay hidden, and a tested lab stays tested`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let state = try load("restart", as: "light", in: fixture)
        #expect(state.snapshots.map(\.kind) == [.restart])
        #expect(Retention.newRun.expired(in: state) == state.snapshots)
        #expect(state.history.drift == .tests)
    }

    @Test func `a cache entry has a snapshot for each step`() throws {
        let cached = try CachedLab(json: Data(contentsOf: recording("cache")))
        #expect(cached.steps.count == 3 && cached.steps[0].key.contains("the program lab"))
        #expect(cached.snapshots.map(\.history.lastRecord) == cached.steps.map(\.id))
        #expect(try CachedLab(json: JSONEncoder().encode(cached)) == cached)
    }

    @Test func `a state of a newer format is left alone`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        try Data(#"{"format": 3}"#.utf8).write(to: fixture.store.file("shop"))
        let error = #expect(throws: LabError.self) { try fixture.store.record(.labReady, for: "shop") }
        #expect(error?.description.contains("Use the release of Swarmlab that has written it") == true)
    }
}
