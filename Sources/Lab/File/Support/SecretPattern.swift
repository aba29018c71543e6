import Foundation

/// Finds one secret in a text, also where a shell, JSON, a URL or XML has escaped some of its characters.
struct SecretPattern: Sendable {
    /// The spellings of each character of the secret.
    private let characters: [[[UInt8]]]
    /// A part of the secret that no format escapes. A text without it needs no search.
    private let anchor: Data
    private let isWholeWord: Bool

    /// The number of characters from which a part of a secret counts, if an ellipsis shows that the rest is cut off.
    private static let shortestExcerpt = 5
    private static let ellipses = [Array("…".utf8), Array("...".utf8)]
    private static let namedEscapes: [Unicode.Scalar: [String]] = [
        "&": ["&amp;"], "<": ["&lt;"], ">": ["&gt;"], "\"": ["&quot;"], "'": ["&apos;", #"'\''"#, #"'"'"'"#, "''"], " ": ["+"],
        "$": ["$$"], "\n": [#"\n"#, "\r\n", "⏎"], "\r": [#"\r"#], "\t": [#"\t"#],
    ]
    private static let asciiSpellings = (0..<128).map { spellings(of: Unicode.Scalar(UInt8($0))) }

    init(_ secret: String) {
        isWholeWord = secret.count < 8 || Self.isOrdinary(secret)
        characters = secret.unicodeScalars.map { $0.isASCII ? Self.asciiSpellings[Int($0.value)] : Self.spellings(of: $0) }
        let runs = Array(secret.utf8.prefix(Self.shortestExcerpt)).split { !$0.isAlphanumeric }
        anchor = Data(runs.max { $0.count < $1.count } ?? [])
    }

    /// Creates a pattern that matches no escapes.
    init(literal: String) {
        isWholeWord = true
        characters = [[Array(literal.utf8)]]
        anchor = Data(literal.utf8)
    }

    /// Returns the patterns for a value, for its decoded form if it comes from a URL, and for its long lines, which logs separate.
    static func all(for value: String) -> [SecretPattern] {
        let decoded = value.removingPercentEncoding.flatMap { $0.count >= Secrets.shortestValue ? $0 : nil }
        let lines = value.nonEmptyLines.map { $0.trimmingCharacters(in: .whitespaces) }.filter { $0.count >= 16 }
        return Set([value, decoded ?? value] + lines).map { SecretPattern($0) }
    }

    /// Returns true for a value that any text may contain by chance: a number, or plain words.
    static func isOrdinary(_ value: String) -> Bool {
        guard value.count < 16 else { return false }
        let letters = value.filter { !" -_.".contains($0) }
        return letters.allSatisfy(\.isNumber) || letters.allSatisfy(\.isUppercase)
            || letters.allSatisfy(\.isLetter) && letters.dropFirst().allSatisfy(\.isLowercase)
    }

    /// Returns the byte ranges of all occurrences.
    func ranges(in text: [UInt8]) -> [Range<Int>] { starts(in: text) + endings(in: text) }

    /// Returns the whole secret, and its start before an ellipsis.
    private func starts(in text: [UInt8]) -> [Range<Int>] {
        guard anchor.isEmpty || Data(text).range(of: anchor) != nil else { return [] }
        var isFirstByte = [Bool](repeating: false, count: 256)
        for spelling in characters.first ?? [] { isFirstByte[Int(spelling[0])] = true }
        var ranges: [Range<Int>] = []
        for start in text.indices where isFirstByte[Int(text[start])] {
            guard let end = end(ofMatchAt: start, in: text) else { continue }
            if !isWholeWord || Self.startsWord(at: start, in: text) && Self.endsWord(at: end, in: text) {
                ranges.append(start..<end)
            }
        }
        return ranges
    }

    /// Returns the end of the secret after an ellipsis.
    private func endings(in text: [UInt8]) -> [Range<Int>] {
        guard !isWholeWord else { return [] }
        let data = Data(text)
        let offsets = characters.indices.dropLast(Self.shortestExcerpt - 1).suffix(4000)
        var ranges: [Range<Int>] = []
        for ellipsis in Self.ellipses {
            var start = 0
            while let found = data.range(of: Data(ellipsis), in: start..<data.count) {
                start = found.upperBound
                let ends = offsets.compactMap { end(ofMatchAt: start, in: text, skipping: $0) }
                if let last = ends.max() { ranges.append(start..<last) }
            }
        }
        return ranges
    }

    private func end(ofMatchAt start: Int, in text: [UInt8], skipping offset: Int = 0) -> Int? {
        // A backslash may be a character of the secret or the start of an escape, so a match can continue at several positions.
        var positions = [start]
        for (count, spellings) in characters[offset...].enumerated() {
            var next: [Int] = []
            for position in positions {
                for spelling in spellings where text[position...].starts(with: spelling) {
                    if !next.contains(position + spelling.count) { next.append(position + spelling.count) }
                }
            }
            if next.isEmpty {
                guard !isWholeWord, count >= Self.shortestExcerpt else { return nil }
                return positions.first { position in Self.ellipses.contains { text[position...].starts(with: $0) } }
            }
            positions = next
        }
        return positions.max()
    }

    /// A word also starts after an escape such as `%3A` or `\n`, after a color code, and after an option such as `-p`.
    private static func startsWord(at start: Int, in text: [UInt8]) -> Bool {
        guard start > 0, text[start - 1].isAlphanumeric, text[start].isAlphanumeric else { return true }
        let before = String(decoding: text[max(0, start - 24)..<start], as: UTF8.self)
        return before.contains(#/(?i)(%(25)?[0-9a-f]{2}|\\([nrt]|x[0-9a-f]{2}|u[0-9a-f]{4})|\[[0-9;]*m|(^|[\s"'])-[a-z])$/#)
    }

    private static func endsWord(at end: Int, in text: [UInt8]) -> Bool {
        end == text.count || !text[end].isAlphanumeric || !text[end - 1].isAlphanumeric
    }

    private static func spellings(of scalar: Unicode.Scalar) -> [[UInt8]] {
        let plain = String(scalar)
        guard !plain.utf8.allSatisfy(\.isAlphanumeric) else { return [Array(plain.utf8)] }
        var spellings: Set = [plain, "\\" + plain, "\\\\\\" + plain, "&#\(scalar.value);"]
        spellings.formUnion(namedEscapes[scalar] ?? [])
        for isUppercase in [false, true] {
            func hex(_ number: some BinaryInteger, digits: Int) -> String {
                let text = String(number, radix: 16, uppercase: isUppercase)
                return String(repeating: "0", count: max(0, digits - text.count)) + text
            }
            for prefix in ["%", "%25", "\\x"] { spellings.insert(plain.utf8.map { prefix + hex($0, digits: 2) }.joined()) }
            spellings.insert(plain.utf16.map { "\\u" + hex($0, digits: 4) }.joined())
            spellings.insert("&#x\(hex(scalar.value, digits: 1));")
        }
        return spellings.map { Array($0.utf8) }
    }
}

extension UInt8 {
    fileprivate var isAlphanumeric: Bool { (48...57).contains(self) || (65...90).contains(self) || (97...122).contains(self) }
}
