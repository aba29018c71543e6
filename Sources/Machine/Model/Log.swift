/// Receives one line of progress.
public typealias Log = @Sendable (String) -> Void

/// The lines of a ``Log`` that users must see, even where the next line replaces the last one.
public enum LogLine {
    private static let mark = "Warning: "

    public static func warning(_ text: String) -> String { mark + text }

    /// Returns true for a warning, also after a machine's name in parentheses.
    public static func isWarning(_ line: String) -> Bool { line.trimmingPrefix(#/\(\S+\) /#).hasPrefix(mark) }
}
