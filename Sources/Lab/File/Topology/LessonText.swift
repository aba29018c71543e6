/// The Markdown of a lesson, as far as terminals show it.
public struct LessonText: Sendable, Equatable {
    public enum Block: Sendable, Equatable {
        case heading(String)
        case paragraph(String)
        /// An entry of a list, with its mark: `-` or `1.`.
        case item(String, indentation: Int, String)
        case quote(String)
        /// Text that keeps its lines, such as output or a table.
        case verbatim(String)
        /// A command for the learner; without a place, for the shell in use.
        case command(String, on: Step.Place?, marks: Marks = [])
        /// The beginning of a folded section, with its title.
        case fold(String)
        case foldEnd
    }

    /// The words behind a command's place, which stand for the properties of ``TypedCommand``.
    public typealias Marks = Set<String>

    public let blocks: [Block]

    public init(_ markdown: String) {
        var parser = Parser()
        for line in markdown.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) { parser.read(line) }
        parser.finish()
        blocks = parser.blocks
    }

    /// The first line, if it is a heading.
    public var title: String? {
        if case .heading(let title) = blocks.first { title } else { nil }
    }

    /// Returns the commands in order, also folded ones.
    ///
    /// - Parameter place: for commands that name none.
    public func commands(on place: Step.Place) -> [TypedCommand] { blocks.compactMap { $0.command(on: place) } }

    /// Removes the title from a text.
    package static func body(of markdown: String) -> String {
        let text = markdown.drop(while: \.isWhitespace)
        guard LessonText(String(text.prefix { !$0.isNewline })).title != nil else { return markdown }
        return String(text.drop { !$0.isNewline }.drop(while: \.isNewline))
    }

    /// Formats a command so that it is read as ``Block/command(_:on:marks:)``.
    package static func block(_ command: TypedCommand) -> String {
        let place = if case .machine(let name) = command.place { name } else { "host" }
        let marks = (command.isSecondShell ? " second" : "") + (command.interrupts ? " interrupt" : "")
        return "\n\n" + fenced(command.text, info: "bash on=\(place)\(marks)") + "\n\n"
    }

    /// Encloses a text in a fence that nothing in it can end.
    package static func fenced(_ text: String, info: String = "") -> String {
        let longest = text.matches(of: #/`+/#).map(\.0.count).max() ?? 0
        let fence = String(repeating: "`", count: max(3, longest + 1))
        return "\(fence)\(info)\n\(text)\n\(fence)"
    }

    private static let shells: Set<Substring> = ["bash", "sh", "shell"]

    private struct Parser {
        var blocks: [Block] = []
        private var lines: [Substring] = []
        private var fence: (mark: Substring, indentation: Int, info: Substring)?

        mutating func read(_ line: Substring) {
            let text = line.drop { $0 == " " || $0 == "\t" }
            let indentation = line.count - text.count
            if let fence {
                if text.hasPrefix(fence.mark), text.allSatisfy({ $0 == fence.mark.first || $0.isWhitespace }) {
                    return endCode(fence)
                }
                lines.append(line.dropFirst(min(indentation, fence.indentation)))
                return
            }
            let mark = text.prefix { $0 == text.first }
            if mark.count >= 3, mark.first == "`" || mark.first == "~" {
                finish()
                fence = (mark, indentation, text.dropFirst(mark.count))
            } else {
                for part in InlineHTML.parts(of: text) { read(part, indentation: indentation) }
            }
        }

        private mutating func read(_ part: InlineHTML.Part, indentation: Int) {
            guard case .text(let text) = part else {
                finish()
                isAfterBlank = true
                switch part {
                case .details: blocks.append(.fold(""))
                case .summary(let title) where blocks.last == .fold(""): blocks[blocks.count - 1] = .fold(title)
                case .detailsEnd: blocks.append(.foldEnd)
                default: break
                }
                return
            }
            readText(text.drop { $0 == " " }, indentation: indentation)
        }

        private mutating func readText(_ text: Substring, indentation: Int) {
            let mark = text.prefix { $0 == text.first }
            if text.isEmpty || text == ">" {
                finish()
            } else if mark.first == "#", mark.count <= 6, text.dropFirst(mark.count).first == " " {
                finish()
                blocks.append(.heading(LessonText.plain(text.dropFirst(mark.count).drop { $0 == " " })))
            } else if text.first == ">", Self.item(text.dropFirst().drop { $0 == " " }) != nil {
                finish()
                lines.append(text)
            } else if text.first == "|" {
                if case .verbatim(let table) = blocks.last, lines.isEmpty, table.first == "|" {
                    blocks[blocks.count - 1] = .verbatim("\(table)\n\(text)")
                } else {
                    finish()
                    blocks.append(.verbatim(String(text)))
                }
            } else if let (item, rest) = Self.item(text) {
                finish()
                blocks.append(.item(item, indentation: indentation, String(rest)))
            } else if case .item(let item, let depth, let start) = blocks.last, lines.isEmpty, !isAfterBlank {
                blocks[blocks.count - 1] = .item(item, indentation: depth, "\(start) \(text)")
            } else {
                lines.append(text)
            }
            isAfterBlank = text.isEmpty
        }

        private var isAfterBlank = false

        mutating func finish() {
            if let fence { return endCode(fence) }
            guard !lines.isEmpty else { return }
            let text = lines.joined(separator: " ").trimmed
            lines = []
            if text.allSatisfy({ "-*_ ".contains($0) }) { return }
            blocks.append(
                text.hasPrefix(">") ? .quote(String(text.dropFirst()).replacing(" > ", with: " ").trimmed) : .paragraph(text))
        }

        private mutating func endCode(_ code: (mark: Substring, indentation: Int, info: Substring)) {
            let text = lines.joined(separator: "\n")
            lines = []
            fence = nil
            let words = code.info.split(separator: " ")
            guard let language = words.first, LessonText.shells.contains(language) else { return blocks.append(.verbatim(text)) }
            let place = words.dropFirst().first { $0.hasPrefix("on=") }?.dropFirst(3)
            let marks = Marks(words.map(String.init)).intersection(["second", "interrupt"])
            blocks.append(.command(text, on: place.map { $0 == "host" ? .host : .machine(String($0)) }, marks: marks))
        }

        private static func item(_ text: Substring) -> (String, Substring)? {
            guard let match = text.prefixMatch(of: #/([-*+]|[0-9]{1,3}[.)])\ +/#) else { return nil }
            return (match.1.first?.isNumber == true ? String(match.1) : "-", text[match.range.upperBound...])
        }
    }

    /// Removes the marks for bold text, code and links.
    package static func plain(_ text: Substring) -> String {
        String(text).replacing(#/!?\[([^\]]*)\]\([^)]*\)/#) { $0.1 }.replacing("**", with: "").replacing("`", with: "")
    }
}

extension LessonText.Block {
    /// Returns nil for other blocks than commands.
    ///
    /// - Parameter place: for a command that names none.
    public func command(on place: Step.Place) -> TypedCommand? {
        guard case .command(let text, let named, let marks) = self else { return nil }
        var command = TypedCommand(text, on: named ?? place)
        (command.isSecondShell, command.interrupts) = (marks.contains("second"), marks.contains("interrupt"))
        return command
    }
}
