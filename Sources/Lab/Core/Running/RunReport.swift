import Foundation
import MachineModel

/// The results of all steps.
public struct RunReport: Sendable, Equatable {
    public var lab: String
    public var orchestrator: Orchestrator
    public var started: Date
    public var duration: Duration
    public var results: [StepResult]
    public var interrupted: Bool
    /// The value of `--engine-version`.
    public var engineVersion: String?
    /// The value of `--system`.
    public var system: String?

    public init(
        lab: String, orchestrator: Orchestrator = .swarmd, started: Date = Date(), duration: Duration = .zero,
        results: [StepResult] = [], interrupted: Bool = false
    ) {
        self.lab = lab
        self.orchestrator = orchestrator
        self.started = started
        self.duration = duration
        self.results = results
        self.interrupted = interrupted
    }

    /// The system or the engine that the command line has chosen for this run.
    public var variant: String? { system ?? engineVersion.map { "Docker \($0)" } }

    /// The name of the lab, which distinguishes runs with different systems or engines.
    public var title: String { variant.map { "\(lab) (\($0))" } ?? lab }

    public var passed: Int { results.count { $0.verdict == .passed } }
    public var failed: Int { results.count { if case .failed = $0.verdict { true } else { false } } }
    public var errors: Int { results.count { if case .error = $0.verdict { true } else { false } } }
    public var skipped: Int { results.count { if case .skipped = $0.verdict { true } else { false } } }

    /// 0 if all steps passed, 1 if an expectation failed, 2 if a step could not run, 130 after an interruption. A command
    /// after the steps has its own status.
    public var exitStatus: Int32 { interrupted ? 130 : results.last?.exitStatus ?? (errors > 0 ? 2 : failed > 0 ? 1 : 0) }
}
