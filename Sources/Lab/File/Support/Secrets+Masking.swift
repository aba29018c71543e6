import Foundation

/// Masking happens before a text is formatted, so it cannot change the syntax of a report.
///
/// A password such as `order` is also an ordinary word. It is masked only in text from outside, where that text is captured. Formatters
/// pass each value through ``distinctive``, which catches all other secrets without touching the program's own words.
extension Secrets {
    /// Replaces each secret in a text from outside by the name of its variable, as in `${DB_PASSWORD}`.
    ///
    /// Short and ordinary values count only as whole words.
    public func masking(_ captured: String) -> String {
        guard !names.isEmpty else { return captured }
        let text = Array(captured.utf8)
        var matches: [(range: Range<Int>, placeholder: String)] = []
        for (value, name) in names {
            let placeholder = "${\(name)}"
            // An earlier placeholder stands for itself, even if a secret is part of its name.
            for pattern in patterns[value, default: []] + [SecretPattern(literal: placeholder)] {
                matches += pattern.ranges(in: text).map { ($0, placeholder) }
            }
        }
        guard !matches.isEmpty else { return captured }
        matches.sort { one, other in
            guard one.range.lowerBound == other.range.lowerBound else { return one.range.lowerBound < other.range.lowerBound }
            return one.range == other.range ? one.placeholder < other.placeholder : one.range.count > other.range.count
        }
        var result: [UInt8] = []
        var position = 0
        for (range, placeholder) in matches where range.upperBound > position {
            result += text[position..<max(position, range.lowerBound)]
            result += placeholder.utf8
            position = range.upperBound
        }
        result += text[position...]
        return String(decoding: result, as: UTF8.self)
    }

    /// Masks a message of this program that quotes text from outside: in quotes or parentheses, as a URL or pattern, or after a colon.
    public func masking(message: String) -> String {
        let message = distinctive.masking(message)
        guard let quotation = message.firstRange(of: #/["(\n]|: |:\/\/| \//#)?.lowerBound else { return message }
        return String(message[..<quotation]) + masking(String(message[quotation...]))
    }
}
