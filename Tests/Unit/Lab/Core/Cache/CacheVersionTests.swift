import Foundation
import LabFakes
import MachineHost
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct CacheVersionTests {
    private func listing(of project: CachedProject) throws -> CacheListing {
        try #require(CacheListing.all(in: project.fixture.store.machines).first)
    }

    /// Runs the lab with another content of the file that step 2 reads, and returns the number of steps that have run.
    @discardableResult
    private func cycle(_ project: CachedProject, role: String) async throws -> Int {
        try project.write("roles/web/main.yml", role)
        return try await project.cycle().setupSteps
    }

    @Test func `undoing an edit is a hit`() async throws {
        let project = try CachedProject()
        var steps: [Int] = []
        for role in ["one", "two", "one", "two"] { steps.append(try await cycle(project, role: role)) }
        #expect(steps == [3, 2, 0, 0])
        #expect(try listing(of: project).versions == 2)
    }

    @Test func `undoing an edit that has failed is a hit`() async throws {
        let project = try CachedProject()
        try await project.cycle()
        try project.edit("x.yaml", "last ${painted}", "false")
        await #expect(throws: LabError.self) { try await project.up() }
        try project.write("x.yaml", CachedProject.lab)
        #expect(try await project.up().setupSteps == 0)
    }

    @Test func `a later step of another version is verified, too`() async throws {
        let project = try CachedProject()
        try await cycle(project, role: "one")
        try await cycle(project, role: "two")
        try project.edit("x.yaml", "last $", "final $")
        #expect(try await cycle(project, role: "one") == 1)
        #expect(project.said.contains("in step 3 of the set-up, its text has changed"))
    }

    @Test func `the least recently used version makes room`() async throws {
        let project = try CachedProject()
        for role in ["1", "2", "3", "4", "5", "1", "6"] { try await cycle(project, role: role) }
        #expect(try listing(of: project).versions == LabCache.maxVersions)
        #expect(try await cycle(project, role: "1") == 0)
        #expect(try await cycle(project, role: "3") == 0)
        #expect(try await cycle(project, role: "2") == 2)
    }

    @Test func `an entry that takes half of the cache does not grow`() async throws {
        let project = try CachedProject()
        try await cycle(project, role: "one")
        let entry = try #require(project.entries.first)
        var note = entry.note
        note.size = 11 << 30
        try ParkingLot.write(note, in: entry.folder)
        try await cycle(project, role: "two")
        #expect(try listing(of: project).versions == 1)
    }

    @Test func `the last miss is known while the lab is up, and after a hit`() async throws {
        let project = try CachedProject()
        try await project.cycle()
        #expect(try listing(of: project).lastMiss?.reason == "the lab had no entry")
        try project.edit("play.sh", "-s", "-f")
        try await project.up()
        #expect(try listing(of: project).isInUse)
        #expect(try listing(of: project).lastMiss?.reason == "in step 2 of the set-up, play.sh has changed")
        try await project.down()
        try await project.cycle()
        #expect(try !listing(of: project).isInUse)
        #expect(try listing(of: project).lastMiss?.reason == "in step 2 of the set-up, play.sh has changed")
    }
}
