import Foundation
import MachineModel
import Processes

/// A process of `machine` that outlives the command which starts it.
package struct BackgroundProcess: Sendable {
    let pidFile: URL
    let logFile: URL
    /// A text in its arguments that no other process has.
    let mark: String

    package init(pidFile: URL, logFile: URL, mark: String) {
        self.pidFile = pidFile
        self.logFile = logFile
        self.mark = mark
    }

    /// - Parameter what: the process, for the error message.
    package static func program(for what: String) throws -> URL {
        if let found = Program.companion("machine") ?? Command.path(of: "machine").map({ URL(filePath: $0) }) { return found }
        throw MachineError.failed("cannot start \(what), because the program machine is not beside this one")
    }

    package func start(_ program: URL, _ arguments: [String]) async throws {
        // setsid detaches the process from this one and its terminal, and keeps the PID.
        let script = #"cd /; pid=$1 log=$2; shift 2; : >"$log"; setsid "$@" >"$log" 2>&1 </dev/null & echo $! >"$pid""#
        try await Command("sh", ["-c", script, "sh", pidFile.path, logFile.path, program.path] + arguments).output()
    }

    /// Waits until the process has printed a line, and stops it if it does not.
    ///
    /// - Parameter subject: the process, for the error message.
    /// - Throws: `MachineError.failed` with the end of its log.
    package func waitUntilReady(saying greeting: String, as subject: String) async throws {
        var log: String { (try? String(contentsOf: logFile, encoding: .utf8)) ?? "" }
        let outcome = try await poll(timeout: .seconds(120), every: .milliseconds(20)) {
            log.contains(greeting) ? true : id == nil && !log.isEmpty ? false : nil
        }
        guard outcome.result != true else { return }
        await stop()
        let reason = log.split(separator: "\n").suffix(5).joined(separator: "\n")
        throw MachineError.failed("\(subject) does not start: \(reason.isEmpty ? "\(logFile.path) has no reason" : reason)")
    }

    /// The PID; nil if the process is not running.
    package var id: Int32? {
        guard let text = try? String(contentsOf: pidFile, encoding: .utf8),
            let pid = Int32(text.trimmingCharacters(in: .whitespacesAndNewlines)),
            // Another program may have the same PID by now.
            let words = try? String(contentsOfFile: "/proc/\(pid)/cmdline", encoding: .utf8), words.contains(mark)
        else { return nil }
        return pid
    }

    package func stop() async {
        guard let pid = id else { return }
        kill(pid, SIGTERM)
        let ended = try? await poll(timeout: .seconds(5), every: .milliseconds(20)) { id == nil ? true : nil }
        if ended?.result == nil { kill(pid, SIGKILL) }
    }
}
