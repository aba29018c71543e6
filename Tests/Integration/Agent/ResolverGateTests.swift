import Dispatch
import Glibc
import Synchronization
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// This process plays a program in the container `box`.
@Suite(.needsRoot, .timeLimit(.minutes(5)))
final class ResolverGateTests: Sendable {
    private final class Processes: Sendable {
        let inBox = Mutex<Set<Int>>([Int(getpid())])
    }

    private let file = "/tmp/resolv-\(UInt64.random(in: 0 ... .max)).conf"
    private let processes = Processes()
    private let opens = Atomic(0)

    deinit { unlink(file) }

    private func makeGate(timeout: Duration = .seconds(600)) throws -> ResolverGate {
        let gate = ResolverGate(timeout: timeout) { [processes] process in
            processes.inBox.withLock { $0.contains(process) } ? "0::/docker/box" : "0::/"
        }
        try gate.watch("box", file: file, process: 0)
        return gate
    }

    private func openFile() async {
        await withCheckedContinuation { continuation in
            DispatchQueue(label: "program").async {
                if close(open(self.file, O_RDONLY | O_CLOEXEC)) == 0 { self.opens.add(1, ordering: .relaxed) }
                continuation.resume()
            }
        }
    }

    /// Checks that a program waits, and that it continues after `release`.
    private func expectWait(until release: () throws -> Void) async throws {
        let before = opens.load(ordering: .relaxed)
        async let program: Void = openFile()
        try await Task.sleep(for: .milliseconds(300))
        let whileHeld = opens.load(ordering: .relaxed)
        try release()
        await program
        let afterwards = opens.load(ordering: .relaxed)
        #expect(whileHeld == before && afterwards == before + 1)
    }

    @Test func `each start waits for its own redirection`() async throws {
        let gate = try makeGate()
        for start in [101, 102] {
            processes.inBox.withLock { $0 = [Int(getpid()), start] }
            try gate.watch("box", file: file, process: start - 1)
            try await expectWait { try gate.watch("box", file: file, process: start) }
            // A report from before the start changes nothing.
            try gate.watch("box", file: file, process: 0)
            await openFile()
        }
    }

    @Test func `all users can read a new file`() throws {
        try makeGate().forget("box")
        var status = stat()
        #expect(stat(file, &status) == 0 && status.st_mode & 0o777 == 0o644)
    }

    @Test func `other processes never wait`() async throws {
        let timeout = Duration.seconds(30)
        let gate = try makeGate(timeout: timeout)
        processes.inBox.withLock { $0 = [] }
        let waited = await ContinuousClock().measure { await openFile() }
        let opened = opens.load(ordering: .relaxed)
        #expect(opened == 1)
        #expect(waited < timeout)
        gate.forget("box")
    }

    @Test func `a program continues once its container is forgotten, or the gate is gone`() async throws {
        var gate: ResolverGate? = try makeGate()
        try await expectWait { gate?.forget("box") }
        try gate?.watch("box", file: file, process: 0)
        try await expectWait { gate = nil }
    }

    @Test func `a program continues after the timeout`() async throws {
        let gate = try makeGate(timeout: .milliseconds(200))
        let waited = await ContinuousClock().measure { await openFile() }
        #expect(waited >= .milliseconds(200))
        gate.forget("box")
    }
}
