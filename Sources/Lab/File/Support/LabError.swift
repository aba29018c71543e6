/// An error about a lab: what failed, why, and what to do next.
public struct LabError: Error, Sendable, CustomStringConvertible {
    /// The failures that a caller can tell apart. Code never inspects the text of an error.
    public enum Code: Sendable {
        case failed
        case notUp
        /// Another command holds the lab's lock.
        case locked
        /// The machines or a snapshot do not match the lab file.
        case outdated
        /// Machines were added, removed or recreated since a snapshot.
        case machinesChanged
        case swarmNotRecovered
    }

    public let code: Code
    public let cause: (any Error)?
    private let message: String
    private let advice: String?

    public init(_ message: String, code: Code = .failed, cause: (any Error)? = nil, advice: String? = nil) {
        self.message = message
        self.code = code
        self.cause = cause
        self.advice = advice
    }

    /// The failure and its cause, without the advice.
    public var summary: String {
        guard let cause else { return message }
        return "\(message): \(cause)"
    }

    public var description: String {
        guard let advice else { return summary }
        return "\(summary)\n\(advice)"
    }
}
