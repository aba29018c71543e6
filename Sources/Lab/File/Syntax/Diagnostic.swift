/// An error or a warning about a lab file, with its position.
public struct Diagnostic: Sendable, Equatable, Comparable {
    public enum Severity: String, Sendable, Equatable { case error, warning }

    public var severity: Severity
    /// Starts at 1.
    public var line: Int
    /// Starts at 1; counts Unicode scalars.
    public var column: Int
    public var message: String

    public init(_ severity: Severity = .error, line: Int, column: Int, _ message: String) {
        self.severity = severity
        self.line = line
        self.column = column
        self.message = message
    }

    /// Formats the diagnostic as `FILE:LINE:COLUMN: error: MESSAGE`, which editors and CI systems can link.
    public func text(file: String) -> String { "\(file):\(line):\(column): \(severity.rawValue): \(message)" }

    public static func < (left: Diagnostic, right: Diagnostic) -> Bool {
        (left.line, left.column) < (right.line, right.column)
    }
}
