import Foundation
import MachineModel
import Processes

/// Output of the running command, and the properties of its terminal.
enum Terminal {
    static var isOutputTerminal: Bool { CommandContext.current.isTerminal }

    /// Honours `NO_COLOR` (https://no-color.org).
    static var hasColour: Bool { isOutputTerminal && ProcessInfo.processInfo.environment["NO_COLOR", default: ""].isEmpty }

    /// The number of columns; 80 if unknown.
    static var width: Int { size.ws_col > 20 ? Int(size.ws_col) : 80 }

    /// The number of lines; 24 if unknown.
    static var height: Int { size.ws_row > 4 ? Int(size.ws_row) : 24 }

    private static var size: winsize {
        var size = winsize()
        return ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 ? size : winsize()
    }

    static func write(_ text: String, to stream: CommandContext.Stream) { CommandContext.current.write(stream, Data(text.utf8)) }

    /// Prints a text without control characters, which could come from a machine.
    static func print(_ text: String) { print(text, to: .output) }

    static func print(_ text: String, to stream: CommandContext.Stream) {
        write(inert(text.printable) + "\n", to: stream)
    }

    static func printError(_ text: String) { write(inert("lab: \(text.printable)\n"), to: .errors) }

    /// Returns a text in which a runner of GitHub Actions finds no commands, if this program runs there.
    static func inert(_ text: String, environment: [String: String] = CommandContext.current.environment) -> String {
        guard environment["GITHUB_ACTIONS"] == "true" else { return text }
        return text.replacing("##[", with: "## [").replacing(#/(?m)^(\h*):(?=:)/#) { "\($0.1): " }
    }

    /// Returns a handler that prints each line of output behind the name of its machine.
    static func linePrinter(for machines: [String]) -> @Sendable (String, Processes.OutputStream, String) -> Void {
        let width = machines.map(\.count).max() ?? 0
        let write = CommandContext.current.write
        return { machine, stream, line in
            let text = machine + String(repeating: " ", count: width - machine.count) + " | " + line.printable + "\n"
            write(stream == .standardOutput ? .output : .errors, Data(text.utf8))
        }
    }

    /// Formats rows as Docker does: each column as wide as its widest cell, three spaces apart.
    static func table(_ rows: [[String]]) -> String {
        let rows = rows.map { $0.map(\.printableLine) }
        let columns = rows.map(\.count).max() ?? 0
        let widths = (0..<columns).map { column in rows.map { column < $0.count ? $0[column].count : 0 }.max() ?? 0 }
        return rows.map { row in
            row.enumerated().map { index, cell in
                index == row.count - 1 ? cell : cell + String(repeating: " ", count: widths[index] - cell.count + 3)
            }.joined()
        }.joined(separator: "\n")
    }
}

extension Date {
    /// The time since this date in its largest unit, such as `5 minutes`.
    var age: String {
        let seconds = max(0, Int(Date().timeIntervalSince(self)))
        switch seconds {
        case 1: return "1 second"
        case ..<120: return "\(seconds) seconds"
        case ..<7200: return "\(seconds / 60) minutes"
        case ..<172_800: return "\(seconds / 3600) hours"
        default: return "\(seconds / 86400) days"
        }
    }
}
