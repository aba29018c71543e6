import Foundation
import Libvirt
import MachineHost
import MachineModel
import Migration

/// Copies the memory and the devices of a running machine to a file, without the pages that its template has. All calls block.
///
/// QEMU sends all pages, then again and again those that have changed. When the machine pauses, it sends the rest, and waits until the
/// disks have their new layers.
struct MemoryCopy: Sendable {
    enum Phase {
        case firstRound, furtherRounds
        /// QEMU has paused the machine by itself. Versions 7 and 10 do so after the first round, whatever their settings.
        case paused
    }

    private let stream: MigrationStream
    private let file: FileHandle
    private let pump: Pump

    /// Keeps the disks usable at the end of the copy.
    private static let capability = "pause-before-switchover"
    /// Bytes per second.
    private static let (fullSpeed, lowSpeed) = (1 << 40, 1 << 20)

    /// Starts the copy.
    ///
    /// - Parameter base: the memory with which QEMU starts for the domain's definition.
    init(of domain: Domain, base: PageDigests, memoryBytes: Int, to url: URL) throws {
        try MachineStore.makeFolder(url.deletingLastPathComponent())
        try Data().writePrivately(to: url)
        file = try FileHandle(forWritingTo: url)
        stream = MigrationStream(domain: domain, leavesOutSharedMemory: false)
        try stream.set(Self.capability, to: true)
        // Otherwise QEMU pauses the machine as soon as it expects to send the rest within 300 ms.
        try stream.command("migrate-set-parameters", ["downtime-limit": 0, "max-bandwidth": Self.fullSpeed])
        pump = try stream.begin { [file] pipe in
            var filter = MigrationFilter(StreamCopy(from: pipe, to: file.fileDescriptor), base: base, memoryBytes: memoryBytes)
            do { try filter.run() } catch { throw MachineError.failed("cannot write \(url.path): \(error)") }
        }
    }

    /// Returns the present phase. Further rounds are slow: they would take the processors from the other machines.
    func phase() throws -> Phase {
        let progress = try stream.command("query-migrate")
        if progress["status"] as? String == "failed" { try pump.wait() }
        guard ["setup", "active"].contains(progress["status"] as? String) else { return .paused }
        guard (progress["ram"] as? [String: Any])?["dirty-sync-count"] as? Int ?? 0 >= 2 else { return .firstRound }
        try stream.command("migrate-set-parameters", ["max-bandwidth": Self.lowSpeed])
        return .furtherRounds
    }

    /// Sends the rest of a paused machine.
    ///
    /// - Parameter freezeDisks: called when the machine's last writes are on its disks.
    func finish(freezeDisks: () throws -> Void) throws {
        do {
            try stream.command("migrate-set-parameters", ["max-bandwidth": Self.fullSpeed])
            try stream.wait(until: "pre-switchover")
            try freezeDisks()
            try stream.command("migrate-continue", ["state": "pre-switchover"])
            try stream.wait(until: "completed")
        } catch {
            // A full disk is the better explanation.
            try? Self.end(in: stream.domain)
            try pump.wait()
            throw error
        }
        try Self.end(in: stream.domain)
    }

    /// Waits until the file is on the disk.
    func synchronize() throws {
        try pump.wait()
        try file.synchronize()
    }

    /// Cancels a copy that still runs, perhaps of a process that was killed, and gives QEMU its usual settings back.
    static func end(in domain: Domain) throws {
        let stream = MigrationStream(domain: domain, leavesOutSharedMemory: false)
        try stream.command("migrate_cancel")
        for _ in 0..<3000 {
            guard try stream.command("query-migrate")["status"] as? String == "cancelling" else { break }
            usleep(10_000)
        }
        try stream.set(capability, to: false)
        try stream.command("migrate-set-parameters", ["downtime-limit": 300, "max-bandwidth": fullSpeed])
    }
}
