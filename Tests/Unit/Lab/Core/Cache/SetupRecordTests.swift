import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

/// The record of completed set-up steps, which has to rewind with the machines.
@Suite struct SetupRecordTests {
    private func append(to project: CachedProject) async throws {
        try project.edit("x.yaml", "steps:", "  - {on: worker-1, run: appended}\nsteps:")
        #expect(try await project.up().setupSteps == 1)
    }

    @Test func `lab up repeats a set-up step that a rewind has undone`() async throws {
        let project = try CachedProject()
        try await project.up()
        try await SnapshotManager(project.workspace()).create("before")
        try await append(to: project)
        let checkpoints = try SnapshotManager(project.workspace())
        try await checkpoints.create("after")

        _ = try await checkpoints.rewind(to: "before")
        _ = try await checkpoints.rewind(to: "after")
        #expect(try await project.up().isNothing)
        _ = try await checkpoints.rewind(to: "before")
        #expect(try await project.up().setupSteps == 1)
    }

    @Test func `a reset keeps a set-up step that is newer than its checkpoint`() async throws {
        let project = try CachedProject()
        let run = RunScope(.borrowed)
        let lab = try project.workspace().within(run)
        try await ResetPoints(lab).save(LabBuilder(lab).reach(.start))
        try await ResetPoints(lab).save(LabBuilder(lab).reach(.step(1)))
        try await append(to: project)
        let before = project.fixture.fleet.calls.count

        for _ in 1...2 { #expect(try await LabBuilder(project.workspace().within(run)).resetForTest().method == .rewind) }
        let commands = project.fixture.fleet.calls.dropFirst(before).filter { $0.contains("appended") || $0.contains("test red") }
        #expect(commands == ["worker-1$ appended", "manager-1$ test red"])
        #expect(try await project.up().isNothing)
    }

    @Test func `a run does not continue from a checkpoint that lacks a set-up step`() async throws {
        let project = try CachedProject()
        _ = try await LabRun(project.workspace(), options: .init(runner: .init(createsCheckpoints: true))).run()
        try await append(to: project)
        let error = await #expect(throws: LabError.self) {
            try await LabRun(project.workspace(), options: .init(from: "step-1")).run()
        }
        #expect(error?.description.contains("created before these were edited: the set-up") == true)
    }
}
