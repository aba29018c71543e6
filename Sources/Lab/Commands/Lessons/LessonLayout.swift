import LabCore
import LabFile

/// Lays out the current exercise of a lesson for a terminal.
struct LessonLayout {
    struct Line: Equatable {
        var text: String
        /// The command in this line, which a click types into a shell.
        var command: TypedCommand?

        init(_ text: String = "", command: TypedCommand? = nil) {
            self.text = text
            self.command = command
        }
    }

    private(set) var lines: [Line] = []
    /// The commands of the text, in order.
    private(set) var commands: [TypedCommand] = []
    private let width: Int
    private let phrases: Phrases

    /// - Parameter place: the shell in use, for commands that name no machine.
    init(_ view: LessonView, width: Int, place: Step.Place, phrases: Phrases) {
        self.width = max(20, width)
        self.phrases = phrases
        guard let current = view.current else {
            if view.phase == .finished { add(phrases.end) }
            addState(view)
            return
        }
        let exercise = view.exercises[current]
        lines.append(Line(Colour.bold("\(current + 1)/\(view.exercises.count)  \(exercise.title.printableLine)")))
        lines.append(Line())
        for block in LessonText(view.text).blocks { add(block, place: view.place ?? place) }
        for hint in view.hints {
            for block in LessonText(hint).blocks { add(block, place: view.place ?? place, mark: "💡 ") }
        }
        addState(view)
    }

    /// The overview of all exercises.
    init(overview view: LessonView, width: Int, phrases: Phrases) {
        self.width = max(20, width)
        self.phrases = phrases
        for (index, exercise) in view.exercises.enumerated() {
            let mark = exercise.isDone ? Colour.green("✓") : index == view.current ? Colour.yellow("▸") : " "
            let solved = exercise.isSolved ? Colour.grey("  (\(phrases.shown))") : ""
            lines.append(Line("\(mark) \(index + 1)  \(exercise.title.printableLine)\(solved)"))
        }
    }

    private mutating func add(_ block: LessonText.Block, place: Step.Place, mark: String = "") {
        switch block {
        case .heading(let text): lines.append(Line(Colour.bold(text.printableLine)))
        case .paragraph(let text): add(mark + text)
        case .quote(let text): add(text, first: "│ ", next: "│ ")
        case .item(let item, let depth, let text):
            let indentation = String(repeating: " ", count: min(depth, 12))
            add(text, first: indentation + item + " ", next: indentation + String(repeating: " ", count: item.count + 1))
            // The entries of a list belong together.
            return
        case .verbatim(let text):
            for line in text.printable.split(separator: "\n", omittingEmptySubsequences: false) {
                lines.append(Line("    " + Colour.grey(String(line.prefix(width - 4)))))
            }
        case .command(let text, on: let named):
            let command = TypedCommand(text, on: named ?? place)
            commands.append(command)
            for (index, line) in text.printable.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
                var rest = line
                var start = index == 0 ? "  ▶ " : "    "
                repeat {
                    lines.append(Line(start + Colour.cyan(String(rest.prefix(width - 4))), command: command))
                    rest = rest.dropFirst(width - 4)
                    start = "    "
                } while !rest.isEmpty
            }
        }
        lines.append(Line())
    }

    private mutating func addState(_ view: LessonView) {
        if lines.last?.text.isEmpty == false { lines.append(Line()) }
        switch view.phase {
        case .busy(let text):
            let text = text.isEmpty ? phrases.preparing : text.printableLine
            lines.append(Line(Colour.yellow("⧗ \(text.prefix(width - 2))")))
        case .stuck(let reason):
            lines.append(Line(Colour.red(phrases.stuck)))
            add(Self.escaped(reason))
        case .learning: if let missing = view.missing { add(missing, first: "… ", next: "  ") }
        case .done: lines.append(Line(Colour.green("✓ \(phrases.done)") + " \(phrases.goOn)"))
        case .finished: break
        }
        if let notice = view.notice { add(Self.escaped(notice), first: "! ", next: "  ") }
    }

    /// Hides marks of Markdown in messages.
    private static func escaped(_ text: String) -> String { text.replacing("`", with: "'").replacing("**", with: "*") }

    private mutating func add(_ text: String, first: String = "", next: String = "") {
        for (index, line) in Self.wrap(text.printableLine, width: width - first.count).enumerated() {
            lines.append(Line((index == 0 ? first : next) + line))
        }
    }

    /// Breaks a paragraph into lines, and colours code and bold words.
    static func wrap(_ markdown: String, width: Int) -> [String] {
        var lines: [String] = []
        var line = ""
        var length = 0
        for word in words(of: withoutLinks(markdown)) {
            if length > 0, length + 1 + word.length > width {
                lines.append(line)
                (line, length) = ("", 0)
            }
            line += (length > 0 ? " " : "") + word.text
            length += (length > 0 ? 1 : 0) + word.length
        }
        return lines + (length > 0 ? [line] : [])
    }

    private static func words(of text: String) -> [(text: String, length: Int)] {
        var (isCode, isBold) = (false, false)
        return text.split(separator: " ").map { word in
            var (result, piece, length) = ("", "", 0)
            func styled(_ text: String) -> String {
                text.isEmpty ? "" : isCode ? Colour.cyan(text) : isBold ? Colour.bold(text) : text
            }
            var rest = Substring(word)
            while let character = rest.popFirst() {
                let isMark = character == "`" || !isCode && character == "*" && rest.first == "*"
                guard isMark else {
                    piece.append(character)
                    length += 1
                    continue
                }
                result += styled(piece)
                piece = ""
                if character == "`" { isCode.toggle() } else { isBold.toggle(); rest = rest.dropFirst() }
            }
            return (result + styled(piece), length)
        }
    }

    /// Writes the addresses of links behind their texts, and leaves out those that lead nowhere from a terminal.
    private static func withoutLinks(_ text: String) -> String {
        text.replacing(#/!?\[([^\]]*)\]\(([^)\s]*)[^)]*\)/#) { match in
            match.2.hasPrefix("http") && match.2 != match.1 ? "\(match.1) (\(match.2))" : String(match.1)
        }
    }
}
