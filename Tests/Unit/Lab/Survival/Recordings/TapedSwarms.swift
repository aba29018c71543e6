import Foundation
import LabCompose
import LabFakes
import LabFile
import Synchronization

@testable import LabCore
@testable import LabSurvival

extension Tape {
    /// Returns a title that stays the same if only the wording of an advice changes.
    static func title(of round: Round?, with changes: StackOverride) throws -> String {
        let lines = changes == StackOverride() ? [] : try changes.text(version: nil).nonEmptyLines.map(\.trimmed)
        return ([round?.id ?? "survey"] + lines.filter { !$0.hasPrefix("#") }).joined(separator: " ")
    }
}

/// A real swarm that makes a tape of each round.
actor SwarmRecorder: TrialSwarm {
    nonisolated let network = TapedNetwork()
    private let swarm: TestSwarm
    private var recordings: [() -> Tape] = []

    init(_ swarm: TestSwarm) { self.swarm = swarm }

    var tapes: [Tape] { recordings.map { $0() } }

    func deploy(for round: Round?, with changes: StackOverride) async throws -> Deployment {
        try await record(Tape.title(of: round, with: changes)) { try await swarm.deploy(for: round, with: changes) }
    }

    func resume(for round: Round, with changes: StackOverride) async throws -> Deployment {
        try await record("resumed " + Tape.title(of: round, with: changes)) { try await swarm.resume(for: round, with: changes) }
    }

    private func record(_ title: String, _ deploy: () async throws -> Deployment) async throws -> Deployment {
        let real: Deployment
        do { real = try await deploy() } catch {
            recordings.append { Tape(title: title, refusal: "\(error)") }
            throw error
        }
        let deck = RecordingDeck()
        recordings.append { deck.tape(title) }
        let lab = try await network.attach(deck, to: real.lab)
        // A player needs it for the status.
        _ = try await lab.sample()
        return Deployment(lab: lab, status: real.status, stack: real.stack, former: real.former)
    }

    func discard() async { await swarm.discard() }
    func removeMachines() async throws { try await swarm.removeMachines() }
}

/// A swarm in memory that plays a tape for each round, and each tape once.
final class SwarmPlayer: TrialSwarm {
    private struct State {
        var tapes: [Tape]
        var decks: [PlayingDeck] = []
        var gaps: Set<String> = []
    }

    let network = TapedNetwork()
    private let stack: Stack
    private let lab: Workspace
    private let state: Mutex<State>

    /// - Parameter folder: for the lab's state.
    init(_ tapes: [Tape], of stack: Stack, on layout: Layout, in folder: URL) throws {
        self.stack = stack
        var topology = Topology(
            name: stack.name,
            machines: layout.nodes.map { TopologyMachine(name: $0.name, role: $0.isManager ? .manager : .worker) })
        topology.isLight = true
        let fleet = FakeFleet(machines: layout.nodes.map(\.name))
        lab = Workspace(topology: topology, file: folder, source: "", fleet: fleet, store: LabStore(root: folder))
        state = Mutex(State(tapes: tapes))
        try lab.store.write(LabState(name: lab.name, file: "", source: "", machines: layout.nodes.map(\.name), phase: .up))
    }

    /// The calls that this run has made and the real one has not, and the reverse.
    var deviations: [String] { state.withLock { $0.gaps.sorted() + $0.decks.flatMap(\.omissions) } }

    /// The titles of the tapes that have not played.
    var unplayed: [String] { state.withLock { $0.tapes.map(\.title) } }

    func deploy(for round: Round?, with changes: StackOverride) async throws -> Deployment {
        try await play(Tape.title(of: round, with: changes), with: changes)
    }

    func resume(for round: Round, with changes: StackOverride) async throws -> Deployment {
        try await play("resumed " + Tape.title(of: round, with: changes), with: changes)
    }

    private func play(_ title: String, with changes: StackOverride) async throws -> Deployment {
        let next = state.withLock { state in state.tapes.firstIndex { $0.title == title }.map { state.tapes.remove(at: $0) } }
        guard let tape = next else {
            note(gap: "no tape of \(title)")
            throw LabError("\(title) was not recorded")
        }
        if let refusal = tape.refusal { throw LabError(refusal) }
        let deck = PlayingDeck(tape) { [weak self] in self?.note(gap: $0) }
        state.withLock { $0.decks.append(deck) }
        let lab = try await network.attach(deck, to: lab)
        let sample = try await lab.sample()
        var stack = stack
        stack.apply(changes)
        let status = StackStatus(services: sample.services, tasks: sample.tasks) { _ in nil }
        return Deployment(lab: lab, status: status, stack: stack, former: nil)
    }

    func discard() {}
    func removeMachines() {}

    private func note(gap: String) { state.withLock { _ = $0.gaps.insert(gap) } }
}
