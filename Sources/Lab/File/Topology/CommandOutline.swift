/// The simple commands of a shell script, and the lines of its here-documents. All parts are slices of the script.
package struct CommandOutline {
    /// The words of each command. Quotes and substitutions stay in one word.
    private(set) var commands: [[Substring]] = []
    /// Without their indentation.
    private(set) var documentLines: [Substring] = []
    private var hasLoopOrCondition = false

    /// The objects of `docker` that are the same on all managers.
    static let swarmObjects: Set<Substring> = ["config", "node", "secret", "service", "stack"]
    private static let addingCommands = [
        "cat", "echo", "printf", "docker config create", "docker secret create", "docker network create", "docker volume create",
        "docker service create", "docker stack deploy", "docker node update", "docker pull", "docker build",
        "docker compose build",
        "lab load", "lab deploy", "lab wait",
    ]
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

    /// True for a single command.
    package var isSimple: Bool { commands.count == 1 && !hasLoopOrCondition }

    /// The first command, if it fills the first line and others follow it.
    package var firstLine: Substring? {
        guard commands.count > 1, !hasDocument(0), let first = commands[0].first, let last = commands[0].last,
            !commands[0].contains("|"), first != "{"
        else { return nil }
        let line = first.base.prefix { $0 != "\n" }
        return first.startIndex == line.startIndex && last.endIndex == line.endIndex ? line : nil
    }

    /// True if the script has the same effect on all managers.
    var isSwarmWide: Bool { !hasLoopOrCondition && commands.allSatisfy { Self.isDocker($0[...], for: Self.swarmObjects) } }

    /// True if it only changes objects of the swarm, networks, and files that need no privileges.
    package var changesOnlyObjectsAndFiles: Bool {
        !hasLoopOrCondition
            && commands.flatMap { $0.split(separator: "|") }.allSatisfy { words in
                [":", "cat", "echo", "grep", "printf", "sed"].contains(words.first)
                    || Self.isDocker(words, for: Self.swarmObjects.union(["network"]))
            }
    }

    /// True if it only creates objects of the swarm and files in the working directory, labels nodes, and provides images.
    var onlyAddsObjects: Bool {
        !hasLoopOrCondition
            && commands.flatMap { $0.split(separator: "|") }.allSatisfy { words in
                let text = words.joined(separator: " ") + " "
                // Other folders may be in memory.
                let writesElsewhere = text.contains(#/>(?![> ]*(/dev/null |['"]?\w))/#)
                let hasSideEffect = writesElsewhere || ["$(", "`", "<(", "&", ".."].contains(where: text.contains)
                return !hasSideEffect && Self.addingCommands.contains { text.hasPrefix($0 + " ") }
            }
    }

    private static func isDocker(_ words: ArraySlice<Substring>, for objects: Set<Substring>) -> Bool {
        words.first == "docker" && words.dropFirst().first.map(objects.contains) == true
    }

    /// Returns true if a here-document follows the command with this index.
    func hasDocument(_ index: Int) -> Bool { commands[index].contains { $0.hasPrefix("<<") } }

    private mutating func add(_ words: inout [Substring]) {
        if let first = words.first, first != "sleep" {
            if Self.keywords.contains(first) { hasLoopOrCondition = true } else { commands.append(words) }
        }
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
