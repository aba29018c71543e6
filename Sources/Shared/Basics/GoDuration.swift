/// Durations in Go's notation, such as `1m30s` or `500ms`.
public enum GoDuration {
    private static let units: [(name: String, seconds: Double)] = [
        ("ns", 1e-9), ("us", 1e-6), ("µs", 1e-6), ("ms", 1e-3), ("s", 1), ("m", 60), ("h", 3600),
    ]
    /// A century.
    private static let maxSeconds = 3.2e9

    /// - Returns: nil for any other text.
    public static func parse(_ text: String) -> Duration? {
        var rest = text[...]
        let isNegative = rest.first == "-"
        if let sign = rest.first, sign == "-" || sign == "+" { rest.removeFirst() }
        if rest == "0" { return .zero }
        guard !rest.isEmpty else { return nil }
        var seconds = 0.0
        while !rest.isEmpty {
            let digits = rest.prefix { $0.isASCII && $0.isNumber || $0 == "." }
            rest = rest[digits.endIndex...]
            let name = rest.prefix { !($0.isASCII && $0.isNumber || $0 == ".") }
            rest = rest[name.endIndex...]
            guard let number = Double(digits), let unit = units.first(where: { $0.name == name }) else { return nil }
            seconds += number * unit.seconds
        }
        return seconds < maxSeconds ? .seconds(isNegative ? -seconds : seconds) : nil
    }

    /// Returns a text such as `0s`, `12ms`, `1.5s` or `1m40s`. The resolution is one millisecond.
    public static func text(_ duration: Duration) -> String {
        let (seconds, attoseconds) = duration.components
        let milliseconds = seconds * 1000 + attoseconds / 1_000_000_000_000_000
        if milliseconds == 0 { return "0s" }
        if milliseconds < 1000 { return "\(milliseconds)ms" }
        let (minutes, rest) = milliseconds.quotientAndRemainder(dividingBy: 60_000)
        var fraction = rest % 1000 == 0 ? "" : ".\(String(1000 + rest % 1000).dropFirst())"
        while fraction.hasSuffix("0") { fraction.removeLast() }
        let tail = "\(rest / 1000)\(fraction)s"
        if minutes == 0 { return tail }
        return minutes < 60 ? "\(minutes)m\(tail)" : "\(minutes / 60)h\(minutes % 60)m\(tail)"
    }
}
