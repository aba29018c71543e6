import FoundationEssentials
import Glibc
import Subprocess
import Synchronization
import SystemPackage

/// A terminal without a screen, for programs that need one. Both ends close with the last reference.
public final class PseudoTerminal: Sendable {
    /// The end that sees the program's output and writes its input.
    public let descriptor: Int32
    private let programEnd: Int32
    private let isInUse = Mutex(false)

    // Requests of ioctl_tty(2), which are C macros.
    private static let unlock: UInt = 0x4004_5431
    private static let openProgramEnd: UInt = 0x5441

    /// - Throws: `CommandError.notStarted` if the system has no more terminals.
    public init() throws {
        let mode = O_RDWR | O_NOCTTY | O_CLOEXEC
        descriptor = open("/dev/ptmx", mode)
        var isLocked: Int32 = 0
        programEnd =
            descriptor >= 0 && ioctl(descriptor, Self.unlock, &isLocked) == 0
            ? ioctl(descriptor, Self.openProgramEnd, mode) : -1
        guard programEnd >= 0 else {
            let reason = String(cString: strerror(errno))
            if descriptor >= 0 { close(descriptor) }
            throw CommandError.notStarted(command: "a terminal", reason: reason)
        }
    }

    deinit {
        close(descriptor)
        close(programEnd)
    }

    public func resize(columns: Int, rows: Int) {
        var size = winsize()
        (size.ws_col, size.ws_row) = (UInt16(clamping: columns), UInt16(clamping: rows))
        _ = ioctl(descriptor, UInt(TIOCSWINSZ), &size)
    }

    /// Runs one program in this terminal. Cancelling the task closes the terminal for the program, which ends it.
    ///
    /// - Returns: the exit status as a shell reports it.
    /// - Throws: `CommandError.notStarted`.
    public func run(_ command: Command) async throws -> Int32 {
        // Makes this the program's controlling terminal, so that Ctrl-C works and background jobs end with it.
        var session = command
        session.executable = "setsid"
        session.arguments = ["--ctty", "--wait", command.executable] + command.arguments
        isInUse.withLock { $0 = true }
        // Subprocess crashes if a task is cancelled while its program starts.
        let program = Task.detached { [self, session] in
            defer { isInUse.withLock { $0 = false } }
            let end = FileDescriptor(rawValue: programEnd)
            do {
                return try await Subprocess.run(
                    session.configuration(PlatformOptions()), input: .fileDescriptor(end, closeAfterSpawningProcess: false),
                    output: .fileDescriptor(end, closeAfterSpawningProcess: false),
                    error: .fileDescriptor(end, closeAfterSpawningProcess: false)
                ).terminationStatus.shellStatus
            } catch let error as SubprocessError {
                throw session.notStarted(error)
            }
        }
        return try await withTaskCancellationHandler {
            try await program.value
        } onCancel: {
            Task.detached { [self] in
                while isInUse.withLock({ $0 }) {
                    // A second signal would interrupt a program that cleans up, and leave its locks behind.
                    try await Task.sleep(for: hangUp() ? .seconds(5) : .milliseconds(100))
                }
            }
        }
    }

    /// Returns false if the program has not taken the terminal yet.
    private func hangUp() -> Bool {
        let session = tcgetsid(descriptor)
        return session > 0 && kill(-session, SIGHUP) == 0
    }
}
