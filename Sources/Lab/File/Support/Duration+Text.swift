import Basics
import Foundation

extension Duration {
    /// A short text for people: `850 ms`, `4.2 s`, `1 min 05 s`.
    public var brief: String {
        let total = seconds
        if total < 1 { return "\(Int((total * 1000).rounded())) ms" }
        if total < 59.95 {
            let text = String(format: "%.1f", total)
            return (text.hasSuffix(".0") ? String(text.dropLast(2)) : text) + " s"
        }
        let whole = Int(total.rounded())
        return whole % 60 == 0 ? "\(whole / 60) min" : String(format: "%d min %02d s", whole / 60, whole % 60)
    }

    /// Parses `500ms`, `10s`, `1.5s`, `2m`, `1h` and sums such as `1m30s`, with units in descending order.
    ///
    /// - Returns: nil if `text` has another form or is longer than a week.
    public init?(lab text: String) {
        let form = #/([0-9]+(\.[0-9]+)?h)?([0-9]+(\.[0-9]+)?m)?([0-9]+(\.[0-9]+)?s)?([0-9]+(\.[0-9]+)?ms)?/#
        guard text.wholeMatch(of: form) != nil, let duration = GoDuration.parse(text), duration <= .seconds(7 * 86400) else {
            return nil
        }
        self = .milliseconds(Int64((duration.seconds * 1000).rounded()))
    }

    /// The seconds with three decimals, for JSON.
    package var roundedSeconds: Double { (seconds * 1000).rounded() / 1000 }
}
