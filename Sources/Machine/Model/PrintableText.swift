extension String {
    /// The text with visible symbols in place of control characters. Text from a machine could otherwise move the cursor, hide lines
    /// or imitate this program's own output. Line feeds and tabs remain.
    public var printable: String {
        guard unicodeScalars.contains(where: { Self.symbol(for: $0) != nil }) else { return self }
        var result = String.UnicodeScalarView()
        var rest = unicodeScalars[...]
        while let scalar = rest.popFirst() {
            if scalar == "\r", rest.first == "\n" { continue }
            result.append(Self.symbol(for: scalar) ?? scalar)
        }
        return String(result)
    }

    /// The same on a single line.
    public var printableLine: String { String(printable.map { $0.isNewline || $0 == "\t" ? " " : $0 }) }

    /// Returns nil for harmless characters.
    private static func symbol(for scalar: Unicode.Scalar) -> Unicode.Scalar? {
        switch scalar.value {
        case 0x09, 0x0A: nil
        // Unicode has a picture of each ASCII control character.
        case 0..<0x20: Unicode.Scalar(0x2400 + scalar.value)
        case 0x7F: "\u{2421}"
        // Further control characters, line separators, and marks that change the direction of writing.
        case 0x80..<0xA0, 0x061C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: "\u{FFFD}"
        default: nil
        }
    }
}
