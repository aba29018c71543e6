/// A text in a shell script in which the shell replaces no variables: between single quotes, or a here-document whose delimiter is
/// quoted.
struct QuotedShellText {
    enum Use {
        /// The command reads or prints the text.
        case data
        /// The text is a whole script for another shell, perhaps on another machine.
        case script
        /// The text is code in another language, such as that of `awk`.
        case code
        /// The command may pass the text to a shell.
        case unknown
    }

    /// Without the quotes, or the lines of the document.
    var range: Range<String.Index>
    /// The delimiter of a here-document.
    var hereDocumentEnd: String?
    var use = Use.unknown

    /// Returns the texts in order; none if the script has an open quote.
    static func all(in script: String) -> [QuotedShellText] {
        guard script.contains("${LAB_VALUE_") else { return [] }
        var scanner = ShellScanner(script)
        return scanner.texts()
    }
}

/// Splits a script for bash into commands and words, as far as that is necessary to find quoted texts and their use.
private struct ShellScanner {
    private struct Command {
        var words: [String] = []
        /// The first command of the pipeline.
        var pipeline: Int
        /// The command that contains this one as `$(…)`.
        var outer: Int?
    }

    private struct Quoted {
        var text: QuotedShellText
        var command: Int
        /// The number of words before it.
        var position: Int
        var beginsWord: Bool
    }

    private struct HereDocument {
        var end: String
        var isQuoted: Bool
        var stripsTabs: Bool
        var command: Int
    }

    private struct OpenQuote: Error {}

    private let script: String.UnicodeScalarView
    private var index: String.Index
    private var commands: [Command] = []
    private var found: [Quoted] = []
    private var documents: [HereDocument] = []

    init(_ script: String) {
        self.script = script.unicodeScalars
        index = script.startIndex
    }

    mutating func texts() -> [QuotedShellText] {
        guard (try? scanCommands(outer: nil, until: nil)) != nil else { return [] }
        return found.map { quoted in
            var text = quoted.text
            text.use = use(of: quoted)
            return text
        }.sorted { $0.range.lowerBound < $1.range.lowerBound }
    }

    // MARK: Use

    // Existing labs rely on these lists, so they do not change. For other programs, `lab validate` warns.

    /// Commands that treat their arguments as data.
    private static let readers: Set<String> = [
        "[", "[[", "base64", "basename", "case", "cat", "cd", "cmp", "comm", "cp", "curl", "cut", "date", "declare", "diff",
        "dig",
        "dirname", "echo", "egrep", "export", "fgrep", "for", "getent", "grep", "head", "hostname", "local", "logger", "ls",
        "md5sum",
        "mkdir", "mv", "nc", "nslookup", "ping", "printf", "read", "readonly", "return", "rm", "select", "sha256sum", "sort",
        "stat",
        "tail", "tee", "test", "touch", "tr", "uniq", "wc", "wget",
    ]
    /// Commands that may pass their arguments on to a program in a container or on another machine.
    private static let clients: Set<String> = ["docker", "docker-machine", "machine"]
    private static let shells: Set<String> = ["sh", "bash", "dash", "ash", "ksh", "zsh", "ssh"]
    /// Commands that pass their arguments to a shell, or may do so.
    private static let launchers: Set<String> = shells.union([
        "busybox", "eval", "find", "parallel", "source", "su", "trap", "watch", "xargs", ".", "--health-cmd",
    ])
    /// Programs whose arguments are code in another language.
    private static let languages: Set<String> = filters.union([
        "lua", "mysql", "node", "perl", "php", "psql", "python", "python2", "python3", "ruby", "tclsh",
    ])
    /// Languages whose programs treat their standard input as data.
    private static let filters: Set<String> = ["awk", "gawk", "jq", "mawk", "sed"]
    /// Words that begin a command without being its name.
    private static let prefixes: Set<String> = [
        "!", "{", "if", "then", "elif", "else", "while", "until", "do", "time", "sudo", "command", "builtin", "exec", "env",
        "nohup",
        "timeout",
    ]

    private func use(of quoted: Quoted) -> QuotedShellText.Use {
        let command = commands[quoted.command]
        var outer = command.outer
        while let index = outer {
            if commands[index].words.contains(where: Self.isCode) { return .unknown }
            outer = commands[index].outer
        }
        let later = commands[(quoted.command + 1)...].filter { $0.pipeline == command.pipeline }.map { Self.useOfInput($0.words) }
        let isDocument = quoted.text.hereDocumentEnd != nil
        let use = isDocument ? Self.useOfInput(command.words) : useOfArgument(quoted, in: command.words)
        guard use == .data, let other = later.first(where: { $0 != .data }) else { return use }
        return isDocument && later.count == 1 && command.words == ["cat"] ? other : .unknown
    }

    private func useOfArgument(_ quoted: Quoted, in words: [String]) -> QuotedShellText.Use {
        let before = words.prefix(quoted.position)
        if quoted.beginsWord {
            if let index = before.firstIndex(of: "ssh"), Self.remoteCommand(before[(index + 1)...])?.isEmpty == true {
                return .script
            }
            let shell = before.dropLast().last.map(Self.program) ?? ""
            if Self.shells.contains(shell), before.last.map(Self.isScriptOption) == true { return .script }
        }
        let words = Self.withoutPrefixes(words)
        guard let name = words.first.map(Self.program) else { return .data }
        if Self.readers.contains(name) { return .data }
        guard Self.clients.contains(name) || Self.languages.contains(name), !words.contains(where: Self.isLauncher) else {
            return .unknown
        }
        return words.contains { Self.languages.contains(Self.program($0)) } ? .code : .data
    }

    /// Returns what a command does with its standard input.
    private static func useOfInput(_ words: [String]) -> QuotedShellText.Use {
        let words = withoutPrefixes(words.flatMap { $0.split(whereSeparator: \.isWhitespace).map(String.init) })
        guard let name = words.first.map(program) else { return .data }
        let rest = Array(words.dropFirst())
        if name == "ssh" {
            guard let command = remoteCommand(rest[...]) else { return .unknown }
            return command.isEmpty ? .script : useOfInput(Array(command))
        }
        if shells.contains(name) {
            if rest.isEmpty || rest == ["-s"] { return .script }
            return isScriptOption(rest[0]) ? useOfInput(Array(rest.dropFirst())) : .unknown
        }
        if clients.contains(name) {
            // Docker replaces variables in stack files by itself.
            if rest.contains("build") || rest.contains("deploy") || rest.contains("compose") { return .unknown }
            return rest.firstIndex(where: isCode).map { useOfInput(Array(rest[$0...])) } ?? .data
        }
        return !filters.contains(name) && words.contains(where: isCode) ? .unknown : .data
    }

    /// Returns the words after the host in the arguments of `ssh`; nil if there is no host.
    private static func remoteCommand(_ arguments: ArraySlice<String>) -> ArraySlice<String>? {
        var rest = arguments
        while let word = rest.popFirst() {
            guard word.hasPrefix("-") else { return rest }
            // These options have a value.
            if word.count == 2, "BbcDEeFIiJLlmOopQRSWw".contains(word.suffix(1)) { rest = rest.dropFirst() }
        }
        return nil
    }

    private static func program(_ word: String) -> String { word.split(separator: "/").last.map(String.init) ?? word }

    private static func isLauncher(_ word: String) -> Bool {
        launchers.contains(program(word)) || word.hasPrefix("--health-cmd=")
    }

    private static func isCode(_ word: String) -> Bool { isLauncher(word) || languages.contains(program(word)) }

    /// Returns true for `-c`, `-lc` and so on.
    private static func isScriptOption(_ word: String) -> Bool {
        word.hasPrefix("-") && !word.hasPrefix("--") && word.hasSuffix("c")
    }

    /// Drops keywords, assignments and programs that start another one, with their options.
    private static func withoutPrefixes(_ words: [String]) -> [String] {
        Array(words.drop { prefixes.contains($0) || $0.prefixMatch(of: #/-|[0-9]|[A-Za-z_][A-Za-z0-9_]*\+?=/#) != nil })
    }

    // MARK: Commands

    private var next: Unicode.Scalar? { index < script.endIndex ? script[index] : nil }

    private func follows(_ text: String) -> Bool { script[index...].starts(with: text.unicodeScalars) }

    private mutating func skip(_ count: Int = 1) throws {
        guard let after = script.index(index, offsetBy: count, limitedBy: script.endIndex) else { throw OpenQuote() }
        index = after
    }

    private mutating func begin(_ outer: Int?, pipeline: Int? = nil) -> Int {
        commands.append(Command(pipeline: pipeline ?? commands.count, outer: outer))
        return commands.count - 1
    }

    /// Scans commands until the end, or the `)` that closes a substitution.
    private mutating func scanCommands(outer: Int?, until end: Unicode.Scalar?) throws {
        var command = begin(outer)
        var groups = 0
        var cases = 0
        while let scalar = next {
            switch scalar {
            case " ", "\t", "\r": try skip()
            case "\n":
                try skip()
                try scanDocuments()
                command = begin(outer)
            case "|" where !follows("||"):
                try skip(follows("|&") ? 2 : 1)
                command = begin(outer, pipeline: commands[command].pipeline)
            case ";", "&", "|":
                try skip(follows("||") || follows("&&") ? 2 : 1)
                command = begin(outer)
            case "(":
                if follows("((") { try skipArithmetic(); continue }
                try skip()
                groups += 1
                let isArray = commands[command].words.last?.hasSuffix("=") ?? false
                command = begin(outer)
                if isArray { commands[command].words = ["declare"] }
            case ")":
                if groups > 0 { groups -= 1 } else if cases == 0, scalar == end { return }
                try skip()
                command = begin(outer)
            case "#":
                while let scalar = next, scalar != "\n" { try skip() }
            case "<", ">": try scanRedirection(command)
            default:
                let word = try scanWord(command)
                if commands[command].words.allSatisfy(Self.prefixes.contains) {
                    if word == "case" { cases += 1 }
                    if word == "esac" { cases -= 1 }
                }
                commands[command].words.append(word)
            }
        }
        guard end == nil else { throw OpenQuote() }
        try scanDocuments()
    }

    private mutating func scanRedirection(_ command: Int) throws {
        if follows("<(") || follows(">(") {
            try skip(2)
            try scanCommands(outer: command, until: ")")
            return try skip()
        }
        guard follows("<<"), !follows("<<<") else {
            while let scalar = next, "<>&|".unicodeScalars.contains(scalar) { try skip() }
            return
        }
        try skip(2)
        let stripsTabs = next == "-"
        if stripsTabs { try skip() }
        while next == " " || next == "\t" { try skip() }
        let start = index
        let count = found.count
        let end = try scanWord(command)
        found.removeSubrange(count...)
        let isQuoted = script[start..<index].contains { "'\"\\".unicodeScalars.contains($0) }
        documents.append(HereDocument(end: end, isQuoted: isQuoted, stripsTabs: stripsTabs, command: command))
    }

    /// Scans the documents that begin after the present line.
    private mutating func scanDocuments() throws {
        let pending = documents
        documents = []
        for document in pending {
            let start = index
            var last = index
            while index < script.endIndex {
                last = index
                let line = script[index...].prefix { $0 != "\n" }
                index = line.endIndex
                if next != nil { try skip() }
                let text = document.stripsTabs ? line.drop { $0 == "\t" } : line
                if text.elementsEqual(document.end.unicodeScalars) { break }
                last = index
            }
            guard document.isQuoted else { continue }
            found.append(
                Quoted(
                    text: QuotedShellText(range: start..<last, hereDocumentEnd: document.end), command: document.command,
                    position: 0, beginsWord: false))
        }
    }

    // MARK: Words

    /// - Returns: the word without quotes. Substitutions are left out.
    private mutating func scanWord(_ command: Int) throws -> String {
        let start = index
        var word = String.UnicodeScalarView()
        while let scalar = next, !" \t\r\n;&|()<>".unicodeScalars.contains(scalar) {
            switch scalar {
            case "'":
                let beginsWord = index == start
                try skip()
                let text = script[index...].prefix { $0 != "'" }
                index = text.endIndex
                try skip()
                word += text
                found.append(
                    Quoted(
                        text: QuotedShellText(range: text.startIndex..<text.endIndex), command: command,
                        position: commands[command].words.count, beginsWord: beginsWord))
            case "\"":
                try skip()
                while let scalar = next, scalar != "\"" {
                    if try !scanExpansion(command, isQuoted: true) {
                        if scalar == "\\" { try skip() }
                        if let scalar = next { word.append(scalar) }
                        try skip()
                    }
                }
                try skip()
            case "\\":
                try skip()
                if let scalar = next { word.append(scalar); try skip() }
            default:
                if try !scanExpansion(command, isQuoted: false) { word.append(scalar); try skip() }
            }
        }
        return String(word)
    }

    /// Scans `$(…)`, `${…}`, `$((…))`, `$'…'` or a text in backticks.
    ///
    /// - Returns: false if there is none here.
    private mutating func scanExpansion(_ command: Int, isQuoted: Bool) throws -> Bool {
        if follows("$((") {
            try skip()
            try skipArithmetic()
        } else if follows("$(") {
            try skip(2)
            try scanCommands(outer: command, until: ")")
            try skip()
        } else if follows("${") {
            try skip(2)
            while let scalar = next, scalar != "}" {
                if try scanExpansion(command, isQuoted: isQuoted) { continue }
                if scalar == "\"" || (scalar == "'" && !isQuoted) {
                    try skipQuoted(scalar)
                } else {
                    try skip(scalar == "\\" ? 2 : 1)
                }
            }
            try skip()
        } else if next == "`" {
            try skipQuoted("`")
        } else if !isQuoted, follows("$'") {
            try skip()
            try skipQuoted("'", escapes: true)
        } else {
            return false
        }
        return true
    }

    private mutating func skipQuoted(_ quote: Unicode.Scalar, escapes: Bool = false) throws {
        try skip()
        while let scalar = next, scalar != quote { try skip(scalar == "\\" && (quote != "'" || escapes) ? 2 : 1) }
        try skip()
    }

    /// Skips `((…))`.
    private mutating func skipArithmetic() throws {
        var depth = 0
        repeat {
            if next == "(" { depth += 1 }
            if next == ")" { depth -= 1 }
            try skip()
        } while depth > 0
    }
}
