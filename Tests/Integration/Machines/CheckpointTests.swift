import Foundation
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineModel

/// Checkpoints of real VMs, in the test environment (scripts/environments/testbed).
@Suite(.needsLibvirt, .serialized)
struct CheckpointTests {
    let store: StoreFixture

    init() throws { store = try StoreFixture() }

    @Test(.timeLimit(.minutes(15)))
    func `a fork returns to its checkpoints`() async throws {
        let template = try await store.ensureTemplate()
        #expect(try await store.create("k1").contains("Forking template \(template.digest)"))
        try await expectRewindRestoresFilesAndMemory()
        #expect(try await store.machine("rm", "-y", "k1").succeeded)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(15)))
    func `a machine can be rewound from any state`() async throws {
        _ = try await store.ensureTemplate()
        try await store.create("k1")
        try await expectRewindRestoresFilesAndMemory()
        try await expectInvalidRequestsChangeNothing()
        try await expectFullDiskLosesNothing()
        try await expectRewindFromAnyState()
        try await expectRewoundDiskSurvivesReboot()
        try await expectRemovalDeletesUnusedLayers()
        #expect(try await store.machine("rm", "-y", "k1").succeeded)
        try await store.expectNothingLeft()
    }

    // MARK: - Parts

    private func expectRewindRestoresFilesAndMemory() async throws {
        // Nothing is flushed, so the checkpoint has to include the guest's page cache.
        _ = try await store.ssh("k1", "touch one; mkdir /dev/shm/one")
        try await checkpoint("first")
        _ = try await store.ssh("k1", "touch two; mkdir /dev/shm/two")
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
        try await checkpoint("second")
        _ = try await store.ssh("k1", "rm one; touch three")
        try await rewind("first")
        #expect(try await files() == ["/dev/shm/one", "one"])
        _ = try await store.ssh("k1", "touch four")
        try await rewind("second")
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
        try await rewind("first")
        #expect(try await files() == ["/dev/shm/one", "one"])
        // On a busy host, the question itself takes seconds.
        let asked = Date().timeIntervalSince1970
        let clock = try #require(Double(try await store.ssh("k1", "date +%s.%N")))
        #expect(clock > asked - 4 && clock < Date().timeIntervalSince1970 + 4, "the clock shows \(clock)")
        // The program that set it was waiting in the checkpoint, and has ended.
        #expect(try await store.ssh("k1", "find /run/swarmlab/refresh 2>/dev/null; pgrep perl; :") == "")
        // File system and engine are intact.
        let engine = try await store.ssh("k1", "docker volume create kept")
        #expect(engine == "kept")
        let errors = try await store.ssh("k1", "sudo dmesg | grep -iE 'ext4.*error|i/o error|hung task'; :")
        #expect(errors == "")
    }

    private func expectFullDiskLosesNothing() async throws {
        let folder = store.machines.store.folder(of: "k1").appending(path: "checkpoints").path
        let sizes = try await store.inShell("du -m \(folder)/first.memory | cut -f1").text
        #expect(Int(sizes.dropLast()).map { $0 < 150 } == true, "the checkpoint has more than the changes: \(sizes) MB")
        #expect(try await store.inShell("mount -t tmpfs -o size=1m full \(folder)").succeeded)
        let error = await #expect(throws: MachineError.self) { try await checkpoint("third") }
        #expect(try await store.inShell("ls \(folder); umount \(folder)").text == "")
        #expect(error?.description.contains("No space left on device") == true, "\(String(describing: error))")
        #expect(try await files() == ["/dev/shm/one", "one"])
    }

    private func expectInvalidRequestsChangeNothing() async throws {
        let uptime = try await uptime()
        let volumes = try await store.volumes()
        for refused in ["unknown", "../first", "first~1"] {
            let error = await #expect(throws: MachineError.self) {
                try await store.machines.rewind(to: refused, of: ["k1"]) { _ in }
            }
            #expect("\(try #require(error))" == "\"k1\" has no checkpoint \"\(refused)\"")
        }
        for refused in ["first", "", "../x", "12"] {
            await #expect(throws: MachineError.self) { try await store.machines.checkpoint(refused, of: ["k1"]) { _ in } }
        }
        // A machine that the user has paused stays paused.
        _ = try await store.inShell("virsh suspend k1")
        await #expect(throws: MachineError.self) { try await checkpoint("third") }
        await #expect(throws: MachineError.self) { try await store.machines.suspend(["k1"]) { _ in } }
        #expect(try await store.machine("status", "k1").text == "Paused\n")
        _ = try await store.inShell("virsh resume k1")
        try await store.machines.removeCheckpoint("unknown", of: ["k1"]) { _ in }
        #expect(try await store.volumes() == volumes)
        #expect(try await self.uptime() >= uptime)
    }

    private func expectRewindFromAnyState() async throws {
        _ = try await store.ssh("k1", "touch five; sync")
        #expect(try await store.machine("stop", "k1").succeeded)
        try await checkpoint("off")
        #expect(try await store.machine("start", "k1").succeeded)
        _ = try await store.ssh("k1", "touch later; sync")
        try await rewind("off")
        #expect(try await store.machine("status", "k1").text == "Stopped\n")
        #expect(try await store.machine("start", "k1").succeeded)
        #expect(try await files() == ["five", "one"])
        try await store.machines.removeCheckpoint("off", of: ["k1"]) { _ in }
        try await rewind("first")
        #expect(try await files() == ["/dev/shm/one", "one"])

        _ = try await store.ssh("k1", "touch six; sync")
        try await store.machines.suspend(["k1"]) { _ in }
        await #expect(throws: MachineError.self) { try await checkpoint("third") }
        try await rewind("first")
        #expect(try await files() == ["/dev/shm/one", "one"])

        _ = try await store.ssh("k1", "touch seven; sync")
        #expect(try await store.machine("kill", "k1").succeeded)
        try await rewind("second")
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
        #expect(try await store.machine("status", "k1").text == "Running\n")
    }

    private func expectRewoundDiskSurvivesReboot() async throws {
        _ = try await store.ssh("k1", "touch eight")
        #expect(try await store.machine("stop", "k1").succeeded)
        let start = try await store.machine("start", "k1")
        #expect(start.succeeded, "\(start.text)\(start.errorText)")
        #expect(try await files() == ["eight", "one", "two"])
        // The checkpoint has not changed.
        try await rewind("second")
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
    }

    private func expectRemovalDeletesUnusedLayers() async throws {
        // A local constant, so that a failure prints the volumes.
        let kept = try await store.volumes().filter { $0.hasSuffix(".domain") }
        #expect(kept == ["k1~first.domain", "k1~second.domain"])
        try await store.machines.removeCheckpoint("first", of: ["k1"]) { _ in }
        #expect(try await store.volumes().filter { $0.hasSuffix(".domain") } == ["k1~second.domain"])
        try await rewind("second")
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
        try await store.machines.removeCheckpoint("second", of: ["k1"]) { _ in }
        let chain = try await store.inShell(
            """
            disk=$(virsh domblklist k1 | awk '$1 == "vda" { print $2 }')
            qemu-img info -U --backing-chain --output json "$disk" | grep -o '"filename": "[^"]*"' | sed 's/.*\\///; s/"//' | sort -u
            """)
        let layers = Set(chain.text.split(separator: "\n").map(String.init).filter { $0.hasPrefix("k1") })
        #expect(layers.count >= 2)
        #expect(try await store.volumes().filter { !$0.hasSuffix(".console") } == layers)
        #expect(try await files() == ["/dev/shm/one", "/dev/shm/two", "one", "two"])
    }

    private func checkpoint(_ name: String) async throws { try await store.machines.checkpoint(name, of: ["k1"]) { _ in } }

    private func rewind(_ name: String) async throws { try await store.machines.rewind(to: name, of: ["k1"]) { _ in } }

    private func files() async throws -> [String] {
        try await store.ssh("k1", "ls -d * /dev/shm/* 2>/dev/null; :").split(whereSeparator: \.isWhitespace).map(String.init)
            .sorted()
    }

    private func uptime() async throws -> Double {
        try #require(Double(try await store.ssh("k1", "cut -d' ' -f1 /proc/uptime")))
    }
}
