import Foundation
import Glibc
import Libvirt
import MachineModel
import Migration

/// Transfers a guest's state out of or into QEMU, as a migration stream through a pipe.
///
/// A pipe instead of a file, because the host's security policy may deny QEMU files that libvirt does not know. All calls block.
/// Protocol: QEMU QMP Reference Manual, `migrate`, `migrate-incoming`, `query-migrate`.
struct MigrationStream: Sendable {
    let domain: Domain
    /// Omits memory that is backed by a shared file.
    var leavesOutSharedMemory: Bool
    var timeout: Duration = .seconds(120)

    /// Saves the state of a paused guest.
    func save(to file: FileHandle) throws {
        let pump = try begin { pipe in
            var copy = StreamCopy(from: pipe, to: file.fileDescriptor)
            try copy.finish()
        }
        try wait(until: "completed")
        try pump.wait()
    }

    /// Starts to save the state of a guest.
    ///
    /// - Parameter reader: reads the stream from a pipe, on a thread of its own. If it fails, so does the migration.
    func begin(_ reader: @escaping @Sendable (CInt) throws -> Void) throws -> Pump {
        let (reading, writing) = try Self.pipe()
        defer { close(writing) }
        let pump = Pump {
            defer { close(reading) }
            try reader(reading)
        }
        try prepare(writing)
        try command("migrate", ["uri": "fd:\(Self.name)"])
        return pump
    }

    /// Loads the state of a guest from a volume. Its QEMU must be waiting for it; the guest remains paused.
    ///
    /// - Parameter check: receives every byte.
    func load(from volume: StorageVolume, checking check: @escaping @Sendable (UnsafeRawBufferPointer) -> Void) throws {
        try load { pipe in
            try volume.download { bytes in
                check(bytes)
                return Self.write(bytes, to: pipe)
            }
        }
    }

    /// Loads the state of a guest from a file.
    func load(from file: FileHandle) throws {
        try load { pipe in
            var copy = StreamCopy(from: file.fileDescriptor, to: pipe)
            try copy.finish()
        }
    }

    private func load(_ writer: @escaping @Sendable (CInt) throws -> Void) throws {
        let (reading, writing) = try Self.pipe()
        let closeReading = Once { close(reading) }
        defer { closeReading.run() }
        do { try prepare(reading) } catch {
            close(writing)
            throw error
        }
        let pump = Pump {
            defer { close(writing) }
            try writer(writing)
        }
        do {
            try command("migrate-incoming", ["uri": "fd:\(Self.name)"])
            // QEMU has its own copy of the descriptor. If QEMU dies, writing to the pipe now fails instead of blocking.
            closeReading.run()
            try wait(until: "completed")
        } catch {
            closeReading.run()
            try? pump.wait()
            throw error
        }
        try pump.wait()
        // If this machine is saved later, its memory must be included.
        if leavesOutSharedMemory { try set("x-ignore-shared", to: false) }
    }

    private static let name = "state"

    private func prepare(_ descriptor: CInt) throws {
        if leavesOutSharedMemory { try set("x-ignore-shared", to: true) }
        try command("getfd", ["fdname": Self.name], files: [descriptor])
    }

    func set(_ name: String, to state: Bool) throws {
        let capability: [String: any Sendable] = ["capability": name, "state": state]
        try command("migrate-set-capabilities", ["capabilities": [capability]])
    }

    /// Waits until the migration has a status.
    func wait(until status: String) throws {
        let deadline = SuspendingClock().now + timeout
        while SuspendingClock().now < deadline {
            let answer = try command("query-migrate")
            switch answer["status"] as? String {
            case status: return
            case "failed", "cancelled":
                throw MachineError.failed(
                    "QEMU cannot transfer the guest's state: \(answer["error-desc"] as? String ?? "no reason given")")
            default: usleep(3000)
            }
        }
        throw MachineError.timedOut("transferring a guest's state took longer than \(timeout.components.seconds) s")
    }

    @discardableResult
    func command(
        _ name: String, _ arguments: [String: any Sendable] = [:], files: [CInt] = []
    ) throws -> [String: Any] {
        try domain.command(name, arguments, files: files) as? [String: Any] ?? [:]
    }

    private static func pipe() throws -> (reading: CInt, writing: CInt) {
        var ends: [CInt] = [-1, -1]
        guard Glibc.pipe(&ends) == 0 else {
            throw MachineError.failed("cannot create a pipe: \(String(cString: strerror(errno)))")
        }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        // F_SETPIPE_SZ. With the usual 64 KiB, both sides mostly wake each other up.
        _ = fcntl(ends[0], 1031, 1 << 20)
        return (ends[0], ends[1])
    }

    /// - Returns: false if the reader has closed the pipe.
    private static func write(_ bytes: UnsafeRawBufferPointer, to descriptor: CInt) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = Glibc.write(descriptor, UnsafeRawBufferPointer(rebasing: rest).baseAddress, rest.count)
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return false }
            rest = rest.dropFirst(count)
        }
        return true
    }
}

/// Runs a closure on a thread of its own, where writing to a closed pipe is an error and not a signal.
final class Pump: @unchecked Sendable {
    private let done = DispatchSemaphore(value: 0)
    /// Written before `done` is signalled, read after waiting for it.
    private var failure: (any Error)?

    init(_ body: @escaping @Sendable () throws -> Void) {
        Thread.detachNewThread { [self] in
            var signals = sigset_t()
            sigemptyset(&signals)
            sigaddset(&signals, SIGPIPE)
            pthread_sigmask(SIG_BLOCK, &signals, nil)
            do { try body() } catch { failure = error }
            done.signal()
        }
    }

    /// Waits for the closure. Callers do so when QEMU has finished its side, so little is left to copy.
    func wait() throws {
        guard done.wait(timeout: .now() + .seconds(600)) == .success else {
            throw MachineError.timedOut(
                "transferring a guest's state has stalled for 600 s: check the host's disk, and try again")
        }
        done.signal()
        if let failure { throw failure }
    }
}

/// Calls a closure at most once.
private final class Once {
    private var body: (() -> Void)?
    init(_ body: @escaping () -> Void) { self.body = body }
    func run() {
        body?()
        body = nil
    }
}
