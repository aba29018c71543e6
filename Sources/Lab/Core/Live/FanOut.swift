import Basics
import DockerAPIClient
import Foundation
import MachineHost
import NIOCore
import Processes
import Synchronization

/// Runs a command on several machines in parallel.
public struct FanOut: Sendable {
    /// The result of the command on one machine.
    public struct Answer: Encodable, Sendable {
        public var machine: String
        public var exit: Int32 = 255
        public var stdout = ""
        public var stderr = ""
        public var seconds = 0.0
        /// The reason why the command has no exit status of its own.
        public var error: String?
    }

    let fleet: any Fleet
    let timeout: Duration
    /// Receives the machine, the stream and one line of output without its line ending.
    let line: @Sendable (String, Processes.OutputStream, String) -> Void

    public init(
        _ fleet: any Fleet, timeout: Duration, line: @escaping @Sendable (String, Processes.OutputStream, String) -> Void
    ) {
        self.fleet = fleet
        self.timeout = timeout
        self.line = line
    }

    /// - Returns: the highest exit status. A machine that cannot be reached counts as 255, and its error is reported as a line.
    public func run(_ command: String, on machines: [String]) async throws -> Int32 {
        let statuses = await mapConcurrently(machines) { await run(command, on: $0) }
        try Task.checkCancellation()
        return statuses.reduce(0, max)
    }

    /// Returns the output of each machine, and reports no lines.
    public func answers(to command: String, on machines: [String]) async throws -> [Answer] {
        try await mapConcurrently(machines) { machine in
            var answer = Answer(machine: machine)
            let start = Instant.now
            do {
                let result = try await OutputLimit(bytes: OutputLimit.standard).run({ _, _ in }) {
                    try await fleet.shells.run(command, on: machine, input: nil, timeout: timeout, output: $0)
                }
                (answer.exit, answer.stdout, answer.stderr) = (result.status, result.text, result.errorText)
            } catch {
                try Task.checkCancellation()
                answer.error = "\(error)"
            }
            answer.seconds = start.elapsed.roundedSeconds
            return answer
        }
    }

    private func run(_ command: String, on machine: String) async -> Int32 {
        let lines = Mutex<[Processes.OutputStream: LineSplitter]>([:])
        let line = line
        do {
            let status = try await fleet.shells.stream(command, on: machine, timeout: timeout) { stream, data in
                // The lock keeps the lines of a machine in order.
                lines.withLock {
                    $0[stream, default: LineSplitter()].append(ByteBuffer(bytes: data))
                    while let next = $0[stream]?.next() { line(machine, stream, Self.text(next)) }
                }
            }
            lines.withLock {
                for stream in [Processes.OutputStream.standardOutput, .standardError] {
                    if let last = $0[stream]?.remainder() { line(machine, stream, Self.text(last)) }
                }
            }
            return status
        } catch {
            if !(error is CancellationError) { line(machine, .standardError, "\(error)") }
            return 255
        }
    }

    /// The line without its ending.
    private static func text(_ line: ByteBuffer) -> String {
        var bytes = line.readableBytesView
        if bytes.last == UInt8(ascii: "\n") { bytes.removeLast() }
        if bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }
}
