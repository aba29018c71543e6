/// One action of a lab and the expected result.
public struct Step: Sendable, Equatable {
    public enum Place: Sendable, Equatable {
        case host
        case machine(String)
    }
    public enum Action: Sendable, Equatable {
        /// A shell command.
        case run(String, on: Place)
        /// Deploys Compose files, whose paths are relative to the lab file, and waits until the services run.
        case deploy([String], name: String?)
        case upgrade(EngineUpgrade)
        case fault(Fault)
        case wait(Duration)
        /// Saves the state of all machines under a name.
        case checkpoint(String)
        /// Returns all machines to a checkpoint.
        case rewind(String)
        case suspend
        case resume
        /// Checks the expectations without an action.
        case check
        /// Commands that a learner types into open shells. Only lessons of other platforms have such steps.
        case type([TypedCommand])
        /// Passes if all checks hold, or else if one does not. Only puzzles and exams have such steps.
        case examine([Check], hold: Bool)

        /// Why the action needs virtual machines; nil if containers can do it, too.
        package var conflictWithContainers: String? {
            switch self {
            case .suspend, .resume: "the memory of containers cannot be saved"
            case .fault(let fault): fault.conflictWithContainers
            case .run, .deploy, .upgrade, .checkpoint, .rewind, .wait, .check, .type, .examine: nil
            }
        }
    }
    public enum OnFailure: String, Sendable, Equatable, CaseIterable { case stop, `continue` }

    public var name: String
    /// The former names, which scripts and stored positions may still use.
    public var aliases: [String] = []
    /// Line in the lab file, starting at 1.
    public var line: Int
    public var action: Action
    public var input: String?
    public var expect: Expectation
    /// Retries the step until it passes or this deadline expires.
    public var until: Until?
    public var repetition: Repetition
    public var captures: [Capture]
    public var onFailure: OnFailure
    /// Time limit for one command.
    public var timeout: Duration
    /// The part for learners; nil if `lab` always does the step itself.
    public var exercise: Exercise?
    /// True for a script of `lab run --each`.
    public var isScript = false
    /// The path in `files` that the step writes.
    var writtenFile: String?
    /// True if the step only proves something for `lab run`. Lessons leave it out.
    public var isProof = false
    /// The number of the puzzle that this step breaks, examines or repairs, starting at 0.
    public var puzzle: Int?

    public static let defaultTimeout = Duration.seconds(300)

    public init(
        name: String, line: Int = 0, action: Action, input: String? = nil, expect: Expectation = .init(),
        until: Until? = nil, repetition: Repetition = .init(), captures: [Capture] = [], onFailure: OnFailure = .stop,
        timeout: Duration = Step.defaultTimeout
    ) {
        self.name = name
        self.line = line
        self.action = action
        self.input = input
        self.expect = expect
        self.until = until
        self.repetition = repetition
        self.captures = captures
        self.onFailure = onFailure
        self.timeout = timeout
    }

    /// The name and the aliases.
    package var names: [String] { [name] + aliases }

    /// The machine or host that runs the step's command; nil for other actions.
    public var place: Place? {
        switch action {
        case .run(_, let place): place
        case .type(let commands): commands.first?.place
        default: nil
        }
    }

    /// The commands that the step runs on the host, with those of its checks, mistakes and alternatives.
    package var hostCommands: [String] {
        var parts: [Step] = []
        if let exercise {
            parts = exercise.checks.map(\.probe) + exercise.afterRestart
            parts += (exercise.mistakes.map(\.attempt) + exercise.alternatives).flatMap(\.steps)
        }
        var own: [String] = []
        switch action {
        case .run(let command, on: .host): own = [input.map { "\(command)\n\($0)" } ?? command]
        case .type(let commands): own = commands.filter { $0.place == .host }.map(\.text)
        case .examine(let checks, _): parts += checks.map(\.probe)
        default: break
        }
        return own + parts.flatMap(\.hostCommands)
    }

    /// All variables in the texts of the step.
    package var references: [String] {
        var texts = [input ?? ""] + expect.conditions.flatMap { $0.texts }
        if case .run(let command, _) = action { texts.append(command) }
        if case .type(let commands) = action { texts += commands.map(\.text) }
        for case .cell(let row, _) in captures.map(\.source) { texts += row.map(\.text) }
        for case .pattern(let pattern) in captures.map(\.source) { texts.append(pattern.text) }
        return texts.flatMap { VariableText($0).references }
    }
}

/// The number of runs per attempt and the pause between them.
public struct Repetition: Sendable, Equatable {
    public var times: Int
    public var every: Duration

    public init(times: Int = 1, every: Duration = .zero) {
        self.times = times
        self.every = every
    }
}
