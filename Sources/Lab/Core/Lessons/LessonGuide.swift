import Foundation
import LabFile
import MachineHost

/// Guides a learner through the steps of a lab that is up. Knows no user interface: it publishes a ``LessonView`` after every change and
/// obeys commands.
public actor LessonGuide {
    public enum Command: Sendable, Equatable {
        /// Reveals the next hint.
        case hint
        /// Does the current exercise.
        case solve
        /// Chooses the answer with this index.
        case answer(Int)
        /// Goes on, if the exercise is done or the learner decides that.
        case next
        /// Does the exercise and goes on. If that has failed, or for a step that `lab` cannot finish, only goes on. In an exam, the
        /// exercise is postponed.
        case skip
        /// Returns all machines to the start of the exercise with this index.
        case undo(to: Int)
    }

    /// Waits until the machines may be replaced, and returns a function to call afterwards.
    public typealias BeginUndo = @Sendable () async throws -> @Sendable () -> Void

    /// Returns true if the exercise with an index has a result in an exam, so that `lab` passes over it.
    public typealias HasResult = @Sendable (Int) async -> Bool

    private enum Work {
        /// Ends when any command arrives.
        case probing
        /// Only ends when the learner wants to skip the step, or to go back.
        case solving
    }

    private var lab: Workspace
    private var language: String
    private let publish: @Sendable (LessonView) -> Void
    private let beginUndo: BeginUndo
    private let hasResult: HasResult
    private var runner: StepRunner
    private var progress: LessonProgress
    private var effort: LessonEffort
    private var values: [String: String]
    private var machines: [FleetMachine] = []
    private var stage: LessonStage { didSet { redraw() } }
    private var published: LessonView?
    private var rewinds = 0
    private var started: [String] = []
    private var commands: [Command] = []
    private var waiting: CheckedContinuation<Void, Never>?
    private var running: [Work: Task<Void, Never>] = [:]
    private var saving: Task<Void, Never>?
    private var isPaused = false
    /// The time of a request for one more check, until a check that began later has a lasting result.
    private var checkRequest: Instant?

    /// The time between the checks of an exam whose page is closed.
    private static let unattendedPause = Duration.seconds(10)

    private var steps: [Step] { lab.topology.steps }
    /// The number of the current step, starting at 1.
    private var number: Int { progress.position.step + 1 }
    /// The index of the current exercise, or of the next one.
    private var exerciseIndex: Int { steps.prefix(progress.position.step).count { $0.exercise != nil } }
    private var isPostponed: Bool { progress.outcomes?[exerciseIndex] == .postponed }
    private var wording: LessonWording { LessonWording(lab.topology, language: language, values: values, machines: machines) }

    /// - Parameters:
    ///   - lab: continues where the learner left it.
    ///   - language: of the texts, such as `fr`.
    ///   - beginUndo: delays work that keeps this computer busy.
    ///   - publish: called after every change.
    public init(
        _ lab: Workspace, language: String, beginUndo: @escaping BeginUndo = { {} },
        hasResult: @escaping HasResult = { _ in false },
        publish: @escaping @Sendable (LessonView) -> Void
    ) throws {
        self.lab = lab
        self.language = language
        self.publish = publish
        self.beginUndo = beginUndo
        self.hasResult = hasResult
        var progress = try lab.lessonProgress() ?? LessonProgress()
        progress.stepNames = lab.topology.steps.map(\.name)
        self.progress = progress
        effort = progress.effort ?? LessonEffort()
        values = lab.values(at: progress.position)
        runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: progress.position.session), deadline: nil)
        stage = LessonStage(phase: .preparing(isSlow: false), step: progress.position.step)
    }

    /// Guides until the task is cancelled, also after the last exercise, because the learner may return to an earlier one.
    public func run() async throws {
        // The names of steps and faults may give an exercise away.
        lab = lab.quiet
        runner = StepRunner(lab: lab, session: runner.session, deadline: nil)
        while true {
            try Task.checkCancellation()
            guard steps.indices.contains(number - 1) else {
                effort.finished = effort.finished ?? Date()
                try save()
                begin(.finished)
                if case .undo(let target) = await nextCommand(within: .seconds(3600)) { try await undo(to: target) }
                continue
            }
            let step = steps[number - 1]
            if let exercise = step.exercise {
                try await guide(through: exercise, of: step)
            } else if step.isProof {
                try await finish(step)
            } else {
                try await doAlone(step)
            }
        }
    }

    /// Stops or continues to examine the machines, for example while no learner is there. An exam is only examined less often.
    public func setPaused(_ isPaused: Bool) {
        self.isPaused = isPaused
        if !isPaused { wake() }
    }

    /// Checks the current exercise now, also during a pause, and waits for tasks that are starting.
    ///
    /// - Returns: the view afterwards.
    public func checkOnceMore() async throws -> LessonView? {
        checkRequest = .now
        defer { checkRequest = nil }
        wake()
        var polling = Polling(within: .seconds(60), every: .milliseconds(100))
        while checkRequest != nil, awaitsChecks, try await polling.next() {}
        redraw()
        return published
    }

    private var awaitsChecks: Bool {
        guard steps.indices.contains(number - 1), case .learning = stage.phase else { return false }
        return steps[number - 1].exercise?.checks.isEmpty == false
    }

    /// Shows the message of the checks from now on, because the learner has done something.
    public func noteAttempt() {
        if !stage.isAttempted { stage.isAttempted = true }
    }

    /// Obeys a command as soon as possible.
    public func send(_ command: Command) {
        guard lab.topology.allowsHelp || command != .solve else { return }
        // Impatient learners press a button many times, but a trainer can return their machines to the beginning.
        guard !commands.contains(command), commands.count < 10 || command == .undo(to: 0) else { return }
        commands.append(command)
        running[.probing]?.cancel()
        switch command {
        case .undo, .skip: running[.solving]?.cancel()
        default: break
        }
        wake()
    }

    /// Shows the lesson in another language.
    public func use(language: String) {
        self.language = language
        redraw()
    }

    /// Returns the commands of the current solution, for shells in which the learner sees them; none if `lab` has to do it.
    public func typedSolution() async -> [TypedCommand] {
        await lookAtMachines()
        guard lab.topology.allowsHelp, steps.indices.contains(stage.step), steps[stage.step].exercise != nil else { return [] }
        let commands = wording.solution(of: steps[stage.step])
        if case .learning = stage.phase, steps[stage.step].exercise?.checks.isEmpty == false, !commands.isEmpty { markSolved() }
        return commands
    }

    /// The start-up file for the learner's own shell on this computer. Steps on the host continue what was typed there.
    public func startUpFile() async -> String { await runner.session.startUpFile(with: lab.fleet) }

    // MARK: Exercises

    private func guide(through exercise: Exercise, of step: Step) async throws {
        let (number, rewinds) = (number, rewinds)
        await lookAtMachines()
        begin(.learning)
        startSaving()
        // A learner who was ahead has nothing to read here. On other platforms, a check may hold from the beginning.
        var goesOn = !lab.topology.usesRoot
        var isSkipped = false
        let hasResult = await hasResult(exerciseIndex)
        if hasResult || isPostponed {
            isSkipped = true
            try await postpone(exercise, of: step)
        }
        while self.number == number, self.rewinds == rewinds {
            try Task.checkCancellation()
            if !isPaused, effort.began == nil {
                effort.began = Date()
                try save()
            }
            var pause = Duration.seconds(3600)
            let isWatched = !isPaused || checkRequest != nil
            if !exercise.checks.isEmpty, isWatched || lab.topology.isExam && effort.began != nil, commands.isEmpty {
                let start = Instant.now
                if try await isDone(exercise) {
                    guard !isPostponed else { return try await finish(step) }
                    note(.passed)
                    try await finish(step)
                    // The solution may have been typed while the first check ran.
                    let isShown = !isSkipped && progress.solved.contains(number)
                    if !goesOn || isShown || exercise.afterwards != nil || lab.topology.isExam { return try await celebrate() }
                    // Light machines cannot be saved after the steps without text that may follow.
                    if !lab.capabilities.savesMemory { await saveCheckpoint() }
                    return
                }
                let least = isPaused && checkRequest == nil ? Self.unattendedPause : .seconds(1)
                pause = max(least, runner.pause(afterChecks: start.elapsed))
            }
            goesOn = isSkipped
            switch await nextCommand(within: pause) {
            case nil: break
            case .hint: try revealHint(of: exercise)
            case .answer(let index): try await choose(index, in: exercise, of: step)
            case .skip where lab.topology.isExam && !isSkipped:
                // The learner may have finished since the last check.
                if !exercise.checks.isEmpty, try await isDone(exercise) { continue }
                isSkipped = true
                try await postpone(exercise, of: step)
            case .solve where !exercise.answers.isEmpty, .skip where !exercise.answers.isEmpty:
                markSolved()
                try await choose(exercise.answers.firstIndex(where: \.isRight) ?? 0, in: exercise, of: step)
            case .solve: try await solve(step)
            case .next: if exercise.checks.isEmpty, exercise.answers.isEmpty { try await finish(step) }
            case .skip where exercise.checks.isEmpty || isSkipped: try await finish(step)
            case .skip:
                (isSkipped, goesOn) = (true, true)
                try await solve(step)
            case .undo(let target): try await undo(to: target)
            }
        }
    }

    /// Runs the checks, and shows what is missing. Returns false if a command has interrupted them.
    private func isDone(_ exercise: Exercise) async throws -> Bool {
        let (runner, number, before) = (runner, number, values)
        let start = Instant.now
        let patience = lab.capabilities.timeout(native: .seconds(7), emulated: .seconds(stage.unmet == nil ? 7 : 40))
        let watchdog = Task {
            try await Time.sleep(for: patience)
            stage.unmet = UnmetCheck(
                reason: .init(expected: "an answer", actual: "there is none"), message: LessonMessage.slowCheck)
        }
        defer { watchdog.cancel() }
        let state = try await interruptibly(.probing) {
            var values = before
            return (try await runner.obstacleToDone(exercise.checks, number: number, values: &values), values)
        }
        guard let (unmet, captured) = state else { return false }
        guard let unmet else {
            values = captured
            return true
        }
        if let request = checkRequest, request <= start, !unmet.isPending { checkRequest = nil }
        // Each change of the stage reads the texts of all exercises, and checks run every second.
        if unmet != stage.unmet { stage.show(unmet) }
        return false
    }

    /// Records how the learner leaves the current exercise of an exam.
    private func note(_ outcome: LessonProgress.Outcome) {
        guard lab.topology.isExam else { return }
        var outcomes = progress.outcomes ?? [:]
        outcomes[exerciseIndex] = outcome
        progress.outcomes = outcomes
    }

    /// Does an exercise of an exam without showing how, because the later ones build on it.
    private func postpone(_ exercise: Exercise, of step: Step) async throws {
        note(.postponed)
        try save()
        guard !exercise.checks.isEmpty, number < steps.count else { return try await finish(step) }
        stage.phase = .busy(LessonMessage.postponing)
        // The state to which the learner returns must not contain the solution.
        await saving?.value
        let hasFailed = try await perform(step)?.result.hasFailed ?? true
        var polling = Polling(within: hasFailed ? .zero : step.timeout, every: .seconds(1))
        while commands.isEmpty {
            if try await isDone(exercise) { return try await finish(step) }
            guard try await polling.next() else { break }
        }
        stage.phase = .learning
        stage.notice = LessonMessage.failedPostponement
    }

    private func revealHint(of exercise: Exercise) throws {
        guard progress.hints < exercise.hints.count else { return }
        progress.hints += 1
        effort.hints += 1
        try save()
        redraw()
    }

    private func choose(_ index: Int, in exercise: Exercise, of step: Step) async throws {
        guard exercise.answers.indices.contains(index) else { return }
        let isRight = exercise.answers[index].isRight
        if !isRight, stage.chosen != index { effort.wrongAnswers += 1 }
        // An exam takes one answer.
        guard isRight || lab.topology.isExam else {
            stage.chosen = index
            return try save()
        }
        note(isRight ? .passed : .wrong)
        try await finish(step)
        (stage.phase, stage.chosen) = (.done, index)
        try await celebrate()
    }

    /// Lets the learner read the output of the last command.
    private func celebrate() async throws {
        commands.removeAll { $0 == .next || $0 == .skip }
        (stage.phase, stage.unmet, stage.notice) = (.done, nil, nil)
        startSaving()
        while true {
            try Task.checkCancellation()
            switch await nextCommand(within: .seconds(3600)) {
            case .next, .skip: return
            case .undo(let target): return try await undo(to: target)
            case .hint, .solve, .answer, nil: break
            }
        }
    }

    private func solve(_ step: Step) async throws {
        markSolved()
        (stage.phase, stage.notice) = (.busy(LessonMessage.solving), nil)
        let result = try await perform(step)?.result
        (stage.phase, stage.notice) = (
            .learning, result.flatMap { $0.hasFailed ? LessonMessage.failedSolution($0.complaint) : nil }
        )
    }

    private func markSolved() {
        progress.solved.insert(stage.step + 1)
        try? save()
        redraw()
    }

    // MARK: Steps

    /// Does a step without text. The learner can skip it, or go back, at any time.
    private func doAlone(_ step: Step) async throws {
        if case .stuck = stage.phase, stage.step == number - 1 {} else { begin(.preparing(isSlow: false)) }
        let watchdog = Task {
            try await Time.sleep(for: .seconds(5))
            if case .preparing = stage.phase { stage.phase = .preparing(isSlow: true) }
        }
        defer { watchdog.cancel() }
        if commands.isEmpty, let (result, captured) = try await perform(step) {
            guard result.hasFailed else {
                values = captured
                return try await finish(step)
            }
            stage.phase = .stuck(result.complaint)
        }
        // Without a command, try again: a machine may be restarting.
        switch await nextCommand(within: .seconds(10)) {
        case .skip:
            // Without its preparation, an exercise may be done from the start.
            note(.postponed)
            try await finish(step)
        case .undo(let target): try await undo(to: target)
        case .hint, .solve, .answer, .next, nil: break
        }
    }

    /// Returns nil if a command has interrupted the step.
    private func perform(_ step: Step) async throws -> (result: StepResult, values: [String: String])? {
        defer { if case .fault(let fault) = step.action, fault.verb == .start { started += fault.machines } }
        return try await interruptibly(.solving) { [lab, runner, number, before = values] in
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            try? lab.record(.drifted(.steps))
            var values = before
            return (try await runner.run(step, number: number, values: &values), values)
        }
    }

    private func finish(_ step: Step) async throws {
        progress.position = runner.position(after: number, values)
        progress.hints = 0
        if step.exercise != nil, !steps.dropFirst(number - 1).contains(where: { $0.exercise != nil }) { effort.finished = Date() }
        if !step.isProof, lab.topology.machines.contains(where: { $0.creation == .steps }) {
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            try await PeerLogins(lab).update()
        }
        try save()
    }

    private func save() throws {
        progress.effort = effort
        try lab.store.save(progress, of: lab.name)
    }

    private func lookAtMachines() async { machines = (try? await lab.machines()) ?? machines }

    // MARK: Undo

    private func undo(to target: Int) async throws {
        let exercises = steps.indices.filter { steps[$0].exercise != nil }
        // For a later exercise, lab would do the present one, which would count as the learner's.
        guard exercises.indices.contains(target), target <= exercises.count(where: { $0 < progress.position.step }) else {
            return
        }
        stage.phase = .busy(LessonMessage.newMachines)
        stage.unmet = nil
        stage.notice = nil
        // Until an exercise is done, a chosen answer is shown as a wrong one.
        stage.chosen = nil
        var notice: LocalizedText?
        do {
            await saving?.value
            let end = try await beginUndo()
            defer { end() }
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            var lab = lab
            lab.events = { [weak self] event in
                if case .stepStarted(let number, _, _) = event { Task { await self?.showRepetition(of: number - 1) } }
            }
            let position = try await LabBuilder(lab).reach(.step(exercises[target]), from: .undoPoint()).progress
            runner = StepRunner(lab: self.lab, session: try HostSession(of: lab, content: position.session), deadline: nil)
            progress.position = position
            progress.solved = progress.solved.filter { $0 <= exercises[target] }
            progress.outcomes = progress.outcomes?.filter { $0.key < target }
            progress.hints = 0
            (effort.undos, effort.finished) = (effort.undos + 1, nil)
            values = lab.values(at: position)
            try save()
            try await SnapshotManager(self.lab).prune(for: .undo(toStep: position.step))
        } catch {
            try Task.checkCancellation()
            notice = LessonMessage.failure(error)
        }
        rewinds += 1
        // A second click has asked for the same.
        commands.removeAll { $0 == .undo(to: target) }
        stage = LessonStage(phase: .preparing(isSlow: false), step: number - 1, notice: notice)
    }

    private func showRepetition(of index: Int) {
        guard case .busy = stage.phase, steps[index].exercise != nil else { return }
        stage.phase = .busy(LessonMessage.repeating(VariableText.escaped(wording.title(of: steps[index]))))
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
        let (number, values, runner) = (number, values, runner)
        do {
            let points = UndoPoints(lab)
            guard try points.isDue(after: number - 1) else { return }
            let lock = try await lab.waitForLock()
            defer { lock.release() }
            try await points.save(at: runner.position(after: number - 1, values))
            if lab.capabilities.savesMemory { try await SnapshotManager(lab).prune(for: .exerciseSaved) }
        } catch { stage.notice = LessonMessage.failure(error) }
    }

    // MARK: View

    /// Shows the current step. Commands that were meant for the last one end with it.
    private func begin(_ phase: LessonStage.Phase) {
        let isSame = stage.step == number - 1
        if !isSame { commands.removeAll { if case .undo = $0 { false } else { true } } }
        stage = LessonStage(phase: phase, step: number - 1, notice: isSame ? stage.notice : nil)
    }

    private func redraw() {
        let presenter = LessonPresenter(
            topology: lab.topology, stage: stage, progress: progress, effort: effort, values: values, machines: machines,
            rewinds: rewinds, started: started)
        var view = presenter.makeView(in: language)
        let languages = lab.topology.languages.isEmpty ? ["en"] : lab.topology.languages
        view.translations = languages.map { [view] in $0 == language ? view : presenter.makeView(in: $0) }
        guard view != published else { return }
        published = view
        publish(view)
    }

    // MARK: Commands

    /// Returns nil after `limit`.
    private func nextCommand(within limit: Duration) async -> Command? {
        if commands.isEmpty, !Task.isCancelled {
            let timer = Task {
                try await Time.sleep(for: limit)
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
