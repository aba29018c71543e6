import Foundation
import Libvirt

/// Saves machines as of one instant, and pauses them only briefly: their memory is copied while they run.
///
/// All machines pause together for what they have changed since. Each resumes by itself as soon as it is saved. Until then, all others
/// must have paused: otherwise they could remember a message that its sender forgets in a rewind, and a store like etcd relies on such
/// messages.
struct LiveCheckpoint {
    let name: String
    let machines: [LibvirtDriver]

    /// The share of a machine's memory at which it counts as copied. QEMU updates the figure only now and then.
    private static let rest = 0.05
    /// A machine that changes its memory faster than it is copied pauses nevertheless.
    private static let longestCopy = Duration.seconds(30)
    private static let attemptsToPause = 10

    /// Returns false if the machines were not all paused at one instant, so that the checkpoint is useless.
    func create() async throws -> Bool {
        guard !machines.isEmpty else { return true }
        // Otherwise a machine pauses as soon as QEMU expects to copy the rest within 300 ms.
        try await forEach { try $0.setLongestPause(milliseconds: 0) }
        let result: Result<Bool, any Error>
        do { result = .success(try await save()) } catch { result = .failure(error) }
        // A machine that has crashed meanwhile needs no setting.
        _ = try? await forEach { try $0.setLongestPause(milliseconds: 300) }
        return try result.get()
    }

    private func save() async throws -> Bool {
        try await withThrowingTaskGroup(of: Bool.self) { group in
            for machine in machines {
                group.addTask { [name] in
                    // libvirt serves only a few requests of a connection at once, and this one lasts.
                    try await LibvirtHost(uri: machine.host.requestedURI).perform { try machine.checkpoint(name, live: true, $0) }
                    return true
                }
            }
            group.addTask { try await pauseTogether() }
            return try await group.reduce(true) { $0 && $1 }
        }
    }

    private func pauseTogether() async throws -> Bool {
        let deadline = SuspendingClock.now + Self.longestCopy
        // Changes after the first complete copy are saved during the pause.
        var copied: Set<String> = []
        while copied.count < machines.count, SuspendingClock.now < deadline {
            // After a timeout, the deadline has passed, and the pause relieves QEMU.
            let states = try await forEach { domain in
                try Self.ifAnswered { (domain.name, try domain.state().state, try domain.job()) }
            }
            .compactMap(\.self)
            for (name, _, job) in states where job.total > 0 && Double(job.remaining) <= Self.rest * Double(job.total) {
                copied.insert(name)
            }
            if states.contains(where: { $0.1 != .running }) { break }
            try await Task.sleep(for: .milliseconds(20))
        }
        // The copy never ends without the pause.
        try await forEach { domain in
            func pause() throws { if try domain.state().state == .running { try domain.suspend() } }
            for _ in 1..<Self.attemptsToPause where try Self.ifAnswered(pause) != nil { return }
            try pause()
        }
        // A machine that is still being saved has not resumed.
        return try await forEach { domain in try Self.ifAnswered { try domain.state().state == .paused && domain.job().isActive }
        }
        .allSatisfy { $0 == true }
    }

    /// Returns nil if libvirt gives up after 30 s. On a slow host, QEMU can be busy with the copy for longer.
    private static func ifAnswered<Value>(_ request: () throws -> Value) throws -> Value? {
        do { return try request() } catch let error as LibvirtError where error.code == .operationTimeout { return nil }
    }

    @discardableResult
    private func forEach<Value: Sendable>(_ body: @escaping @Sendable (Domain) throws -> Value) async throws -> [Value] {
        try await withThrowingTaskGroup(of: Value.self) { group in
            for machine in machines {
                group.addTask { try await machine.host.perform { try body(machine.requireDomain($0)) } }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
    }
}
