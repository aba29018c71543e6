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
        let page = LessonLayout(view, width: 20, place: .host, phrases: .init(language: "en"))
        #expect(
            page.lines.map(\.text) == [
                "1/1  First", "", "One two three four", "five six.", "", "  ▶ docker ps", "", "… nothing runs",
            ])
        #expect(page.commands == [TypedCommand("docker ps", on: .machine("a"))])
        #expect(page.lines[5].command == page.commands[0])
    }

    @Test func `a strange lesson cannot control the terminal`() {
        let text = "a\u{1B}[2Jb\n\n```\n\u{1B}]0;x\u{7}\n```\n\n```bash\n\u{1B}[A\n```"
        let page = LessonLayout(view(text), width: 80, place: .host, phrases: .init(language: "fr"))
        #expect(!page.lines.contains { $0.text.contains("\u{1B}") || $0.text.contains("\u{7}") })
    }

    @Test func `keys and clicks are recognized`() {
        #expect(
            Keyboard.parse("h\r\u{1B}[A\u{1B}[<0;5;3M\u{1B}[<0;5;3m\u{1B}[<65;5;3M\u{1B}") == [
                .letter("h"), .enter, .up, .click(line: 2), .down, .escape,
            ])
    }
}
