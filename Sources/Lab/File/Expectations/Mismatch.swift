/// An expectation that does not hold, in words that complete "expected …, but …".
public struct Mismatch: Sendable, Equatable {
    public var expected: String
    public var actual: String

    public init(expected: String, actual: String) {
        self.expected = expected
        self.actual = actual
    }

    public var description: String { "expected \(expected), but \(actual)" }
}
