import Foundation
import LabFile
import MachineCore
import Processes

/// Guides a learner through the steps of a lab that is up. Knows no user interface: it publishes a ``LessonView`` after every change and
/// obeys commands.
public actor LessonGuide {
    public enum Command: Sendable, Equatable {
        /// Reveals the next hint.
        case hint
        /// Does the current exercise.
        case solve
        /// Goes on to the next exercise. `lab` does the current one if its checks do not hold.
        case next
        /// Returns all machines to the start of the exercise with this index.
        case undo(to: Int)
    }

    /// Waits until the machines may be replaced, and returns a function to call afterwards.
    public typealias BeginUndo = @Sendable () async throws -> @Sendable () -> Void

    private var lab: Workspace
    private var language: String
    private let publish: @Sendable (LessonView) -> Void
    private let beginUndo: BeginUndo
    private var runner: StepRunner
    private var progress: LessonProgress
    private var values: [String: String]
    private var view = LessonView() {
        didSet { if view != oldValue { publish(view) } }
    }
    private var commands: [Command] = []
    private var waiting: CheckedContinuation<Void, Never>?
    private enum Work {
        /// Ends when any command arrives.
        case probing
        /// Only ends when the learner wants to go back.
        case solving
    }
    private var running: [Work: Task<Void, Never>] = [:]
    private var saving: Task<Void, Never>?
    private var isPaused = false

    private var steps: [Step] { lab.topology.steps }
    /// The number of the current step, starting at 1.
    private var number: Int { progress.position.step + 1 }

    /// - Parameters:
    ///   - lab: continues where the learner left it.
    ///   - language: of the texts, such as `fr`.
    ///   - beginUndo: delays work that keeps this computer busy.
    ///   - publish: called after every change.
    public init(
        _ lab: Workspace, language: String, beginUndo: @escaping BeginUndo = { {} },
        publish: @escaping @Sendable (LessonView) -> Void
    ) throws {
        self.lab = lab
        self.language = language
        self.publish = publish
        self.beginUndo = beginUndo
        var progress = lab.store.progress(of: lab.name) ?? LessonProgress()
        progress.adapt(to: lab.topology.steps)
        self.progress = progress
        values = lab.values(at: progress.position)
        runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: progress.position.session), deadline: nil)
    }

    /// Guides until the task is cancelled, also after the last exercise, because the learner may return to an earlier one.
    public func run() async throws {
        let (events, sink) = AsyncStream<LabEvent>.makeStream()
        lab.events = { sink.yield($0) }
        runner = StepRunner(lab: lab, session: runner.session, deadline: nil)
        let listener = Task { for await event in events { show(event) } }
        defer { listener.cancel() }
        while true {
            try Task.checkCancellation()
            if !steps.indices.contains(number - 1) {
                present(nil)
                view.phase = .finished
                if case .undo(let target) = await nextCommand(within: .seconds(3600)) { try await undo(to: target) }
            } else if let exercise = steps[number - 1].exercise {
                try await guide(through: exercise, of: steps[number - 1])
            } else {
                try await doAlone(steps[number - 1])
            }
        }
    }

    /// Stops or continues to examine the machines, for example while no learner is there.
    public func setPaused(_ isPaused: Bool) {
        self.isPaused = isPaused
        if !isPaused { wake() }
    }

    /// Obeys a command as soon as possible.
    public func send(_ command: Command) {
        // Impatient learners press a button many times, but a trainer can return their machines to the beginning.
        guard commands.count < 10 || command == .undo(to: 0) && !commands.contains(command) else { return }
        commands.append(command)
        running[.probing]?.cancel()
        if case .undo = command { running[.solving]?.cancel() }
        wake()
    }

    /// Shows the lesson in another language.
    public func use(language: String) async {
        self.language = language
        guard steps.indices.contains(number - 1), let exercise = steps[number - 1].exercise else { return present(nil) }
        let missing = view.missing
        present(exercise)
        view.missing = missing
        view.text = await text(of: exercise, steps[number - 1])
    }

    /// The commands of the current solution, for a shell in which the learner sees them; nil if `lab` has to do it.
    public func typedSolution() async -> TypedCommand? {
        guard steps.indices.contains(number - 1) else { return nil }
        let step = steps[number - 1]
        guard case .run(let source, let place) = step.action, step.input == nil, step.repetition.times == 1,
            let values = try? await runner.withBuiltIns(values, for: step.references)
        else { return nil }
        guard isSafe(source, values) else { return nil }
        progress.solved.insert(number)
        return TypedCommand(VariableText(source).filled { values[$0] ?? "" }, on: place)
    }

    /// Returns true if a command can be typed into a shell. Output of a machine must not become a command there, or control the terminal.
    private func isSafe(_ command: String, _ values: [String: String]) -> Bool {
        VariableText(command).references.allSatisfy { name in
            lab.topology.variables[name] != nil || values[name].map { ShellWord.quote($0) == $0 } ?? false
        }
    }

    /// The start-up file for the learner's own shell on this computer. Steps on the host continue what was typed there.
    public func startUpFile() async -> String { await runner.session.startUpFile(with: lab.fleet) }

    // MARK: Steps

    private func guide(through exercise: Exercise, of step: Step) async throws {
        let number = number
        present(exercise)
        startSaving()
        view.text = await text(of: exercise, step)
        // After a second request, a lesson goes on even if its own solution does not satisfy its checks.
        var isAttempted = false
        // A learner who was ahead has nothing to read here.
        var isAhead = true
        while self.number == number {
            try Task.checkCancellation()
            var pause = Duration.seconds(3600)
            if !exercise.checks.isEmpty, !isPaused {
                let start = SuspendingClock.now
                let (runner, before) = (runner, values)
                let state = try await interruptibly(.probing) {
                    var values = before
                    let unmet = try await runner.firstUnmet(exercise.checks, number: number, values: &values)
                    return (unmet, values)
                }
                if let (unmet, values) = state {
                    guard let unmet else {
                        self.values = values
                        try await finish(step)
                        if !isAhead { try await celebrate() }
                        return
                    }
                    isAhead = false
                    view.missing = await message(unmet)
                }
                // Checks must not keep slow machines busy.
                pause = max(.seconds(1), (SuspendingClock.now - start) * 3)
            }
            view.phase = .learning
            let command = await nextCommand(within: pause)
            // Whoever has asked for the solution wants to see its output, even if the first check was not over yet.
            if command == .solve || command == .next { isAhead = false }
            switch command {
            case nil: break
            case .hint: await revealHint(of: exercise)
            case .solve: try await solve(step, exercise)
            case .next where exercise.checks.isEmpty || isAttempted: try await finish(step)
            case .next:
                try await solve(step, exercise)
                isAttempted = true
            case .undo(let target): try await undo(to: target)
            }
        }
    }

    /// Lets the learner read the output of the last command.
    private func celebrate() async throws {
        view.missing = nil
        view.phase = .done
        if let current = view.current { view.exercises[current].isDone = true }
        startSaving()
        while true {
            try Task.checkCancellation()
            switch await nextCommand(within: .seconds(3600)) {
            case .next: return
            case .undo(let target): return try await undo(to: target)
            case .hint, .solve, nil: break
            }
        }
    }

    private func doAlone(_ step: Step) async throws {
        let (runner, number, before) = (runner, number, values)
        // The name of the step may give the next exercise away.
        view.phase = .busy("")
        let result = try await interruptibly(.solving) { [lab] in
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            var values = before
            return (try await runner.run(step, number: number, values: &values), values)
        }
        if let (result, values) = result {
            if result.verdict == .passed {
                self.values = values
                return try await finish(step)
            }
            view.phase = .stuck("\(step.name): \(result.reason)")
        }
        // Without a command, try again: a machine may be restarting.
        switch await nextCommand(within: .seconds(10)) {
        case .next: try await finish(step)
        case .undo(let target): try await undo(to: target)
        case .hint, .solve, nil: break
        }
    }

    private func solve(_ step: Step, _ exercise: Exercise) async throws {
        let (runner, number, before) = (runner, number, values)
        view.phase = .busy(step.name)
        let result = try await interruptibly(.solving) { [lab] in
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            var values = before
            return try await runner.run(step, number: number, values: &values)
        }
        progress.solved.insert(number)
        view.notice = result.flatMap { $0.verdict == .passed ? nil : $0.reason }
    }

    private func finish(_ step: Step) async throws {
        progress.position = runner.progress(after: number, step, values)
        progress.hints = 0
        view.notice = nil
        view.finishedSteps = progress.position.step
        if lab.topology.machines.contains(where: { $0.creation == .steps }) {
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            try await PeerLogins(lab).update()
        }
        try lab.store.save(progress, of: lab.name)
    }

    // MARK: Undo

    private func undo(to target: Int) async throws {
        guard view.exercises.indices.contains(target) else { return }
        let exercise = view.exercises[target]
        view.phase = .busy(exercise.title)
        view.notice = nil
        do {
            await saving?.value
            let end = try await beginUndo()
            defer { end() }
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            let (position, session) = try await LessonUndo(lab: lab).back(toStep: exercise.step)
            runner = StepRunner(lab: lab, session: session, deadline: nil)
            progress.position = position
            progress.solved = progress.solved.filter { $0 < exercise.step }
            progress.hints = 0
            values = lab.values(at: position)
            try lab.store.save(progress, of: lab.name)
        } catch {
            try Task.checkCancellation()
            view.notice = "\(error)"
        }
        view.rewinds += 1
    }

    /// Saves the machines before the current step, so that an undo is fast. Without a checkpoint, it repeats the steps.
    private func startSaving() {
        guard saving == nil else { return }
        saving = Task {
            await saveCheckpoint()
            saving = nil
        }
    }

    private func saveCheckpoint() async {
        let (position, number, values, runner) = (progress.position.step, number, values, runner)
        guard !lab.topology.isLight, position < steps.count else { return }
        do {
            let isSaved = try LabCheckpoints(lab).all().compactMap(\.progress?.step).contains { saved in
                // Repeating the steps without text takes no longer than saving again.
                saved <= position && steps[saved..<position].allSatisfy { $0.exercise == nil }
            }
            guard !isSaved else { return }
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            try await runner.createCheckpoint(before: number, values)
            try await LessonUndo(lab: lab).removeOldCheckpoints()
        } catch { view.notice = "\(error)" }
    }

    // MARK: View

    private func present(_ exercise: Exercise?) {
        let position = progress.position.step
        var new = LessonView()
        new.phase = view.phase
        new.notice = view.notice
        new.rewinds = view.rewinds
        new.finishedSteps = position
        new.exercises = steps.enumerated().compactMap { index, step in
            step.exercise.map {
                .init(
                    title: LessonText($0.text[language]).title ?? step.name, step: index + 1, isDone: index < position,
                    isSolved: progress.solved.contains(index + 1))
            }
        }
        if let exercise {
            new.current = new.exercises.firstIndex { $0.step == number }
            new.isOpen = exercise.checks.isEmpty
            if case .run(_, let place) = steps[number - 1].action { new.place = place }
            new.hints = exercise.hints.prefix(progress.hints).map { $0[language] }
            new.hintsLeft = exercise.hints.count - new.hints.count
        }
        view = new
    }

    private func revealHint(of exercise: Exercise) async {
        guard progress.hints < exercise.hints.count else { return }
        view.hints.append(await filled(exercise.hints[progress.hints]))
        view.hintsLeft -= 1
        progress.hints += 1
        try? lab.store.save(progress, of: lab.name)
    }

    private func text(of exercise: Exercise, _ step: Step) async -> String {
        LessonText.body(of: await filled(exercise.text, solution: step))
    }

    private func message(_ unmet: UnmetCheck) async -> String {
        guard let missing = unmet.check.missing else { return unmet.reason.description }
        let message = await filled(missing)
        return unmet.obstacle.map { "\(message) (\($0))" } ?? message
    }

    private func filled(_ text: LocalizedText, solution: Step? = nil) async -> String {
        let text = VariableText(text[language])
        var values = values
        for name in text.references {
            // A machine that is off has no address.
            values = (try? await runner.withBuiltIns(values, for: [name])) ?? values
        }
        var solutionText: String?
        if case .run(let source, let place) = solution?.action {
            let known = (try? await runner.withBuiltIns(values, for: VariableText(source).references)) ?? values
            let command = VariableText(source).filled { known[$0] ?? "${\($0)}" }
            solutionText =
                isSafe(source, known)
                ? LessonText.block(TypedCommand(command, on: place)) : "\n\n\(LessonText.fenced(command))\n\n"
        }
        return text.filled { name in
            if name == Exercise.solutionVariable, let solutionText { return solutionText }
            guard let value = values[name] else { return "${\(name)}" }
            // Output of a machine is no Markdown.
            return lab.topology.variables[name] != nil ? value : value.printableLine.replacing("`", with: "'")
        }
    }

    private func show(_ event: LabEvent) {
        guard case .busy = view.phase else { return }
        switch event {
        case .machine(let name, let text), .machineDone(let name, let text), .machineFailed(let name, let text):
            view.phase = .busy("\(name): \(text)")
        case .note(let text): view.phase = .busy(text)
        case .stepStarted(_, _, let name): view.phase = .busy(name)
        case .stepRetrying, .stepFinished: break
        }
    }

    // MARK: Commands

    /// Returns nil after `limit`.
    private func nextCommand(within limit: Duration) async -> Command? {
        if commands.isEmpty, !Task.isCancelled {
            let timer = Task {
                try await Task.sleep(for: limit)
                wake()
            }
            await withTaskCancellationHandler {
                await withCheckedContinuation { continuation in
                    if Task.isCancelled { continuation.resume() } else { waiting = continuation }
                }
            } onCancel: {
                Task { await self.wake() }
            }
            timer.cancel()
        }
        return commands.isEmpty ? nil : commands.removeFirst()
    }

    private func wake() {
        waiting?.resume()
        waiting = nil
    }

    /// Runs `body` as a task that `send` can cancel. Returns nil if it did.
    private func interruptibly<Value: Sendable>(
        _ work: Work, _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value? {
        let task = Task { try await body() }
        running[work] = Task {
            await withTaskCancellationHandler {
                _ = await task.result
            } onCancel: {
                task.cancel()
            }
        }
        defer { running[work] = nil }
        do {
            return try await withTaskCancellationHandler {
                try await task.value
            } onCancel: {
                task.cancel()
            }
        } catch is CancellationError {
            try Task.checkCancellation()
            return nil
        }
    }
}

extension StepResult {
    /// Why the step did not pass.
    var reason: String {
        switch verdict {
        case .passed: ""
        case .failed(let mismatches):
            (mismatches.map(\.description) + [outputExcerpt(lines: 5, characters: 500)]).joined(separator: "\n")
        case .error(let reason), .skipped(let reason): reason
        }
    }
}
