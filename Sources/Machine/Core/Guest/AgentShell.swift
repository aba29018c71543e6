import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// A root shell through the QEMU guest agent. Requires neither a network nor a key.
///
/// Protocol: QEMU Guest Agent Protocol Reference, `guest-exec` and `guest-exec-status`.
struct AgentShell: GuestShell {
    let domain: Domain

    func run(_ script: String, timeout: Duration) async throws -> CommandResult {
        try await run("/bin/sh", ["-s"], input: script, timeout: timeout)
    }

    /// Runs a program as root, without a shell.
    func run(_ path: String, _ arguments: [String] = [], input: String, timeout: Duration) async throws -> CommandResult {
        let request = Request(
            execute: "guest-exec",
            arguments: .init(
                path: path, arg: arguments, inputData: Data(input.utf8).base64EncodedString(), captureOutput: true))
        let process: Started = try await send(request)
        let deadline = SuspendingClock().now + timeout
        // Most scripts end within milliseconds. The interval grows, so that polling long ones costs little.
        var pause = Duration.milliseconds(20)
        while true {
            let status: Status = try await send(
                Request(execute: "guest-exec-status", arguments: .init(pid: process.pid)))
            if let result = status.result { return result }
            guard SuspendingClock().now < deadline else {
                throw CommandError.timedOut(command: "a script in the machine", after: timeout)
            }
            try await Task.sleep(for: pause)
            pause = min(pause * 1.2, .milliseconds(250))
        }
    }

    /// Writes to a file or a named pipe, without starting a program.
    func write(_ text: String, to path: String) async throws { try await write(text, to: path, mode: "w") }

    /// Writes to a named pipe, even if nothing reads from it.
    ///
    /// - Returns: false if the pipe does not exist.
    func write(_ text: String, toPipe path: String) async throws -> Bool {
        do { try await write(text, to: path, mode: "r+") } catch let error as LibvirtError where error.isGuestFileMissing {
            return false
        }
        return true
    }

    private func write(_ text: String, to path: String, mode: String) async throws {
        let handle: Int = try await send(Request(execute: "guest-file-open", arguments: .init(path: path, mode: mode)))
        // A pipe holds 64 KiB.
        for piece in Data(text.utf8).chunks(of: 48 << 10) {
            let _: Written = try await send(
                Request(
                    execute: "guest-file-write", arguments: .init(handle: handle, bufB64: piece.base64EncodedString())))
        }
        let _: Empty = try await send(Request(execute: "guest-file-close", arguments: .init(handle: handle)))
    }

    /// Reads a small file; nil if it does not exist.
    func read(_ path: String) async throws -> String? {
        let handle: Int
        do {
            handle = try await send(Request(execute: "guest-file-open", arguments: .init(path: path, mode: "r")))
        } catch let error as LibvirtError where error.isGuestFileMissing { return nil }
        let bytes: Bytes = try await send(Request(execute: "guest-file-read", arguments: .init(handle: handle)))
        let _: Empty = try await send(Request(execute: "guest-file-close", arguments: .init(handle: handle)))
        return String(decoding: Self.decode(bytes.bufB64), as: UTF8.self)
    }

    /// Waits until the agent answers. The guest can run programs then.
    func waitUntilReady(timeout: Duration) async throws {
        let outcome = try await poll(timeout: timeout, every: .milliseconds(100)) {
            guard try await blocking({ [domain] in try domain.isActive }) else {
                throw FinalError(underlying: MachineError.failed("\"\(domain.name)\" stopped while it was booting"))
            }
            let _: Empty = try await send(Request(execute: "guest-ping", arguments: nil))
            return true
        }
        guard outcome.result != nil else {
            throw MachineError.timedOut(
                "the guest agent of \"\(domain.name)\" did not answer within \(timeout.components.seconds) s"
                    + (outcome.lastError.map { " (last: \($0))" } ?? ""))
        }
    }

    private func send<Answer: Decodable & Sendable>(_ request: Request) async throws -> Answer {
        let text = String(decoding: try JSONEncoder().encode(request), as: UTF8.self)
        return try JSONDecoder().decode(Envelope<Answer>.self, from: Data(await answer(to: text).utf8)).answer
    }

    /// libvirt first greets the agent, and gives up after five seconds, which a busy guest exceeds. The command was not sent then.
    private func answer(to text: String, attempts: Int = 6) async throws -> String {
        let start = SuspendingClock.now
        do {
            return try await blocking { [domain] in try domain.agentCommand(text, timeout: 20) }
        } catch let error as LibvirtError where error.code == .agentUnresponsive && attempts > 1 {
            guard (.seconds(4) ... .seconds(19)).contains(SuspendingClock.now - start) else { throw error }
            return try await answer(to: text, attempts: attempts - 1)
        }
    }

    private static func decode(_ text: String?) -> Data { text.flatMap { Data(base64Encoded: $0) } ?? Data() }

    private struct Request: Encodable {
        var execute: String
        var arguments: Arguments?

        struct Arguments: Encodable {
            var path: String?
            var arg: [String]?
            var inputData: String?
            var captureOutput: Bool?
            var pid: Int?
            var mode: String?
            var handle: Int?
            var bufB64: String?

            enum CodingKeys: String, CodingKey {
                case path, arg, pid, mode, handle
                case bufB64 = "buf-b64"
                case inputData = "input-data"
                case captureOutput = "capture-output"
            }
        }
    }

    private struct Envelope<Answer: Decodable>: Decodable {
        var answer: Answer
        enum CodingKeys: String, CodingKey { case answer = "return" }
    }

    private struct Empty: Decodable {}
    private struct Written: Decodable { var count: Int }
    private struct Bytes: Decodable {
        var bufB64: String
        enum CodingKeys: String, CodingKey { case bufB64 = "buf-b64" }
    }
    private struct Started: Decodable { var pid: Int }

    /// The answer to `guest-exec-status`. The guest may send any numbers.
    struct Status: Decodable {
        var exited: Bool
        var exitCode: Int32?
        var signal: Int32?
        var outData: String?
        var errData: String?

        /// Nil while the program runs.
        var result: CommandResult? {
            guard exited else { return nil }
            return CommandResult(
                status: signal.map { 128 &+ $0 } ?? exitCode ?? 0, standardOutput: AgentShell.decode(outData),
                standardError: AgentShell.decode(errData))
        }

        enum CodingKeys: String, CodingKey {
            case exited, signal
            case exitCode = "exitcode"
            case outData = "out-data"
            case errData = "err-data"
        }
    }
}

extension Data {
    /// Splits the data into pieces of at most this size.
    fileprivate func chunks(of size: Int) -> [Data] {
        stride(from: startIndex, to: endIndex, by: size).map { self[$0..<Swift.min($0 + size, endIndex)] }
    }
}
