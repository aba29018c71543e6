/// A regular expression in the syntax of PCRE2. `^` and `$` match at every line, as in grep.
public struct Pattern: Sendable, Equatable {
    @TaskLocal private static var deadline: SuspendingClock.Instant?
    /// The time of a search outside of ``limited(to:_:)``.
    private static let standardTime = Duration.seconds(10)

    public let text: String
    private let expression: CompiledPattern

    /// - Throws: ``PatternError`` if `text` is not a valid regular expression.
    public init(_ text: String) throws {
        try self.init(text, compiling: text)
    }

    init(_ text: String, compiling source: String) throws {
        self.text = text
        guard text.utf16.count <= 2000 else { throw PatternError(reason: "it is longer than 2000 characters") }
        expression = try CompiledPattern(source)
    }

    /// Runs `body`, in which all searches together have this much time.
    public static func limited<Value>(to time: Duration, _ body: () throws -> Value) rethrows -> Value {
        try $deadline.withValue(.now + time, operation: body)
    }

    /// The first group of the first match, or the whole match if there is no group.
    public func firstValue(in text: String) throws -> String? { try values(in: text, limit: 1).first }

    public func matches(_ text: String) throws -> Bool { try !values(in: text, limit: 1).isEmpty }

    /// The values of all matches, as in ``firstValue(in:)``.
    ///
    /// - Throws: ``UndecidedPattern`` if the search needs too much time or memory; `CancellationError`.
    public func values(in text: String, limit: Int = .max) throws -> [String] {
        do {
            return try expression.values(in: text, limit: limit, until: Self.deadline ?? .now + Self.standardTime)
        } catch {
            try Task.checkCancellation()
            throw UndecidedPattern(pattern: self.text, limit: error)
        }
    }

    public static func == (left: Pattern, right: Pattern) -> Bool { left.text == right.text }
}

public struct PatternError: Error, Sendable {
    public let reason: String
}

/// A search that has given up, and so has found neither a match nor its absence.
public struct UndecidedPattern: Error, CustomStringConvertible {
    let pattern: String
    let limit: CompiledPattern.Limit

    public var description: String {
        switch limit {
        case .time:
            "the search for /\(pattern)/ did not end in time: avoid a repetition within a repetition, such as (\\w+ ?)+"
        case .memory:
            "the search for /\(pattern)/ needs too much memory: repeat a set instead of a group, such as [\\s\\S]* for (.*\\n)*"
        }
    }
}
