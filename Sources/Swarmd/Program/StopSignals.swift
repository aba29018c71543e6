@preconcurrency import Dispatch
import Glibc
import Processes

/// SIGTERM and SIGINT, as requests to stop.
struct StopSignals: Sendable {
    private let stream: AsyncStream<Void>

    /// Keeps the signals from ending the process, from now on.
    init() {
        let (stream, continuation) = AsyncStream<Void>.makeStream()
        self.stream = stream
        let sources = [SIGTERM, SIGINT].map { number in
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            source.setEventHandler { continuation.finish() }
            source.resume()
            return source
        }
        continuation.onTermination = { [sources] _ in for source in sources { source.cancel() } }
        BrokenPipes.turnIntoErrors()
    }

    /// Returns after the first signal, or when the task is cancelled.
    func wait() async { for await _ in stream {} }
}
