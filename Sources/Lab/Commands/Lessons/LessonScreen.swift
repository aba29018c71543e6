import Foundation
import LabCore

/// Shows a lesson in one part of its terminal, and passes the learner's keys on.
struct LessonScreen {
    private enum Event: Sendable {
        case view(LessonView)
        case key(Keyboard.Key)
        case tick
    }

    private enum Mode { case exercise, overview, undo }

    let lab: Workspace
    let language: String
    let windows: LessonWindows
    private let phrases: Phrases

    private var view = LessonView()
    private var mode = Mode.exercise
    /// The first line on the screen.
    private var offset = 0
    /// The number of commands that were typed for the learner in this exercise.
    private var typed = 0
    private var since = SuspendingClock.now

    init(_ lab: Workspace, language: String, windows: LessonWindows) {
        self.lab = lab
        self.language = language
        self.windows = windows
        phrases = Phrases(language: language)
    }

    /// Returns when the learner leaves the lesson.
    mutating func run() async throws {
        let (events, sink) = AsyncStream<Event>.makeStream()
        let guide = try LessonGuide(lab, language: language) { sink.yield(.view($0)) }
        let tasks = [
            Task {
                do { try await guide.run() } catch is CancellationError {} catch {
                    var failure = LessonView()
                    failure.phase = .stuck("\(error)")
                    sink.yield(.view(failure))
                }
            },
            // Shows the time of long operations, and follows the size of the terminal.
            Task {
                while true {
                    try await Task.sleep(for: .seconds(1))
                    sink.yield(.tick)
                }
            },
        ]
        defer { for task in tasks { task.cancel() } }
        var screen = self
        defer { self = screen }
        try await Keyboard.read { keys in
            let keyboard = Task { for await key in keys { sink.yield(.key(key)) } }
            defer { keyboard.cancel() }
            for await event in events {
                switch event {
                case .view(let view): await screen.show(view, guide)
                case .key(let key): if await !screen.obey(key, guide) { return }
                case .tick: break
                }
                screen.draw()
            }
        }
    }

    private mutating func show(_ new: LessonView, _ guide: LessonGuide) async {
        let old = view
        view = new
        if case .busy = old.phase {} else { since = .now }
        if new.rewinds != old.rewinds { await windows.reconnect(lab.topology.machines.map(\.name)) }
        if new.rewinds != old.rewinds || old.exercises.isEmpty { await windows.openHostShell(await guide.startUpFile()) }
        guard new.current != old.current else { return }
        (offset, typed, mode) = (0, 0, .exercise)
        if let place = new.place { await windows.show(place) }
    }

    // MARK: Keys

    /// - Returns: false if the learner leaves.
    private mutating func obey(_ key: Keyboard.Key, _ guide: LessonGuide) async -> Bool {
        if mode == .undo {
            mode = .exercise
            await windows.focusShell()
            let here = view.current ?? view.exercises.count
            switch key {
            case .letter("t") where view.current != nil: await guide.send(.undo(to: here))
            case .letter("p") where here > 0: await guide.send(.undo(to: here - 1))
            default: break
            }
            return true
        }
        switch key {
        case .letter("q"): return false
        case .letter("h"): await guide.send(.hint)
        case .letter("s") where lab.topology.usesRoot: await typeNext()
        case .letter("s"):
            if let command = await guide.typedSolution() { await windows.type(command) } else { await guide.send(.solve) }
        case .letter("n"), .enter:
            // Commands on this computer often change the learner's shell.
            if view.place == .host, !view.isOpen, view.phase != .done, let command = await guide.typedSolution() {
                await windows.type(command)
            } else {
                await guide.send(.next)
            }
        case .letter("u"):
            mode = .undo
            await windows.focusLesson()
        case .letter("w"): mode = mode == .overview ? .exercise : .overview
        case .letter("r"): await typeNext()
        case .click(let line):
            let lines = page().lines
            if mode == .exercise, lines.indices.contains(line + offset), let command = lines[line + offset].command {
                await windows.type(command)
            }
        case .up: offset = max(0, offset - 3)
        case .down: offset += 3
        case .escape: mode = .exercise
        case .letter: break
        }
        return true
    }

    /// Types the next command of the text.
    private mutating func typeNext() async {
        let commands = page().commands
        guard typed < commands.count else { return }
        await windows.type(commands[typed])
        typed += 1
    }

    // MARK: Drawing

    private func page() -> LessonLayout {
        mode == .overview
            ? LessonLayout(overview: view, width: Terminal.width, phrases: phrases)
            : LessonLayout(view, width: Terminal.width, place: view.place ?? .host, phrases: phrases)
    }

    private mutating func draw() {
        let page = page()
        let lines = page.lines
        let room = max(1, Terminal.height - 1)
        offset = min(offset, max(0, lines.count - room))
        let visible = lines.dropFirst(offset).prefix(room).map(\.text)
        let rest = Array(repeating: "", count: room - visible.count)
        let text = (visible + rest + [footer(of: page, isCut: lines.count > offset + room)]).joined(separator: "\u{1B}[K\r\n")
        Terminal.write("\u{1B}[?25l\u{1B}[H\(text)\u{1B}[K", to: .output)
    }

    private func footer(of page: LessonLayout, isCut: Bool) -> String {
        let width = Terminal.width
        if mode == .undo {
            var choices = view.current == nil ? [] : [phrases.thisExercise]
            if (view.current ?? view.exercises.count) > 0 { choices.append(phrases.previousExercise) }
            let question = ([phrases.undoQuestion] + choices + [phrases.otherKey]).joined(separator: "  ")
            return Colour.yellow(String(question.prefix(width)))
        }
        var parts: [String] = []
        if case .busy = view.phase {
            let time = SuspendingClock.now - since
            if time > .seconds(2) { parts.append(time.brief) }
        }
        if isCut { parts.append(phrases.more) }
        if view.hintsLeft > 0, view.phase != .done { parts.append("\(phrases.hint) (\(view.hintsLeft))") }
        if view.phase == .done {
            parts.append(phrases.next)
        } else if view.current != nil {
            parts.append(phrases.solution)
            if !page.commands.isEmpty { parts.append(phrases.run) }
            parts.append(view.isOpen ? phrases.next : phrases.nextUnsolved)
        }
        parts += [phrases.undo, phrases.overview, phrases.quit]
        return Colour.grey(String(parts.joined(separator: "  ").prefix(width)))
    }
}
