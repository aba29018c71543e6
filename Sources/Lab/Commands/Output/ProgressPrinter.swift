import Foundation
import LabCore
import MachineHost
import MachineModel
import Synchronization

/// Prints the progress of a command. On a terminal, a few status lines change in place; in a pipe, every event is a line that
/// begins with the machine's name.
final class ProgressPrinter: Sendable {
    private struct State {
        /// Current operations, oldest first.
        var live: [(name: String, since: Instant, text: String)] = []
        /// The number of status lines on the screen, which the next update overwrites.
        var drawn = 0
        var ticker: Task<Void, Never>?
    }

    private let state = Mutex(State())
    private let isTerminal: Bool
    private let file: String
    private let stream: CommandContext.Stream
    /// Captured at the start, because events arrive from any task.
    private let write = CommandContext.current.write
    private let environment = CommandContext.current.environment

    /// - Parameter file: the lab file, shown with failed steps.
    init(file: String, stream: CommandContext.Stream = .output) {
        self.file = file
        self.stream = stream
        isTerminal = stream == .output && Terminal.isOutputTerminal
    }

    /// Prints an event. Safe to call from any task.
    func callAsFunction(_ event: LabEvent) {
        state.withLock { state in
            switch event {
            case .note(let text): show([text.printable], &state)
            case .machine(let name, let text): begin(name, text.printable, &state)
            case .machineDone(let name, let text): end(name, text.printable, &state)
            case .machineFailed(let name, let text): end(name, Colour.red(text.printable), &state)
            case .stepStarted(let number, let count, let name): begin("\(number)/\(count)", name, &state, quiet: true)
            case .stepRetrying(let number, let mismatch):
                guard isTerminal, let index = state.live.firstIndex(where: { $0.name.hasPrefix("\(number)/") }) else { return }
                let name = state.live[index].text.components(separatedBy: "  … ").first ?? ""
                state.live[index].text = "\(name)  … \(mismatch.description.printable)"
                draw([], &state)
            case .stepFinished(let result, let count):
                state.live.removeAll { $0.name == "\(result.number)/\(count)" }
                // A fault step leaves status lines of its machines behind.
                if isTerminal { state.live.removeAll { !$0.name.contains("/") } }
                show(lines(result, count), &state)
            }
        }
    }

    /// Removes the status lines; permanent lines stay.
    func finish() {
        state.withLock {
            $0.ticker?.cancel()
            $0.ticker = nil
            $0.live = []
            if isTerminal { draw([], &$0) }
        }
    }

    // MARK: Drawing

    private func begin(_ name: String, _ text: String, _ state: inout State, quiet: Bool = false) {
        guard isTerminal else {
            if !quiet { print("\(name) | \(text)") }
            return
        }
        if let index = state.live.firstIndex(where: { $0.name == name }) {
            state.live[index].text = text
        } else {
            state.live.append((name, .now, text))
        }
        startTicking(&state)
        draw([], &state)
    }

    private func end(_ name: String, _ text: String, _ state: inout State) {
        state.live.removeAll { $0.name == name }
        show([isTerminal ? "\(name)  \(text)" : "\(name) | \(text)"], &state)
    }

    private func show(_ lines: [String], _ state: inout State) {
        isTerminal ? draw(lines, &state) : lines.forEach(print)
    }

    private func print(_ line: String) { write(stream, Data((Terminal.inert(line, environment: environment) + "\n").utf8)) }

    private func draw(_ lines: [String], _ state: inout State) {
        var text = state.drawn > 0 ? "\u{1B}[\(state.drawn)F\u{1B}[J" : ""
        for line in lines { text += line + "\n" }
        let width = Terminal.width
        let shown = state.live.suffix(20)
        for item in shown {
            let time = item.since.elapsed.brief
            let line = "▸ \(item.name)  \(item.text.replacing("\n", with: " "))"
            text += Colour.grey(String(line.prefix(max(10, width - time.count - 4))) + "  " + time) + "\n"
        }
        state.drawn = shown.count
        write(stream, Data(text.utf8))
    }

    /// Redraws once a second, so that elapsed times advance without events.
    private func startTicking(_ state: inout State) {
        guard state.ticker == nil else { return }
        state.ticker = Task.detached { [weak self] in
            while !Task.isCancelled {
                try? await Time.sleep(for: .seconds(1))
                guard let self, !Task.isCancelled else { return }
                self.state.withLock { if !$0.live.isEmpty { self.draw([], &$0) } }
            }
        }
    }

    // MARK: Steps

    private func lines(_ result: StepResult, _ count: Int) -> [String] {
        let tries = result.tries > 1 ? ", \(result.tries) tries" : ""
        let head = "\(result.number)/\(count)  \(result.name.printableLine)"
        let time = Colour.grey("(\(result.duration.brief)\(tries))")
        switch result.verdict {
        case .passed: return ["\(Colour.green("ok"))    \(head)  \(time)"]
        case .skipped(let reason): return [Colour.grey("skip  \(head)  (\(reason))")]
        case .failed(let mismatches):
            return ["\(Colour.red("FAIL"))  \(head)  \(time)  \(place(result))"]
                + mismatches.flatMap { indented($0.description) } + evidence(result)
        case .error(let reason):
            return ["\(Colour.red("ERROR")) \(head)  \(time)  \(place(result))"] + indented(reason) + evidence(result)
        }
    }

    private func place(_ result: StepResult) -> String {
        result.script?.shownPath ?? (result.line > 0 ? "\(file):\(result.line)" : "")
    }

    private func evidence(_ result: StepResult) -> [String] {
        let command = result.command.isEmpty ? [] : indented(result.command, with: "$ ", then: "> ")
        let output = result.output.isEmpty ? [] : indented(result.outputExcerpt(), with: "| ", then: "| ")
        let record = ([result.refusals].compactMap(\.self) + (result.record?.lines ?? [])).flatMap { indented($0) }
        return (result.tries > 0 ? command + output : []) + record
    }

    private func indented(_ text: String, with first: String = "", then next: String = "") -> [String] {
        text.split(omittingEmptySubsequences: false) { $0.isNewline }.enumerated().map { index, line in
            "      " + (index == 0 ? first : next) + String(line).printable
        }
    }
}

extension FailureRecord {
    /// The places where a person can continue.
    var lines: [String] {
        [folder.map { "Evidence: \($0.shownPath)" }, rewind.map { "Return to this instant: \($0)" }].compactMap { $0 } + notes
    }
}
