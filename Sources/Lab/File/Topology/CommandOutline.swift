/// The simple commands of a shell script, and the lines of its here-documents. All parts are slices of the script.
package struct CommandOutline {
    /// The words of each command. Quotes and substitutions stay in one word.
    package private(set) var commands: [[Substring]] = []
    /// Without their indentation.
    private(set) var documentLines: [Substring] = []

    /// The objects of `docker` that are the same on all managers.
    package static let swarmObjects: Set<Substring> = ["config", "node", "secret", "service", "stack"]
    /// Commands that begin with one of these are parts of a loop or a condition, and are left out.
    private static let keywords: Set<Substring> = ["for", "while", "until", "do", "done", "if", "then", "else", "fi"]

    package init(_ script: String) {
        var (rest, words) = (script[...], [Substring]())
        var terminator: Substring?
        while let first = rest.first {
            if first == " " || first == "\t" || rest.hasPrefix("\\\n") {
                rest.removeFirst(first == "\\" ? 2 : 1)
            } else if let separator = ["\n", ";", "&&", "||"].first(where: rest.hasPrefix) {
                rest.removeFirst(separator.count)
                add(&words)
                if separator == "\n", let end = terminator.take() { readDocument(until: end, from: &rest) }
            } else if first == "#" {
                rest = rest.drop { $0 != "\n" }
            } else {
                let word = Self.word(at: rest)
                rest = rest[word.endIndex...]
                words.append(word)
                if let match = word.wholeMatch(of: #/<<-?['"]?(\w+)['"]?/#) { terminator = match.1 }
            }
        }
        add(&words)
    }

    /// Returns true if all commands are those of `docker` for these kinds of objects.
    package func isAbout(_ objects: Set<Substring>) -> Bool {
        commands.allSatisfy { $0.first == "docker" && $0.count > 1 && objects.contains($0[1]) }
    }

    /// Returns true if a here-document follows the command with this index.
    func hasDocument(_ index: Int) -> Bool { commands[index].contains { $0.hasPrefix("<<") } }

    private mutating func add(_ words: inout [Substring]) {
        if let first = words.first, !Self.keywords.contains(first), first != "sleep" { commands.append(words) }
        words = []
    }

    private mutating func readDocument(until terminator: Substring, from rest: inout Substring) {
        while !rest.isEmpty {
            let whole = rest.prefix { $0 != "\n" }
            rest = rest[whole.endIndex...].dropFirst()
            let line = whole.drop(while: \.isWhitespace)
            if line == terminator { return }
            if !line.isEmpty { documentLines.append(line) }
        }
    }

    private static func word(at text: Substring) -> Substring {
        // The characters that end the open quotes and substitutions.
        var (closers, isEscaped) = ([Character](), false)
        for (index, character) in zip(text.indices, text) {
            if isEscaped {
                isEscaped = false
            } else if character == closers.last {
                closers.removeLast()
            } else if closers.last == "'" {
                continue
            } else if character == "\\" {
                isEscaped = true
            } else if closers.last != "\"", let closer = ["'": "'", "\"": "\"", "(": ")"][character] as Character? {
                closers.append(closer)
            } else if closers.isEmpty, " \t\n;".contains(character) || text[index...].hasPrefix("&&") {
                return text[..<index]
            }
        }
        return text
    }
}
