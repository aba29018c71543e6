/// The result of one attempt of a step.
public struct Outcome: Sendable, Equatable {
    /// One exit status per repetition.
    public var statuses: [Int32]
    public var stdout: String
    public var stderr: String
    /// Both streams in order of arrival.
    public var output: String

    public init(statuses: [Int32] = [], stdout: String = "", stderr: String = "", output: String? = nil) {
        self.statuses = statuses
        self.stdout = stdout
        self.stderr = stderr
        self.output = output ?? stdout + stderr
    }

    /// True if a command has failed for lack of a program. Without `strict`, a pipeline has the status of its last one.
    package var lacksProgram: Bool {
        statuses.contains(127) || statuses.contains { $0 != 0 } && stderr.contains(": command not found")
    }

    public func text(_ selection: OutputSelection) -> String {
        switch selection {
        case .stdout: stdout
        case .stderr: stderr
        case .output: output
        }
    }

    /// Appends the result of the next repetition. Its output begins on a new line.
    package mutating func append(_ other: Outcome) {
        func joined(_ left: String, _ right: String) -> String {
            left.isEmpty || left.hasSuffix("\n") ? left + right : left + "\n" + right
        }
        statuses += other.statuses
        stdout = joined(stdout, other.stdout)
        stderr = joined(stderr, other.stderr)
        output = joined(output, other.output)
    }
}

/// The stream of a command's output that a condition refers to.
public enum OutputSelection: String, Sendable, Equatable, CaseIterable {
    case stdout, stderr
    /// Both streams, in order of arrival.
    case output
}
