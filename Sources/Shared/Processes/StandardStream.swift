import FoundationEssentials
import Glibc
import Synchronization

/// Standard output or standard error of this process. A write that fails never ends the process, so that it can still clean up.
public final class StandardStream: Sendable {
    public static let output = StandardStream(descriptor: STDOUT_FILENO)
    public static let errors = StandardStream(descriptor: STDERR_FILENO)

    /// The reason why a stream takes no more.
    public struct Failure: Sendable, CustomStringConvertible {
        let number: Int32

        /// True if the reader has left on purpose, as `head` does.
        public var isClosedPipe: Bool { number == EPIPE }
        public var description: String { String(cString: strerror(number)) }
    }

    private let descriptor: Int32
    private let state = Mutex<Failure?>(nil)

    init(descriptor: Int32) {
        self.descriptor = descriptor
        BrokenPipes.turnIntoErrors()
    }

    /// The first failure. Everything after it was dropped.
    public var failure: Failure? { state.withLock { $0 } }

    @discardableResult
    public func write(_ text: String) -> Bool { write(Data(text.utf8)) }

    /// Returns false if the stream has failed.
    @discardableResult
    public func write(_ data: Data) -> Bool {
        guard failure == nil else { return false }
        var rest = data[...]
        while !rest.isEmpty {
            let (count, number) = rest.withUnsafeBytes { (Glibc.write(descriptor, $0.baseAddress, $0.count), errno) }
            if count >= 0 {
                rest = rest.dropFirst(count)
            } else if number == EAGAIN {
                // Another program, such as ssh, has made the shared stream non-blocking.
                var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                poll(&request, 1, -1)
            } else if number != EINTR {
                state.withLock { $0 = Failure(number: number) }
                return false
            }
        }
        return true
    }
}

/// Ends the process without the destructors of its libraries, which would free memory that other threads still use.
public func endProcess(status: Int32) -> Never {
    fflush(nil)
    _exit(status)
}
