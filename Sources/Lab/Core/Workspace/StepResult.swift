import Foundation
import LabFile

/// The result of one step.
public struct StepResult: Sendable, Equatable {
    public enum Verdict: Sendable, Equatable {
        case passed
        case failed([Mismatch])
        /// The step could not run, for this reason.
        case error(String)
        /// The reason why the step did not run.
        case skipped(String)
    }

    /// Starts at 1.
    public var number: Int
    public var name: String
    public var line: Int
    public var verdict: Verdict
    public var duration: Duration
    /// The number of attempts.
    public var tries: Int
    /// The command after variable substitution; empty for steps without a command.
    public var command: String
    /// The output of the last attempt.
    public var output: String
    /// The commands that have failed without failing the step, in a lesson of another platform.
    public var failedCommands = 0
    /// The script that this step runs; nil for steps of the lab file.
    public var script: URL?
    /// The exit status of the command of `lab run -- COMMAND`; nil for all other steps.
    public var exitStatus: Int32?
    /// A sentence about the connections that the closed network has refused before a failure; nil if there were none.
    public var refusals: String?
    /// The saved traces of a failure; nil if there are none.
    public var record: FailureRecord?

    public init(
        number: Int, name: String, line: Int = 0, verdict: Verdict, duration: Duration = .zero, tries: Int = 0,
        command: String = "", output: String = ""
    ) {
        self.number = number
        self.name = name
        self.line = line
        self.verdict = verdict
        self.duration = duration
        self.tries = tries
        self.command = command
        self.output = output
    }

    /// True if the step did not pass, or could not run.
    public var hasFailed: Bool { !reasons.isEmpty }

    /// Why the step has failed; empty if it passed or was skipped.
    public var reasons: [String] {
        switch verdict {
        case .passed, .skipped: []
        case .failed(let mismatches): mismatches.map(\.description)
        case .error(let reason): [reason]
        }
    }

    /// The reason of a failure in the words of the step's command, if it has any.
    var complaint: String {
        guard case .failed = verdict,
            let line = output.nonEmptyLines.last(where: { $0.lowercased().contains("error") }) ?? output.nonEmptyLines.last
        else { return reasons.first ?? "" }
        return line
    }

    /// Returns the script of the step, or its line in the lab file.
    func place(in file: URL) -> String { script?.path ?? (line > 0 ? "\(file.path):\(line)" : file.path) }

    /// The last lines of the output, to fit a terminal.
    public func outputExcerpt(lines limit: Int = 40, characters: Int = 4000) -> String {
        let lines = output.trimmed.split(omittingEmptySubsequences: false) { $0.isNewline }
        var text = lines.suffix(limit).joined(separator: "\n")
        var left = max(0, lines.count - limit)
        if text.count > characters {
            text = String(text.suffix(characters))
            left += 1
        }
        return left > 0 ? "… (\(output.count) characters in all)\n" + text : text
    }
}

/// The saved traces of a failure.
public struct FailureRecord: Sendable, Equatable {
    public var folder: URL?
    /// The command that returns to the instant of the failure.
    public var rewind: String?
    /// The reasons why something is missing.
    public var notes: [String] = []
}
