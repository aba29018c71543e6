import Checkout
import Foundation
import LabCompose
import LabCore
import LabFakes
import MachineHost
import MachineModel
import Processes
import Testing

@testable import LabSurvival

/// A stack of `Tests/EndToEnd/Survival/stacks`, with the trials that show its flaw.
struct Scenario: Sendable, CustomTestStringConvertible {
    let name: String
    /// The value of `--only`; empty for all trials.
    let only: String
    var managers = 1
    var workers = 1

    static let sound = Scenario(name: "sound", only: "", managers: 3, workers: 0)
    static let oneReplica = Scenario(name: "one-replica", only: "kill")
    static let boundToANode = Scenario(name: "bound-to-a-node", only: "drain", managers: 3, workers: 0)
    static let movingData = Scenario(name: "moving-data", only: "drain")
    static let neverRestarted = Scenario(name: "never-restarted", only: "kill")
    static let noHealthCheck = Scenario(name: "no-health-check", only: "release")
    static let crowded = Scenario(name: "crowded", only: "kill,update")
    static let anonymousVolume = Scenario(name: "anonymous-volume", only: "kill", workers: 0)
    static let noRollback = Scenario(name: "no-rollback", only: "release")
    static let all = [
        sound, oneReplica, boundToANode, movingData, neverRestarted, noHealthCheck, crowded, anonymousVolume, noRollback,
        Scenario(name: "blind-health-check", only: "release"),
        Scenario(name: "deaf-to-signals", only: "update:db"),
        Scenario(name: "few-restarts", only: "kill"),
        Scenario(name: "no-room", only: "update", managers: 3, workers: 0),
        Scenario(name: "rollback-at-once", only: "rollback"),
        Scenario(name: "short-grace", only: "update"),
    ]

    var testDescription: String { name }

    private var recording: URL { Checkout.file("Tests/Unit/Lab/Survival/Recordings/Recorded/\(name).json.xz") }

    func text() throws -> String {
        try String(contentsOf: Checkout.file("Tests/EndToEnd/Survival/stacks/\(name).yaml"), encoding: .utf8)
    }

    /// Expects the one advice for the line with the comment `# flaw: WORDS`, or none without that comment.
    func expectAdviceForFlaw(in report: SurvivalReport) throws {
        let lines = try text().components(separatedBy: "\n")
        let flaws = lines.indices.compactMap { index in
            lines[index].firstMatch(of: #/# flaw: (.*)/#).map { (index + 1, String($0.1)) }
        }
        #expect(report.results.compactMap(\.error) == [])
        #expect(report.causes.count == flaws.count, "\(report.text)")
        #expect(report.advice.map(\.place?.line) == flaws.map(\.0), "\(report.text)")
        for (advice, flaw) in zip(report.advice, flaws) { #expect(advice.remedy.flaw.contains(flaw.1)) }
    }

    /// Runs the trials on light machines.
    func record(with labs: StackLabs) async throws -> (report: SurvivalReport, tapes: [Tape]) {
        let project = try Project(text())
        defer { withExtendedLifetime(project) {} }
        let run = try SurvivalRun(project.stack, files: [project.file], options: options, labs: labs)
        let swarms = try await run.prepareSwarms()
        do {
            let recorder = SwarmRecorder(try await swarms.add())
            let report = try await Self.report(of: run, on: recorder, through: recorder.network)
            try await swarms.close()
            return (report, await recorder.tapes)
        } catch {
            try? await swarms.close()
            throw error
        }
    }

    func save(_ tapes: [Tape]) async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        var command = Command("xz", ["-9"])
        command.input = try encoder.encode(tapes)
        try await command.run().standardOutput.write(to: recording)
    }

    /// Runs the trials in memory, on the tapes of a real run.
    ///
    /// - Parameters:
    ///   - settings: further lines of the Compose file.
    ///   - load: the number of threads that wait for each processor.
    /// - Returns: also the swarm, which knows how this run has differed from the real one.
    func replay(adding settings: String = "", load: Int = 0, change: (inout SurvivalOptions) -> Void = { _ in }) async throws
        -> (report: SurvivalReport, swarm: SwarmPlayer)
    {
        let project = try Project(text() + settings)
        defer { withExtendedLifetime(project) {} }
        var options = options
        change(&options)
        let json = try await Command("xz", ["--decompress", "--stdout", recording.path]).output()
        let tapes = try JSONDecoder().decode([Tape].self, from: Data(json.utf8))
        let layout = try Layout(for: project.services, managers: managers, workers: workers)
        let player = try SwarmPlayer(tapes, of: project.stack, on: layout, in: project.folder)
        var labs = StackLabs(
            root: MachineStore(root: project.folder), instance: nil, fleet: { _ in FakeFleet() }, events: { _ in })
        labs.flags.orchestrator = .swarmd
        let run = try SurvivalRun(project.stack, files: [project.file], options: options, labs: labs)
        let report = try await HostLoad.$statistics.withValue({ "cpu0\nprocs_running \(load + 1)" }) {
            try await VirtualClock.run { try await Self.report(of: run, on: player, through: player.network) }
        }
        return (report, player)
    }

    private var options: SurvivalOptions {
        var options = SurvivalOptions()
        options.only = only.isEmpty ? [] : [only]
        options.managers = managers
        options.workers = workers
        return options
    }

    private static func report(of run: SurvivalRun, on swarm: any TrialSwarm, through network: TapedNetwork) async throws
        -> SurvivalReport
    {
        try await Probe.$network.withValue(network) {
            try await run.investigate(
                swarm.deploy(for: nil, with: StackOverride()), on: swarm, beside: SwarmQueue(), since: Date())
        }
    }
}
