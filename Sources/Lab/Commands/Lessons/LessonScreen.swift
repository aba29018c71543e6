import Foundation
import LabCore
import LabFile
import MachineHost

/// Shows a lesson in one part of its terminal, and passes the learner's keys on.
struct LessonScreen {
    private enum Event: Sendable {
        case view(LessonView)
        case key(Keyboard.Key)
        case tick
    }

    private enum Mode: Equatable {
        case exercise, overview
        /// Asks before it returns to the exercise with this index.
        case undo(Int)
        case skip
    }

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
    private var unfolds = 0
    /// The start of the operation in progress.
    private var since = Instant.now
    /// The time at which the exercise has appeared, or the learner has asked for the next one.
    private var appeared = Instant.now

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
                    try await Time.sleep(for: .seconds(1))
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
                case .key(.letter(LessonWindows.commandKey)): await guide.noteAttempt()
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
        if !old.isWorking { since = .now }
        if new.rewinds != old.rewinds { await windows.reconnect(lab.topology.machines.map(\.name)) }
        if new.rewinds != old.rewinds || old.exercises.isEmpty { await windows.openHostShell(await guide.startUpFile()) }
        await windows.reconnect(Array(new.started.dropFirst(old.started.count)))
        if new.afterwards != old.afterwards { offset = 0 }
        // A new hint is at the end.
        if new.hints.count > old.hints.count { offset = .max }
        if new.current != old.current || new.text != old.text {
            (offset, typed, unfolds, mode, appeared) = (0, 0, 0, .exercise, .now)
            if let place = new.place ?? page().commands.first?.place { await windows.show(place) }
        }
        let isSettled = mode == .skip && new.phase == .done
        if isSettled { mode = .exercise }
        if new.isAsking != old.isAsking || isSettled || new.current != old.current { await focus() }
    }

    /// Sends the keys to this part of the terminal while it has a question.
    private func focus() async {
        if view.isAsking || mode != .exercise && mode != .overview {
            await windows.focusLesson()
        } else {
            await windows.focusShell()
        }
    }

    // MARK: Keys

    /// - Returns: false if the learner leaves.
    private mutating func obey(_ key: Keyboard.Key, _ guide: LessonGuide) async -> Bool {
        guard mode == .exercise || mode == .overview else {
            await answer(key, guide)
            await focus()
            return true
        }
        switch key {
        case .letter("q"): return false
        case .letter("h") where page().folded > 0: unfolds += 1
        case .letter("h"): await guide.send(.hint)
        case .letter("s") where lab.topology.usesRoot: await typeNext(guide)
        case .letter("s"): await showSolution(guide)
        case .letter("n"), .enter: await goOn(guide)
        case .letter("u") where !view.exercises.isEmpty:
            mode = .undo(view.current ?? view.exercises.count - 1)
            await focus()
        case .letter("w"): (mode, offset) = (mode == .overview ? .exercise : .overview, 0)
        case .letter("r"): await typeNext(guide)
        case .letter(let digit): if let number = digit.wholeNumberValue { await guide.send(.answer(number - 1)) }
        case .click(let line):
            let page = page()
            let lines = page.lines
            guard mode == .exercise, line < room(for: page), lines.indices.contains(line + offset) else { break }
            if let command = lines[line + offset].command { await type(command, guide) }
            if let answer = lines[line + offset].answer { await guide.send(.answer(answer)) }
        case .up: offset = max(0, offset - 3)
        case .down: offset += 3
        case .escape: mode = .exercise
        }
        return true
    }

    /// Takes the answer to the question whether to go back, or to skip.
    private mutating func answer(_ key: Keyboard.Key, _ guide: LessonGuide) async {
        let (asked, here) = (mode, view.current ?? view.exercises.count)
        (mode, offset) = (.exercise, 0)
        switch (asked, key) {
        case (.undo(let index), .up): mode = .undo(max(0, index - 1))
        case (.undo(let index), .down): mode = .undo(min(index + 1, here, view.exercises.count - 1))
        case (.undo(let index), .enter): await guide.send(.undo(to: index))
        case (.undo, .letter("t")) where view.current != nil: await guide.send(.undo(to: here))
        case (.undo, .letter("p")) where here > 0: await guide.send(.undo(to: here - 1))
        // Commands on this computer often change the learner's shell.
        case (.skip, .enter) where view.phase == .learning && view.place == .host && !view.exercises[here].isSolved:
            await showSolution(guide)
        case (.skip, .enter): await guide.send(.skip)
        default: break
        }
    }

    private mutating func goOn(_ guide: LessonGuide) async {
        // The second press of an impatient learner is not meant for an exercise that they have not seen.
        guard appeared.elapsed > .milliseconds(600), view.phase != .finished else { return }
        appeared = .now
        guard view.phase != .done, !view.isOpen else { return await guide.send(.next) }
        mode = .skip
        await focus()
    }

    private func showSolution(_ guide: LessonGuide) async {
        guard view.phase == .learning else { return }
        let commands = await guide.typedSolution()
        if commands.isEmpty { await guide.send(.solve) }
        for command in commands { await type(command, guide) }
    }

    /// Types the next command of the text.
    private mutating func typeNext(_ guide: LessonGuide) async {
        let commands = page().commands
        guard typed < commands.count else { return }
        await type(commands[typed], guide)
        typed += 1
    }

    private func type(_ command: TypedCommand, _ guide: LessonGuide) async {
        await windows.type(command)
        await guide.noteAttempt()
    }

    // MARK: Drawing

    private func page() -> LessonLayout {
        switch mode {
        case .overview: LessonLayout(overview: view, width: Terminal.width, phrases: phrases)
        case .undo(let index): LessonLayout(overview: view, marked: index, width: Terminal.width, phrases: phrases)
        case .exercise, .skip: LessonLayout(view, width: Terminal.width, place: .host, phrases: phrases, unfolds: unfolds)
        }
    }

    /// The number of lines for the text.
    private func room(for page: LessonLayout) -> Int { max(2, Terminal.height - 1 - min(page.state.count, 4)) }

    private mutating func draw() {
        let page = page()
        let room = room(for: page)
        let lines = page.lines.map(\.text).dropLast(page.lines.last?.text.isEmpty == true ? 1 : 0)
        if case .undo(let index) = mode { offset = max(0, index - room + 2) }
        offset = min(offset, max(0, lines.count - room))
        var visible = Array(lines.dropFirst(offset).prefix(room))
        if lines.count > offset + room { visible[room - 1] = Colour.yellow(phrases.more) }
        visible += Array(repeating: "", count: room - visible.count) + page.state.prefix(4).map(\.text) + [footer(of: page)]
        Terminal.write("\u{1B}[?25l\u{1B}[H\(visible.joined(separator: "\u{1B}[K\r\n"))\u{1B}[K", to: .output)
    }

    private func footer(of page: LessonLayout) -> String {
        let width = Terminal.width - 1
        if case .undo = mode { return Colour.yellow(String(phrases.undoKeys.prefix(width))) }
        if mode == .skip { return Colour.yellow(String(phrases.skipQuestion.prefix(width))) }
        var parts: [String] = []
        if view.isWorking, case let time = since.elapsed, time > .seconds(2) { parts.append(time.brief) }
        if view.phase == .learning {
            if view.hintsLeft + page.folded > 0 { parts.append(phrases.hint) }
            parts.append(phrases.solution)
        }
        if view.phase != .finished { parts.append(view.phase == .done || view.isOpen ? phrases.next : phrases.skip) }
        parts += [phrases.undo, phrases.overview] + (page.commands.isEmpty ? [] : [phrases.run]) + [phrases.quit]
        return Colour.grey(String(parts.joined(separator: "  ").prefix(width)))
    }
}

extension LessonView {
    fileprivate var isAsking: Bool { phase == .learning && !answers.isEmpty }

    fileprivate var isWorking: Bool {
        switch phase {
        case .preparing, .busy: true
        case .learning, .done, .stuck, .finished: false
        }
    }
}
