import Foundation
import LabFakes
import MachineHost
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct LabCacheTests {
    @Test func theSecondStartResumesWithTheValuesAndTheSessionOfTheSetup() async throws {
        let project = try CachedProject()
        #expect(try await project.cycle().setupSteps == 3)
        #expect(project.fixture.fleet.names.isEmpty)
        try project.edit("x.yaml", "steps:\n", "steps:\n  - {on: host, run: 'test $PLAYED = yes'}\n")
        let before = project.fixture.fleet.calls.count

        let report = try await LabRun(project.workspace(), options: .init(up: .init(timeout: .seconds(2)))).run()

        let calls = project.fixture.fleet.calls.dropFirst(before)
        #expect(report.results.map(\.verdict) == [.passed, .passed])
        #expect(calls.contains("manager-1$ test red"))
        #expect(!calls.contains { $0.hasPrefix("create") || $0.contains("paint") })
        #expect(project.said.contains("from the cache, after step 3 of its set-up; it was built"))
        #expect(project.entries.count == 1)
    }

    @Test(arguments: [
        ("memory: 512", "memory: 640", "memory"), ("memory: 512", "memory: 512, cpus: 2", "cpus"),
        ("memory: 512", "memory: 512, disk: 30G", "disk"), ("memory: 512", "memory: 512, disks: [1G]", "disks"),
        ("zone: a", "zone: b", "labels"), ("workers: 1", "workers: 2", "availability"),
        ("memory: 512", "memory: 512, availability: drain", "availability"),
        ("memory: 512", "memory: 512, provision: {packages: [jq]}", "provision"),
        ("memory: 512", "memory: 512, engine: {labels: {a: b}}", "engine.labels"),
        ("name: shop", "name: shop\norchestrator: engine", "orchestrator"),
        ("name: shop", "name: shop\nfaithful: false", "faithful"),
        ("name: shop", "name: shop\nallow: none", "allow"), ("name: shop", "name: shop\nnetwork: 10.9.8.0/24", "network"),
        ("name: shop", "name: shop\nstandIns: true", "standIns"),
    ])
    func anEditOfTheMachinesIsAMissThatNamesIt(old: String, new: String, name: String) async throws {
        let project = try CachedProject()
        try await project.cycle()
        try project.edit("x.yaml", old, new)
        let summary = try await project.up()
        #expect(!summary.isFromCache && summary.setupSteps == 3)
        #expect(project.said.contains("cannot come from the cache, because \(name)"))
    }

    @Test(arguments: [
        ("x.yaml", "colour: red", "colour: blue", 3, "the constant colour has"),
        ("x.yaml", "paint (.*)", "paint (.+)", 3, "its text has"), ("roles/web/main.yml", "one", "two", 2, "roles/ has"),
        ("play.sh", "-s", "-f", 2, "play.sh has"), ("x.yaml", "last $", "final $", 1, "in step 3 of the set-up, its text has"),
        ("x.yaml", "steps:", "  - {wait: 1ms}\nsteps:", 1, "after step 3"),
        ("x.yaml", "  - {on: worker-1, run: \"last ${painted}\"}\n", "", 0, "step 3 of the set-up was removed"),
    ])
    func anEditOfTheSetupResumesBeforeThatStep(file: String, old: String, new: String, repeated: Int, phrase: String) async throws
    {
        let project = try CachedProject()
        try await project.cycle()
        try project.edit(file, old, new)
        let summary = try await project.cycle()
        #expect(summary.isFromCache && summary.setupSteps == repeated)
        #expect(project.said.contains(phrase))
        #expect(try await project.up().setupSteps == 0)
    }

    @Test(arguments: [
        ("setup:\n", "setup: # once\n"), ("test ${painted}", "try ${painted}"), ("unused: one", "unused: two"),
        ("{on: worker-1, run: \"last ${painted}\"}", "on: worker-1\n    run: last ${painted}"),
        ("name: shop", "name: shop\ndescription: A shop"),
    ])
    func otherEditsAreHits(old: String, new: String) async throws {
        let project = try CachedProject()
        try await project.cycle()
        try project.edit("x.yaml", old, new)
        let summary = try await project.up()
        #expect(summary.isFromCache && summary.setupSteps == 0)
    }

    @Test func theInputsOfADeploymentAreItsFilesSecretsVariablesAndDigests() async throws {
        let project = try CachedProject()
        try project.write("x.yaml", "name: shop\nmanagers: 1\nsetup: [{deploy: compose.yaml}]")
        try project.write(
            "compose.yaml",
            """
            name: shop
            services:
              web: {image: "registry.example/web:1", environment: [MODE=$MODE], secrets: [key], volumes: ["./html:/html"]}
            secrets: {key: {file: key.txt}} # one
            """)
        for (file, text) in [".env": "MODE=one", "key.txt": "one", "html/index.html": "one"] { try project.write(file, text) }
        project.fixture.fleet.state.withLock { $0.publishedImages["registry.example/web:1"] = "sha256:1" }
        let lab = try project.workspace()
        let inputs = StepInputs(
            lab: lab, setup: lab.topology.setup[0], before: StepRecord(key: StepKey()), environment: [:],
            project: ProjectTree(of: lab))
        func changes(after edit: () throws -> Void) async throws -> [String] {
            let before = try await inputs.key(builds: true)
            try edit()
            return try await inputs.key(builds: true).changes(since: before)
        }
        #expect(try await changes { try project.edit("compose.yaml", "# one", "# two") } == [])
        #expect(try await changes { try project.edit(".env", "one", "two") } == ["the services of stack shop"])
        #expect(try await changes { try project.edit("key.txt", "one", "two") } == ["a secret or config of stack shop"])
        #expect(try await changes { try project.edit("html/index.html", "one", "two") }.map { $0.hasSuffix("/html") } == [true])
        let moved = try await changes {
            project.fixture.fleet.state.withLock { $0.publishedImages["registry.example/web:1"] = "sha256:2" }
        }
        #expect(moved == ["the image registry.example/web:1"])
        project.fixture.fleet.state.withLock { $0.publishedImages = [:] }
        #expect(try await inputs.key(builds: true).obstacle == "the digest of registry.example/web:1 is unknown")
    }

    @Test(arguments: [
        (", sources: [roles/]", "", "has no \"sources\""), ("[roles/]", "[rolls/]", "rolls does not exist"),
        ("bash play.sh", "date +%N >roles/stamp", "roles/ has changed while it ran"),
    ])
    func aStepWithUnknownInputsEndsTheCaching(old: String, new: String, reason: String) async throws {
        let project = try CachedProject()
        try project.edit("x.yaml", old, new)
        try await project.cycle()
        #expect(project.said.contains(reason))
        let summary = try await project.up()
        #expect(summary.isFromCache && summary.setupSteps == 2)
    }

    @Test func aFailedStepTakesTheLabDownAndKeepsTheEarlierOnes() async throws {
        let project = try CachedProject()
        try project.edit("x.yaml", "last ${painted}", "false")
        let error = await #expect(throws: LabError.self) { try await project.up() }
        #expect(error?.description.hasPrefix("step 3 of the set-up has failed (") == true)
        #expect(project.fixture.fleet.names.isEmpty)
        try project.edit("x.yaml", "\"false\"", "\"true\"")
        #expect(try await project.up().setupSteps == 1)
    }

    @Test func `a lab is incomplete until its set-up has finished`() async throws {
        let project = try CachedProject()
        try project.edit("x.yaml", "last ${painted}", "false")
        await #expect(throws: LabError.self) {
            try await LabBuilder(project.workspace(), options: BuildOptions(keepsOnFailure: true)).reach(.start)
        }
        #expect(try project.fixture.store.load("shop")?.phase == .incomplete)
        try project.edit("x.yaml", "\"false\"", "\"true\"")
        try await project.up()
        #expect(try project.fixture.store.load("shop")?.phase == .up)
    }

    @Test func aLabThatIsUpRefusesAnotherSetupAndANewMachine() async throws {
        let project = try CachedProject()
        try await project.up()
        #expect(try await project.up().isNothing)
        #expect(try SnapshotManager(project.workspace()).checkpoints().isEmpty)
        try project.edit("roles/web/main.yml", "one", "two")
        let edited = await #expect(throws: LabError.self) { try await project.up() }
        #expect(edited?.description.contains("roles/ has changed\nBring the lab up again") == true)
        try project.edit("roles/web/main.yml", "two", "one")
        try await project.fixture.fleet.remove("worker-1")
        let removed = await #expect(throws: LabError.self) { try await project.up() }
        #expect(removed?.description.contains("has not run on all machines") == true)
        try await project.down()
        #expect(project.entries.isEmpty)
    }

    @Test func aLabThatIsUpRefusesAMachineThatItsFileHasGained() async throws {
        let project = try CachedProject()
        try await project.up()
        try project.edit("x.yaml", "workers: 1", "workers: 2")
        let error = await #expect(throws: LabError.self) { try await project.up() }
        #expect(error?.description.contains("has not run on all machines") == true)
    }

    @Test func theStateBeforeTheStepsOfANewLabIsNotSavedAgain() async throws {
        let project = try CachedProject()
        let lab = try project.workspace()
        let start = try await LabBuilder(lab).reach(.start)
        let saved = project.fixture.fleet.state.withLock { $0.checkpoints.keys.sorted() }
        try await ResetPoints(lab).save(start)
        _ = try await SnapshotManager(lab).rewind(to: "step-1")
        try await SnapshotManager(lab).remove("step-1")
        #expect(project.fixture.fleet.state.withLock { $0.checkpoints.keys.sorted() } == saved)
        #expect(project.fixture.fleet.calls.count { $0.hasPrefix("checkpoint ") } == saved.count)
    }

    @Test func freshBuildsTheLabAndReplacesItsEntry() async throws {
        let project = try CachedProject()
        try await project.cycle()
        let former = project.entries.map(\.id)
        #expect(try await !project.up(isFresh: true).isFromCache)
        try await project.down()
        #expect(project.entries.count == 1 && project.entries.map(\.id) != former)
    }

    @Test(arguments: [(6.0, true), (8.0, false), (-1.0, false)])
    func anEntryExpires(days: Double, resumes: Bool) async throws {
        let project = try CachedProject()
        try await project.cycle()
        let entry = try #require(project.entries.first)
        try ParkingLot.write(.init(owner: "shop", built: Date() - days * 86400), in: entry.folder)
        #expect(try await project.up().isFromCache == resumes)
        #expect(project.said.contains(resumes ? "built 6 days ago" : "its entry has expired"))
        #expect(project.entries.isEmpty)
    }

    @Test func anotherQEMUIsAMiss() async throws {
        let project = try CachedProject()
        try await project.cycle()
        project.parking.state.withLock { $0.origins["QEMU"] = "8.2" }
        #expect(try await !project.up().isFromCache)
        #expect(project.said.contains("because QEMU has changed"))
    }

    @Test(arguments: ["park", "unpark", "rewind"])
    func afterAFailureOfTheCacheTheLabIsBuilt(call: String) async throws {
        let project = try CachedProject()
        project.parking.state.withLock { $0.failing = [call] }
        project.fixture.fleet.state.withLock { $0.failing = [call] }
        try await project.cycle()
        #expect(project.fixture.fleet.names.isEmpty)
        let summary = try await project.up()
        #expect(summary.created.count == 2 && summary.setupSteps == 3)
    }

    @Test func aFullDiskOnlyEndsTheCaching() async throws {
        let project = try CachedProject()
        project.parking.state.withLock { $0.hasRoom = false }
        #expect(try await project.cycle().setupSteps == 3)
        #expect(project.said.contains("because the disk is nearly full") && project.entries.isEmpty)
    }

    @Test func aLabThatWasInterruptedOnItsWayIsRemovedFirst() async throws {
        let project = try CachedProject()
        try await project.up()
        try project.fixture.store.record(.parkingStarted, for: "shop")
        let summary = try await project.up()
        #expect(summary.created.count == 2 && summary.setupSteps == 3)
    }

    @Test(arguments: [
        ("{on: manager-1, run: ls, sources: [a]}", "only allowed with on: host"), ("{fault: {kill: manager-1}}", "fault"),
        ("{checkpoint: one}", "checkpoint"),
    ])
    func theSetupRefusesWhatItCannotDo(step: String, message: String) {
        let (topology, diagnostics) = TopologyReader.read("name: shop\nmanagers: 1\nsetup: [\(step)]")
        #expect(topology == nil)
        #expect(diagnostics.first?.message.contains(message) == true)
    }
}
