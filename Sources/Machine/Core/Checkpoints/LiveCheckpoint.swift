import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Saves machines as of one instant, and pauses them only briefly: their memory is copied while they run.
///
/// All machines pause together for what they have changed since. None resumes until all have paused: otherwise it could send a message that
/// it forgets in a rewind, but its receiver remembers, and a store like etcd relies on such messages.
struct LiveCheckpoint {
    let name: String
    let machines: [LibvirtDriver]

    /// Enough for 16 GiB of memory on a disk that writes 10 MB per second.
    private static let copyTimeout = Duration.seconds(1800)

    /// Returns true if each page was sent once, or if one machine stands still already. The others would take that for its failure.
    static func shouldPause(_ phases: [MemoryCopy.Phase]) -> Bool { phases.contains(.paused) || !phases.contains(.firstRound) }

    /// - Parameter resume: lets the machines continue, which have paused after the given instant. The files reach the disk meanwhile.
    func create(resume: (Instant) async throws -> Void) async throws {
        var lastRunning = Instant.now
        let copies = try await mapConcurrently(machines) { [name] machine in
            try await machine.host.perform { (machine: machine, memory: try machine.beginCopy(for: name, $0)) }
        }
        var polling = Polling(within: Self.copyTimeout, every: .milliseconds(40))
        while try await !Self.shouldPause(mapConcurrently(copies) { copy in try await blocking { try copy.memory.phase() } }) {
            lastRunning = .now
            guard try await polling.next() else {
                throw MachineError.timedOut(
                    "copying the machines' memory took more than \(Self.copyTimeout.components.seconds) s: check the host's disk, and try again"
                )
            }
        }
        try Task.checkCancellation()
        try await mapConcurrently(machines) { machine in try await machine.host.perform { try machine.pauseUnlessPaused($0) } }
        let saved = try await mapConcurrently(copies) { machine, memory in
            try await machine.host.perform { connection in
                let xml = try machine.requireDomain(connection).xml(migratable: true)
                try memory.finish { try machine.snapshot(connection) }
                return (machine: machine, memory: memory, xml: xml)
            }
        }
        async let recorded: [Void] = mapConcurrently(saved) { [name] machine, memory, xml in
            try await machine.host.perform { connection in
                try memory.synchronize()
                try machine.record(name, xml: xml, connection)
            }
        }
        try await resume(lastRunning)
        _ = try await recorded
    }
}
