import Foundation
import LabCompose
import LabFile
import MachineHost
import Synchronization

/// The reason why a step could not run.
struct StepError: Error, CustomStringConvertible {
    let description: String

    /// Runs `body`, and puts a message before its errors.
    ///
    /// - Throws: ``StepError``, or `CancellationError`.
    static func wrapping<Value>(_ message: String, _ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch {
            try Task.checkCancellation()
            throw StepError(description: "\(message): \(error)")
        }
    }
}

/// Runs single steps.
struct StepRunner: Sendable {
    let lab: Workspace
    let session: HostSession
    /// The deadline of the whole run.
    let deadline: Instant?
    /// True while the runner does the checks of an exercise, which must not change the learner's session.
    var isObserver = false
    /// True if the steps have followed each other without a learner or an undo between them.
    var isUninterrupted = false
    var writer: LabWriter?

    private var topology: Topology { lab.topology }
    var fleet: any Fleet { lab.fleet }
    var events: LabEvents { lab.events }

    /// The most bytes that the commands of one attempt may print.
    static let maxOutput = OutputLimit.standard

    struct Attempt {
        var outcome = Outcome()
        var mismatches: [Mismatch] = []
        /// The reason why the attempt could not run.
        var error: String?
        var command = ""
        /// True after an action that must not be repeated. Further attempts only check the expectations.
        var isDone = false
        var failedCommands = 0
    }

    /// Runs a step until it passes or its deadline expires. Adds captured variables to `values`.
    ///
    /// - Throws: `CancellationError` only.
    func run(_ step: Step, number: Int, values: inout [String: String]) async throws -> StepResult {
        let start = Instant.now
        var polling = Polling(within: step.until?.within ?? .zero, every: step.until?.every ?? .zero)
        var tries = 0
        var last = Attempt()
        while true {
            tries += 1
            let began = Instant.now
            let (attempt, captured) = try await tryOnce(step, number, values, before: last)
            last = attempt
            let holds = attempt.mismatches.isEmpty && attempt.error == nil
            if holds {
                values.merge(captured) { $1 }
            } else if !polling.hasExpired, !isOver {
                let reason =
                    attempt.mismatches.first ?? Mismatch(expected: "the step to run", actual: attempt.error ?? "it did not")
                events(.stepRetrying(number: number, reason))
                let rest = if case .examine = step.action { pause(afterChecks: began.elapsed) } else { Duration.zero }
                if try await polling.next(pausingAtLeast: rest) { continue }
            }
            var result = StepResult(
                number: number, name: step.name, line: step.line, verdict: verdict(attempt, step), duration: start.elapsed,
                tries: tries, command: attempt.command, output: attempt.outcome.output)
            result.failedCommands = attempt.failedCommands
            return result
        }
    }

    var isOver: Bool { deadline.map { Instant.now >= $0 } ?? false }

    /// The step's timeout, limited by the deadline of the run.
    func timeout(of step: Step) -> Duration {
        deadline.map { min(step.timeout, max($0 - Instant.now, .milliseconds(1))) } ?? step.timeout
    }

    private func verdict(_ attempt: Attempt, _ step: Step) -> StepResult.Verdict {
        if let error = attempt.error { return .error(error) }
        return attempt.mismatches.isEmpty ? .passed : .failed(attempt.mismatches)
    }

    // MARK: Attempts

    func tryOnce(
        _ step: Step, _ number: Int, _ values: [String: String], before last: Attempt
    ) async throws -> (Attempt, [String: String]) {
        var attempt = Attempt()
        if case .examine(let checks, let hold) = step.action {
            var captured = values
            let unmet = try await firstUnmet(checks, number: number, values: &captured)
            let noticed = Mismatch(expected: "a check to notice the breakage", actual: "all of them hold")
            attempt.mismatches = hold ? unmet.map { [$0.reason] } ?? [] : unmet == nil ? [noticed] : []
            return (attempt, captured)
        }
        do {
            let captured = values
            let values = try await withBuiltIns(values, for: step.references)
            let fill: Fill = { text in
                try VariableText(text).filled { name in
                    guard let value = values[name] else {
                        throw StepError(description: "${\(name)} has no value: the step that captures it did not pass")
                    }
                    return value
                }
            }
            if last.isDone {
                attempt = last
                attempt.mismatches = []
                attempt.error = nil
            } else {
                let progress = self.progress(after: number, step, captured)
                try await perform(step, progress, fill, &attempt)
            }
            if step.action.hasOutput, attempt.mismatches.isEmpty {
                attempt.mismatches = try Pattern.limited(to: timeout(of: step)) {
                    try step.expect.mismatches(attempt.outcome, fill)
                }
            }
            if !topology.isImported, attempt.mismatches.isEmpty, attempt.outcome.lacksProgram,
                !step.expect.expectsMissingProgram
            {
                attempt.mismatches = [
                    Mismatch(expected: "the command to exist", actual: "a program was not found (exit status 127)")
                ]
            }
            if attempt.mismatches.isEmpty, case let goals = try step.expect.services(fill), !goals.isEmpty {
                var wait = ServiceWait(lab.quiet, for: .services(goals), timeout: timeout(of: step))
                attempt.mismatches = try await wait.run().mismatches
            }
            if attempt.mismatches.isEmpty { attempt.mismatches = try await step.expect.mismatches(fill, running: run) }
            if attempt.mismatches.isEmpty, step.expect.checksWrites {
                guard let writer else { throw StepError(description: "only lab run has a writer") }
                attempt.mismatches = try await writer.mismatches(timeout: timeout(of: step))
            }
            guard attempt.mismatches.isEmpty else { return (attempt, [:]) }
            let found = try Pattern.limited(to: timeout(of: step)) { try capture(step, fill, &attempt) }
            return (attempt, found)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            // After a cancellation, the command may have failed with any error.
            try Task.checkCancellation()
            attempt.error = "\(error)"
            return (attempt, [:])
        }
    }

    private func perform(
        _ step: Step, _ progress: ScenarioProgress, _ fill: @escaping Fill, _ attempt: inout Attempt
    ) async throws {
        switch step.action {
        case .check, .examine: break
        case .type(let commands): try await type(commands, step, fill, &attempt)
        case .wait(let duration): try await Time.sleep(for: duration)
        case .checkpoint(let name):
            attempt.command = "lab checkpoint \(topology.name) \(name)"
            // Replaces a checkpoint of an earlier run.
            let checkpoint = try await SnapshotManager(lab).take(.init(kind: .declared, name: name, progress: progress))
            attempt.outcome.append(Outcome(output: "\(checkpoint.machines.count) machines\n"))
        case .rewind(let name):
            attempt.command = "lab rewind \(topology.name) \(name)"
            let result = try await SnapshotManager(lab, timeout: timeout(of: step)).rewind(to: name)
            writer?.reset()
            attempt.outcome.append(Outcome(output: result.description + "\n"))
        case .suspend:
            attempt.command = "lab suspend \(topology.name)"
            let outcome = try await LabSuspension(lab).suspend()
            attempt.outcome.append(Outcome(output: outcome.description + "\n"))
        case .resume:
            attempt.command = "lab resume \(topology.name)"
            let outcome = try await LabSuspension(lab, timeout: timeout(of: step)).resume()
            attempt.outcome.append(Outcome(output: outcome.description + "\n"))
        case .deploy(let files, let name):
            attempt.command = "lab deploy \(topology.name) \(files.map { "-c \($0)" }.joined(separator: " "))"
            let stack = try lab.stack(files, name: name, environment: try await session.variables(with: fleet))
            let status = try await StackDeployment(lab, stack: stack, timeout: timeout(of: step)).run()
            if let advice = status.productionAdvice { lab.events(.note(advice)) }
            attempt.mismatches = status.mismatches
            guard attempt.mismatches.isEmpty else { return }
        case .upgrade(let upgrade):
            attempt.command =
                "docker-machine upgrade --engine-version \(upgrade.engine) \(upgrade.machines.joined(separator: " "))"
            let report = try await RollingUpgrade(lab: lab, upgrade: upgrade, timeout: timeout(of: step)).run()
            attempt.outcome.append(Outcome(output: report.lines.map { $0 + "\n" }.joined()))
            attempt.mismatches = report.mismatches
            guard attempt.mismatches.isEmpty else { return }
        case .fault(let fault):
            // A learner may have ended the fault, or may have read for longer than it lasts.
            let mayHaveEnded = !isUninterrupted && topology.isLesson && step.exercise == nil && !step.isProof
            if fault.verb == .heal, !mayHaveEnded, try await !FaultList(lab).hasFault(on: fault.machines) {
                attempt.mismatches = [Mismatch(expected: "a fault to heal", actual: "none is in force: give it a longer \"for\"")]
                return
            }
            writer?.note(fault)
            try await fault.apply(to: lab)
        case .run(let source, let place):
            // For reports, without the variables that the shell sees.
            attempt.command = try fill(source)
            let command = try VariableText(source).command(isConstant: { topology.variables[$0] != nil }) {
                try fill("${\($0)}")
            }
            let input = try step.input.map { Data(try fill($0).utf8) }
            let (limit, values) = (OutputLimit(bytes: Self.maxOutput), step.isScript ? lab.values(at: progress) : nil)
            for run in 0..<step.repetition.times {
                if run > 0, step.repetition.every > .zero { try await Time.sleep(for: step.repetition.every) }
                guard try await runOnce(command, place, input, step, limit, values, &attempt) else { return }
            }
            return
        }
        attempt.isDone = true
    }

    private func run(_ probe: Probe) async throws -> Outcome {
        if let url = probe.environment["LAB_URL"] { try await lab.checkRequest(to: url) }
        do {
            let result = try await OutputLimit(bytes: Self.maxOutput).run({ _, _ in }) {
                try await fleet.shells.runOnHost(
                    probe.command, directory: FileManager.default.temporaryDirectory,
                    environment: lab.environment.adding(probe.environment), input: nil,
                    timeout: probe.timeout, output: $0)
            }
            return Outcome(statuses: [result.status], stdout: result.text, stderr: result.errorText)
        } catch let error as CommandTimedOut { return Outcome(stderr: "\(error)") }
    }

    /// The position of the run after a step.
    func progress(after number: Int, _ step: Step, _ values: [String: String]) -> ScenarioProgress {
        .init(step: number, name: step.name, captured: captured(values), session: session.content)
    }

    /// Returns the position after a number of the lab's steps.
    func position(after count: Int, _ values: [String: String]) -> ScenarioProgress {
        let name = count > 0 ? topology.steps[count - 1].name : ""
        return .init(step: count, name: name, captured: captured(values), session: session.content)
    }

    /// The captured variables without the constants of the lab file, which may change between runs, and without the user's secrets.
    func captured(_ values: [String: String]) -> [String: String] {
        let secrets = Secrets.ofThisProcess
        return values.filter { topology.variables[$0.key] != $0.value }.mapValues { secrets.withholding($0) }
    }

    /// - Returns: false if the command timed out, or printed too much.
    private func runOnce(
        _ command: String, _ place: Step.Place, _ input: Data?, _ step: Step, _ limit: OutputLimit,
        _ scriptValues: [String: String]?, _ attempt: inout Attempt
    ) async throws -> Bool {
        let both = Mutex((output: Data(), stdout: Data(), stderr: Data()))
        let gather: OutputHandler = { stream, data in
            both.withLock {
                $0.output += data
                if stream == .standardOutput { $0.stdout += data } else { $0.stderr += data }
            }
        }
        let timeout = timeout(of: step)
        do {
            let result = try await limit.run(gather) { [isStrict = topology.isStrict] output -> CommandResult in
                switch place {
                case .host:
                    if let workstation = lab.workstation, isObserver || step.exercise != nil {
                        return try await workstation.run(
                            command, isStrict: isStrict, changesSession: !isObserver, input: input, timeout: timeout,
                            output: output)
                    }
                    return try await session.run(
                        command, with: fleet, isStrict: isStrict, scriptValues: scriptValues, input: input, timeout: timeout,
                        output: output)
                case .machine(let name):
                    return try await fleet.shells.run(
                        isStrict ? "\(HostSession.strictness); \(command)" : command, on: name, input: input, timeout: timeout,
                        output: output)
                }
            }
            let output = both.withLock { $0.output }
            attempt.outcome.append(
                Outcome(
                    statuses: [result.status], stdout: result.text, stderr: result.errorText,
                    output: output.isEmpty ? nil : String(decoding: output, as: UTF8.self)))
            return true
        } catch let error as CommandTimedOut {
            let seen = both.withLock { $0 }
            attempt.outcome.append(
                Outcome(
                    stdout: String(decoding: seen.stdout, as: UTF8.self), stderr: String(decoding: seen.stderr, as: UTF8.self),
                    output: String(decoding: seen.output, as: UTF8.self)))
            attempt.mismatches = [Mismatch(expected: "the command to end within \(timeout.brief)", actual: "it \(error)")]
            return false
        } catch let error as OutputLimit.Exceeded {
            attempt.outcome = Outcome(output: String(decoding: both.withLock { $0.output.suffix(4000) }, as: UTF8.self))
            let advice = "it printed more and was stopped: write its output to a file, or leave out --follow"
            attempt.mismatches = [Mismatch(expected: "the command to print at most \(error.bytes >> 20) MiB", actual: advice)]
            return false
        }
    }

    // MARK: Values

    /// Adds `${lab.name}` and the current addresses of machines, as far as they are referred to.
    func withBuiltIns(_ values: [String: String], for references: [String]) async throws -> [String: String] {
        var values = values
        values["lab.name"] = topology.name
        let needed = Set(references.filter { BuiltInVariable($0) != nil && values[$0] == nil })
        guard !needed.isEmpty else { return values }
        let machines = try await fleet.lifecycle.machines()
        for name in needed {
            switch BuiltInVariable(name) {
            case .machineAddress(let machine): values[name] = try machines.running(machine).address
            case .machineURL(let machine): values[name] = try machines.running(machine).url
            case .labName, nil: break
            }
            if values[name] == nil { throw StepError(description: "${\(name)} is unknown, because the machine has no address") }
        }
        return values
    }

    private func capture(_ step: Step, _ fill: @escaping Fill, _ attempt: inout Attempt) throws -> [String: String] {
        var values: [String: String] = [:]
        for capture in step.captures {
            values[capture.variable] = try capture.value(in: attempt.outcome, fill)
            if values[capture.variable] == nil { attempt.mismatches.append(capture.mismatch) }
        }
        return values
    }
}

extension [FleetMachine] {
    /// - Throws: ``StepError`` if the machine does not exist or is not running.
    func running(_ name: String) throws -> FleetMachine {
        guard let machine = try known(among: [name]).first else {
            throw StepError(description: "machine \"\(name)\" does not exist")
        }
        guard machine.state == .running else {
            throw StepError(description: "machine \"\(name)\" is not running (it is \(machine.stateName))")
        }
        return machine
    }
}
