import Testing

@testable import LabCommands
@testable import LabCore
@testable import LabFile

@Suite struct LessonLayoutTests {
    private func view(_ text: String) -> LessonView {
        var view = LessonView()
        view.phase = .learning
        view.exercises = [.init(title: "First", step: 1, isDone: false, isSolved: false)]
        view.current = 0
        view.text = text
        return view
    }

    @Test func `a page fits its width and knows its commands`() {
        var view = view("One two three **four five** `six`.\n\n```bash on=a\ndocker ps\n```\n")
        view.missing = "nothing runs"
        view.isAttempted = true
        let page = LessonLayout(view, width: 20, place: .host, phrases: .init(language: "en"))
        #expect(
            page.lines.map(\.text) == [
                "1/1  First", "", "One two three four", "five six.", "", "a ▶ docker ps", "",
            ])
        #expect(page.state.map(\.text) == ["… nothing runs"])
        #expect(page.commands == [TypedCommand("docker ps", on: .machine("a"))])
        #expect(page.lines[5].command == page.commands[0])
    }

    @Test func `a strange lesson cannot control the terminal`() {
        let text = "a\u{1B}[2Jb\n\n```\n\u{1B}]0;x\u{7}\n```\n\n```bash\n\u{1B}[A\n```"
        let page = LessonLayout(view(text), width: 80, place: .host, phrases: .init(language: "fr"))
        #expect(!page.lines.contains { $0.text.contains("\u{1B}") || $0.text.contains("\u{7}") })
    }

    @Test func `HTML is read, and a solution stays folded`() {
        let text =
            "<strong>One</strong> *two*<br><token> `<b>`\n> - a\n> - b\n\n<details>\n<summary>Solution</summary>\n\n```bash\nls\n```\n</details>"
        func page(unfolds: Int) -> LessonLayout {
            LessonLayout(view(text), width: 80, place: .host, phrases: .init(language: "en"), unfolds: unfolds)
        }
        let shown = page(unfolds: 0).lines.map(\.text).filter { !$0.isEmpty }
        #expect(shown == ["1/1  First", "One two", "<token> <b>", "│ - a", "│ - b", "▸ Solution (F2)"])
        #expect(page(unfolds: 0).commands.isEmpty && page(unfolds: 1).commands.map(\.text) == ["ls"])
    }

    @Test(arguments: ["en", "fr"]) func `all keys and questions fit into 80 columns`(language: String) {
        let phrases = Phrases(language: language)
        let keys = [phrases.hint, phrases.solution, phrases.skip, phrases.undo, phrases.overview, phrases.run, phrases.quit]
        for line in [keys.joined(separator: "  "), phrases.undoKeys, phrases.skipQuestion] { #expect(line.count < 80, "\(line)") }
    }

    @Test func `keys and clicks are recognized`() {
        #expect(
            Keyboard.parse("h\r\u{1B}[A\u{1B}[<0;5;3M\u{1B}[<0;5;3m\u{1B}[<65;5;3M\u{1B}") == [
                .letter("h"), .enter, .up, .click(line: 2), .down, .escape,
            ])
    }
}
