import Foundation
import LabFile
import Synchronization

/// Runs the `writes` of a lab file beside its steps, and judges `expect: {writes: kept}`.
final class LabWriter: Sendable {
    private struct State {
        /// The constants, and the addresses as soon as the machines have them.
        var values: [String: String]
        var hasHadFault = false
        /// True if the first fault came before the first acknowledged write.
        var beganLate = false
        var hasLostPower = false
    }

    private let writes: Writes
    private let runner: StepRunner
    private let log = WriteLog()
    private let state: Mutex<State>

    init(_ writes: Writes, runner: StepRunner) {
        (self.writes, self.runner) = (writes, runner)
        state = Mutex(State(values: runner.lab.topology.variables))
    }

    /// Writes until the task is cancelled.
    func run() async {
        await log.keepWriting { try await run(writes.write, after: "export N=\($0); ", timeout: writes.timeout) }
    }

    func note(_ fault: Fault) {
        state.withLock { state in
            if !state.hasHadFault { state.beganLate = log.acknowledged.isEmpty }
            state.hasHadFault = true
            state.hasLostPower = state.hasLostPower || fault.cutsPower
        }
    }

    /// Forgets all writes, because a rewind has undone some.
    func reset() {
        log.reset()
        state.withLock { $0 = State(values: $0.values) }
    }

    /// - Throws: ``StepError`` if light machines have lost their power, and no write is missing.
    func mismatches(timeout: Duration) async throws -> [Mismatch] {
        let (beganLate, hasLostPower) = state.withLock { ($0.beganLate, $0.hasLostPower) }
        guard !log.acknowledged.isEmpty else {
            return [Mismatch(expected: "an acknowledged write", actual: "there is none: \(log.lastFailure ?? "none has ended")")]
        }
        var failure: String?
        let count = try await log.count {
            let result = try await run(writes.read, timeout: timeout)
            failure = result.succeeded ? nil : result.complaint
            return result.text
        }
        if let failure { return [Mismatch(expected: "the writes to be read back", actual: "the read has failed: \(failure)")] }
        guard count.lost == 0 else {
            return [Mismatch(expected: "all acknowledged writes", actual: "\(count.lost) of \(count.acknowledged) are lost")]
        }
        if hasLostPower, !runner.lab.capabilities.hasOwnKernel {
            throw StepError(
                description:
                    "no write is lost, but light machines keep unsynced data in a power failure: run the lab without --light")
        }
        let late = Mismatch(
            expected: "an acknowledged write before the first fault", actual: "there was none: add a wait before it")
        return beganLate ? [late] : []
    }

    private func run(_ source: String, after prefix: String = "", timeout: Duration) async throws -> CommandResult {
        let lab = runner.lab
        let values = try await runner.withBuiltIns(state.withLock { $0.values }, for: writes.references)
        state.withLock { $0.values = values }
        let filled = VariableText(source).command(isConstant: { lab.topology.variables[$0] != nil }) { values[$0] ?? "" }
        // Otherwise the last command of a pipe would acknowledge the failure of the first.
        let command = "\(prefix)\(HostSession.strictness); \(filled)"
        return try await OutputLimit(bytes: WriteLog.maxOutput).run({ _, _ in }) { [place = writes.place, runner] output in
            switch place {
            case .machine(let name):
                try await lab.fleet.shells.run(command, on: name, input: nil, timeout: timeout, output: output)
            case .host:
                try await runner.session.copy().run(command, with: lab.fleet, input: nil, timeout: timeout, output: output)
            }
        }
    }
}
