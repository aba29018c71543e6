/// Splits a shell script into its simple commands, including those in substitutions and subshells.
struct ShellCommands {
    /// The words of each command, without quotes. The target of a redirection is a word, and a substitution leaves a `$`.
    private(set) var all: [[String]] = []
    /// The bodies of the here-documents.
    private(set) var documents: [String] = []

    private var rest: Substring
    /// The delimiters of the here-documents that start on the next line.
    private var delimiters: [String] = []

    private struct UnsupportedSyntax: Error {}

    private static let maxDepth = 16

    /// Returns nil for syntax that could hide a command, such as backticks, `case` or an unterminated quote.
    init?(_ script: String) {
        rest = script.replacing("\r\n", with: "\n")[...]
        guard (try? readList(depth: 0)) != nil else { return nil }
    }

    /// Reads to the end of the script or, if `depth` is positive, to the closing parenthesis.
    private mutating func readList(depth: Int) throws {
        guard depth < Self.maxDepth else { throw UnsupportedSyntax() }
        var words: [String] = []
        while let character = rest.first {
            if character == " " || character == "\t" {
                rest.removeFirst()
            } else if rest.hasPrefix("\\\n") {
                rest.removeFirst(2)
            } else if character == "#" {
                rest = rest.drop { $0 != "\n" }
            } else if let match = rest.prefixMatch(of: #/<<-?(?!<)[ \t]*/#) {
                rest = rest[match.range.upperBound...]
                delimiters.append(try readWord(depth: depth))
            } else if let match = rest.prefixMatch(of: #/&?[<>]+[&|]?/#) {
                rest = rest[match.range.upperBound...]
            } else if ";&|()\n".contains(character) {
                rest.removeFirst()
                all.append(words)
                words = []
                if character == "\n" { try readDocuments() }
                if character == "(" { try readList(depth: depth + 1) }
                guard character == ")" else { continue }
                guard depth > 0 else { throw UnsupportedSyntax() }
                return
            } else {
                words.append(try readWord(depth: depth))
            }
        }
        guard depth == 0 else { throw UnsupportedSyntax() }
        all.append(words)
    }

    private mutating func readWord(depth: Int) throws -> String {
        var word = ""
        var isQuoted = false
        while let character = rest.first, isQuoted || !" \t\n;&|()<>".contains(character) {
            rest.removeFirst()
            switch character {
            case "\"":
                isQuoted.toggle()
            case "\\":
                if let escaped = rest.popFirst(), escaped != "\n" { word.append(escaped) }
            case "'" where !isQuoted:
                guard let end = rest.firstIndex(of: "'") else { throw UnsupportedSyntax() }
                word += rest[..<end]
                rest = rest[end...].dropFirst()
            case "$" where rest.first == "(":
                rest.removeFirst()
                try readList(depth: depth + 1)
                word.append(character)
            case "`":
                throw UnsupportedSyntax()
            case "$" where rest.first == "'" && !isQuoted:
                throw UnsupportedSyntax()
            default:
                word.append(character)
            }
        }
        guard !isQuoted else { throw UnsupportedSyntax() }
        return word
    }

    private mutating func readDocuments() throws {
        for delimiter in delimiters {
            let lines = rest.split(separator: "\n", omittingEmptySubsequences: false)
            guard let end = lines.first(where: { $0.drop { $0 == "\t" } == delimiter }) else { throw UnsupportedSyntax() }
            let body = rest[..<end.startIndex]
            guard !body.contains("$("), !body.contains("`") else { throw UnsupportedSyntax() }
            documents.append(String(body))
            rest = rest[end.endIndex...]
        }
        delimiters = []
    }
}
