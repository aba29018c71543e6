import LabFile

/// Variables as Compose files refer to them.
struct ComposeVariables {
    var values: [String: String]
    /// The names that were used without a value or a default.
    private(set) var missing: Set<String> = []

    private static let deepestDefault = 32
    /// In bytes. Variables that repeat each other can grow to any size.
    private static let maxTextLength = 1 << 20
    /// In bytes, for all texts of a file.
    private static let maxGrowth = 16 << 20
    private var growth = 0

    init(_ values: [String: String]) { self.values = values }

    /// Replaces `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and `${NAME:?error}`, and `$$` by `$`.
    ///
    /// - Throws: ``LabError`` if a required variable has no value, or a reference is invalid.
    mutating func replaced(in text: String) throws -> String {
        let result = try replaced(in: text[...], depth: 0)
        growth += max(result.utf8.count - text.utf8.count, 0)
        guard growth <= Self.maxGrowth else {
            throw LabError(
                "the variables add more than \(Self.maxGrowth >> 20) MiB to the file: put long values into configs or secrets")
        }
        return result
    }

    private mutating func replaced(in text: Substring, depth: Int) throws -> String {
        var (result, rest) = ("", text)
        while let dollar = rest.firstIndex(of: "$") {
            result += rest[..<dollar]
            rest = rest[dollar...].dropFirst()
            if rest.first == "{" {
                guard depth < Self.deepestDefault, let end = Self.closingBrace(in: rest) else { throw Self.invalid(rest) }
                result += try value(ofReference: rest[..<end].dropFirst(), depth: depth)
                rest = rest[end...].dropFirst()
            } else if let name = Self.name(atStartOf: rest) {
                result += value(of: name)
                rest = rest.dropFirst(name.count)
            } else {
                result += "$"
                rest = rest.trimmingPrefix("$")
            }
            guard result.utf8.count <= Self.maxTextLength else {
                throw LabError("with its variables, a text has more than 1 MiB")
            }
        }
        return result + rest
    }

    /// - Parameter reference: the text between the braces.
    private mutating func value(ofReference reference: Substring, depth: Int) throws -> String {
        guard let name = Self.name(atStartOf: reference) else { throw Self.invalid("{\(reference)}") }
        let suffix = reference.dropFirst(name.count)
        if suffix.isEmpty { return value(of: name) }
        // With a colon, an empty value counts as none.
        let value = suffix.first == ":" && values[name] == "" ? nil : values[name]
        let operation = suffix.trimmingPrefix(":")
        switch (operation.first, value) {
        case ("-", let value?), ("?", let value?): return value
        case ("-", nil), ("+", _?): return try replaced(in: operation.dropFirst(), depth: depth + 1)
        case ("+", nil): return ""
        case ("?", nil):
            let reason = try replaced(in: operation.dropFirst(), depth: depth + 1)
            throw LabError(
                "the variable \(name) is required\(reason.isEmpty ? "" : " (\(reason))"): set it in your shell or in .env")
        default: throw Self.invalid("{\(reference)}")
        }
    }

    private mutating func value(of name: String) -> String {
        if values[name] == nil { missing.insert(name) }
        return values[name] ?? ""
    }

    private static func name(atStartOf text: Substring) -> String? {
        let name = text.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
        return name.first?.isNumber == false ? String(name) : nil
    }

    private static func closingBrace(in text: Substring) -> String.Index? {
        var open = 0
        return text.firstIndex { character in
            if character == "{" { open += 1 } else if character == "}" { open -= 1 }
            return open == 0
        }
    }

    private static func invalid(_ reference: Substring) -> LabError {
        LabError("\"$\(reference.prefix(40))\" is no valid variable: write $$ for a dollar sign")
    }
}
