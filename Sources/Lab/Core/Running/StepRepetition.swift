import LabFile

/// Runs steps again that have passed before, without a report.
package struct StepRepetition: Sendable {
    private let lab: Workspace
    private let isUndo: Bool
    /// The puzzle that the steps lead to.
    private let puzzle: Int?

    /// - Parameters:
    ///   - count: the number of finished steps that the caller wants in the end.
    ///   - isUndo: waits for no exercise that lacks checks.
    package init(lab: Workspace, until count: Int, isUndo: Bool = false) {
        self.lab = lab
        self.isUndo = isUndo
        puzzle = lab.topology.steps.dropFirst(count).first?.puzzle
    }

    /// - Returns: the position after `count` steps.
    package func run(from start: Checkpoint.Progress, until count: Int) async throws -> Checkpoint.Progress {
        guard start.step < count else { return start }
        let runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: start.session), deadline: nil)
        var values = lab.values(at: start)
        for number in start.step + 1...count { try await run(number, with: runner, &values) }
        if lab.topology.machines.contains(where: { $0.creation == .steps }), !isUndo { try await PeerLogins(lab).update() }
        return runner.position(after: count, values)
    }

    private func run(_ number: Int, with runner: StepRunner, _ values: inout [String: String]) async throws {
        var step = lab.topology.steps[number - 1]
        // An exercise without checks only shows something, which may look different now.
        let onlyShows = step.exercise?.checks.isEmpty == true
        if isUndo, onlyShows { step.until = nil }
        lab.events(.stepStarted(number: number, of: lab.topology.steps.count, name: step.name))
        // The other puzzles leave the swarm as they find it.
        guard !step.isProof, puzzle == nil || step.puzzle == nil || step.puzzle == puzzle else { return }
        let result = try await runner.complete(step, number: number, values: &values)
        guard result.verdict == .passed || onlyShows else {
            throw LabError("cannot repeat step \(number), \"\(step.name)\": \(result.complaint)")
        }
    }
}
