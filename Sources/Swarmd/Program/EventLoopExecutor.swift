import NIOCore

// `SchedulingExecutor` is experimental, so only a compiler that is known to have it uses it.
#if compiler(<6.4)
    @_spi(ExperimentalScheduling) import _Concurrency
#endif

/// Runs tasks on the event loop that serves their connections, so that most requests are answered without a switch between
/// threads.
final class EventLoopExecutor: TaskExecutor {
    private let loop: any EventLoop

    init(_ loop: any EventLoop) { self.loop = loop }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}

#if compiler(<6.4)
    /// Lets `Task.sleep` use the event loop's timers. The default executor needs two more threads for each timeout of a request.
    extension EventLoopExecutor: SchedulingExecutor {
        func enqueue<C: Clock>(_ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C) {
            guard let delay = delay as? Duration else { fatalError("\(C.self) does not measure in Swift.Duration") }
            let job = UnownedJob(job)
            loop.scheduleTask(in: TimeAmount(delay)) { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
        }
    }
#endif
