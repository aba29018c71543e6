import Processes

/// The faults that a machine has, by its own account. A restart clears them, and their time stands still while it is suspended.
package struct FaultRecord: Sendable, Equatable {
    /// Prints `none`, or the uptime at which the plan began with each fault's `ID:SECONDS`, and then the current uptime.
    package static let command = ShellWord.quote(all: [
        "sudo", "sh", "-c", #"if [ -e "$0/program" ]; then cat "$0/record" /proc/uptime; else echo none; fi"#, "/run/lab-faults",
    ])

    /// The seconds that each fault has left, by ``ActiveFault/id``.
    package private(set) var secondsLeft: [Int: Double] = [:]

    /// Parses the output of ``command``. Returns nil for any other text.
    package init?(_ output: String) {
        let lines = output.prefix(1 << 16).split(whereSeparator: \.isNewline).map { $0.split(separator: " ") }
        if lines == [["none"]] { return }
        guard lines.count == 2, let begin = lines[0].first.flatMap(Double.init), let now = lines[1].first.flatMap(Double.init),
            (now - begin).isFinite
        else { return nil }
        for entry in lines[0].dropFirst() {
            let numbers = entry.split(separator: ":").compactMap { Int($0) }
            guard numbers.count == 2 else { return nil }
            // The machine's timer fires a second after the end.
            let left = Double(numbers[1]) + 1 - (now - begin)
            if left > 0 { secondsLeft[numbers[0]] = left }
        }
    }
}
