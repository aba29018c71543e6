/// Text in the syntax of nft(8): a rule, an element of a set, or a name.
///
/// Only literals can contain syntax. Interpolated values are numbers and words, so data from the network cannot add rules.
public struct FilterText: Sendable, Hashable, Comparable, ExpressibleByStringInterpolation, CustomStringConvertible {
    public let description: String

    public init(stringLiteral literal: StaticString) { description = literal.description }
    public init(stringInterpolation parts: StringInterpolation) { description = parts.text }
    fileprivate init(joining texts: some Sequence<String>, separator: String) {
        description = texts.joined(separator: separator)
    }

    public static func < (left: FilterText, right: FilterText) -> Bool { left.description < right.description }

    public struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        public init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(literalCapacity) }

        public mutating func appendLiteral(_ literal: StaticString) { text += literal.description }
        public mutating func appendInterpolation(_ part: FilterText) { text += part.description }
        public mutating func appendInterpolation(_ number: some BinaryInteger) { text += String(number) }

        /// Appends an address or a name. Characters other than letters, digits and `-_.:/` are left out.
        public mutating func appendInterpolation(word: String) {
            text.unicodeScalars += word.unicodeScalars.filter { character in
                switch character {
                case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", ":", "/": true
                default: false
                }
            }
        }
    }
}

extension Sequence<FilterText> {
    public func joined(separator: FilterText = "") -> FilterText {
        FilterText(joining: map(\.description), separator: separator.description)
    }
}
