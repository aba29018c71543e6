import Foundation
import Processes
import Synchronization

/// The reasons that end a command early: signals, and an output that takes no more. Both cancel it, so that it cleans up.
final class ProgramEnd: Sendable {
    private let requests = AsyncStream<Void>.makeStream()
    private let hasSignal = Atomic(false)
    private let needsOutput = Atomic(true)

    /// Runs a command, and returns the exit status of the process.
    func run(_ command: @escaping @Sendable () async -> Int32) async -> Int32 {
        let task = Task { await command() }
        Task { for await _ in requests.stream { task.cancel() } }
        let status = await task.value
        guard let failure = StandardStream.output.failure, !hasSignal.load(ordering: .relaxed) else { return status }
        if !failure.isClosedPipe { Terminal.printError("cannot write to standard output: \(failure)") }
        // A failure of the command says more.
        guard status == 0 || status == 130 else { return status }
        return failure.isClosedPipe ? 128 + SIGPIPE : 2
    }

    func catchSignals() {
        Interruption.install { [self] in
            hasSignal.store(true, ordering: .relaxed)
            requests.continuation.yield()
            // Most commands end before anybody could read this.
            Thread.sleep(forTimeInterval: 0.3)
            Terminal.printError("interrupted, cleaning up (press Ctrl-C again to stop immediately)")
        } again: {
            Terminal.printError("stopped without cleaning up; lab ls and docker-machine ls show what is left")
        }
    }

    func outliveOutput() { needsOutput.store(false, ordering: .relaxed) }

    func write(to stream: CommandContext.Stream, _ data: Data) {
        let isWritten = (stream == .output ? StandardStream.output : .errors).write(data)
        if !isWritten, stream == .output, needsOutput.load(ordering: .relaxed) { requests.continuation.yield() }
    }
}
