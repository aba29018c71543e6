import Foundation
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineModel

/// The `machine` program with real VMs, in the test environment (scripts/environments/testbed): its output, and what remains afterwards.
@Suite(.needsLibvirt, .serialized)
struct MachineTests {
    let store: StoreFixture

    init() throws { store = try StoreFixture() }

    /// Creates `n1` for the duration of the body, and checks that removing it leaves nothing behind.
    private func withMachine(_ body: () async throws -> Void) async throws {
        _ = try await store.ensureTemplate()
        try await store.create("n1")
        try await body()
        #expect(try await store.machine("rm", "-y", "n1").text.hasSuffix("Successfully removed n1\n"))
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(8))) func `docker-machine's flags create a machine`() async throws {
        let create = try await store.machine("create", "-d", "virtualbox", "--virtualbox-memory", "512", "n1")
        try #require(create.succeeded, "\(create.text)\(create.errorText)")
        #expect(create.text.hasSuffix("run: docker-machine env n1\n"))
        #expect(try await store.machine("ip", "n1").text == "192.168.99.100\n")
        #expect(try await store.machine("status", "n1").text == "Running\n")
        #expect(try await store.machine("rm", "-y", "n1").succeeded)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(8))) func `a machine survives the loss of its domain and network`() async throws {
        try await withMachine {
            _ = try await store.ssh("n1", "touch file; sync")
            #expect(try await store.machine("stop", "n1").succeeded)
            _ = try await store.inShell("virsh net-destroy swarmlab && virsh net-undefine swarmlab && virsh undefine n1")
            let status = try await store.machine("status", "n1")
            #expect(status.status == 1)
            #expect(status.errorText.contains("docker-machine start n1"))
            let start = try await store.machine("start", "n1")
            #expect(start.succeeded, "\(start.errorText)")
            #expect(try await store.machine("ip", "n1").text == "192.168.99.100\n")
            #expect(try await store.ssh("n1", "ls; docker info -f '{{.Name}}'") == "file\nn1")
        }
    }

    @Test(.timeLimit(.minutes(6)), arguments: [SIGINT, SIGTERM])
    func `an interrupted create leaves nothing behind`(_ signal: Int32) async throws {
        _ = try await store.ensureTemplate()
        let status = try await store.createAndSignal(signal)
        #expect(status == 130)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(6))) func `the next command cleans up after a killed create`() async throws {
        _ = try await store.ensureTemplate()
        let status = try await store.createAndSignal(SIGKILL)
        #expect(status == 137)
        #expect(try await store.inShell("virsh list --name --all").text.contains("n1"))
        let list = try await store.machine("ls", "-q")
        #expect(list.succeeded && list.text.isEmpty)
        #expect(list.errorText == "Removing the remains of an interrupted create of \"n1\"...\n")
        try await store.expectNothingLeft()
    }

    @Test func `a full disk is detected before anything is created`() async throws {
        let folder = StoreFixture.pool
        _ = try await store.inShell(
            "virsh pool-destroy swarmlab; mkdir -p \(folder) && mount -t tmpfs -o size=64m tmpfs \(folder)")
        let create = try await store.machine("create", "n1")
        #expect(create.status == 1)
        #expect(create.errorText.contains("no space for disks: \(folder) has"))
        try await store.expectNothingLeft()
        _ = try await store.inShell("virsh pool-destroy swarmlab; umount \(folder)")
    }

    @Test func `an unrelated domain with the same name is not touched`() async throws {
        let xml = "<domain type='qemu'><name>n1</name><memory>1024</memory><os><type>hvm</type></os></domain>"
        let defined = try await store.inShell(
            "printf %s \(ShellWord.quote(xml)) > $MACHINE_STORAGE_PATH/n1.xml && virsh define $MACHINE_STORAGE_PATH/n1.xml")
        try #require(defined.succeeded, "\(defined.errorText)")
        let create = try await store.machine("create", "n1")
        #expect(create.status == 3)
        #expect(create.errorText.hasPrefix("Error with pre-create check: \"libvirt already has a domain \\\"n1\\\""))
        #expect(try await store.inShell("virsh undefine n1").succeeded)
        try await store.expectNothingLeft()
    }

    @Test func `without libvirt the error suggests a remedy`() async throws {
        let create = try await store.machine("--libvirt-uri", "qemu+unix:///system?socket=/nonexistent", "create", "n1")
        #expect(create.status == 3)
        #expect(create.errorText.contains("cannot connect to libvirt at qemu+unix:///system?socket=/nonexistent"))
        #expect(create.errorText.contains("systemctl start libvirtd"))
        try await store.expectNothingLeft()
    }

    @Test func `without an image the error explains how to build one`() async throws {
        let create = try await store.machine(
            "create", "n1", environment: ["MACHINE_CACHE_PATH": "\(store.folder.url.path)/empty"])
        #expect(create.status == 3)
        #expect(create.errorText.contains("docker-machine image build"))
        try await store.expectNothingLeft()
    }
}
