import Foundation
import MachineModel
import Processes

/// A root shell on a machine.
protocol GuestShell: Sendable {
    /// Runs a POSIX shell script as root.
    ///
    /// - Returns: its status and output, even if it fails.
    /// - Throws: if the script cannot be started or exceeds the timeout.
    func run(_ script: String, timeout: Duration) async throws -> CommandResult
}

extension GuestShell {
    /// Runs a script and returns its output. Throws if it fails.
    @discardableResult
    func check(_ script: String, doing what: String, timeout: Duration = .seconds(120)) async throws -> String {
        let result = try await run(script, timeout: timeout)
        guard result.succeeded else {
            let text = (result.errorText + result.text).trimmingCharacters(in: .whitespacesAndNewlines)
            throw MachineError.failed("\(what) failed with exit status \(result.status): \(text.suffix(2000))")
        }
        return result.text
    }
}

/// A root shell over SSH, with sudo.
struct SSHShell: GuestShell {
    let client: SSHClient

    func run(_ script: String, timeout: Duration) async throws -> CommandResult {
        try await client.run("\(sudo)sh -s", input: Data(script.utf8), timeout: timeout)
    }

    /// Replaces a file's content.
    func write(_ content: Data, to path: String, timeout: Duration = .seconds(300)) async throws {
        let result = try await client.run("\(sudo)tee \(ShellWord.quote(path)) >/dev/null", input: content, timeout: timeout)
        guard result.succeeded else { throw MachineError.failed("cannot write \(path) in the machine: \(result.errorText)") }
    }

    /// Unpacks a tar archive into a folder, which is created if necessary. The files belong to root.
    func extract(_ archive: Data, into folder: String, options: [String]) async throws {
        let script = #"mkdir -p "$0" && exec tar -x --no-same-owner --warning=no-timestamp -C "$0" "$@""#
        let result = try await client.run(
            sudo + ShellWord.quote(all: ["sh", "-c", script, folder] + options), input: archive, timeout: .seconds(900))
        guard result.succeeded else {
            throw MachineError.failed("cannot write to \(folder) in the machine: \(result.errorText.suffix(1000))")
        }
    }

    private var sudo: String { client.user == "root" ? "" : "sudo -n " }
}
