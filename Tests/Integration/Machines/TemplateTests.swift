import Foundation
import Libvirt
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineHost
@testable import MachineModel

/// Templates that are interrupted, damaged or built twice, in the test environment (scripts/environments/testbed).
@Suite(.needsLibvirt, .serialized)
struct TemplateTests {
    let store: StoreFixture

    init() throws { store = try StoreFixture() }

    @Test(.timeLimit(.minutes(12)))
    func `an interrupted build is repeated, exactly once`() async throws {
        let existing = try await store.ensureTemplate()
        // Other memory settings lead to another template.
        let size = 448
        let copied = ["SWARMLAB_TEMPLATE_MEMORY": "copied"]
        let status = try await store.signalling(
            SIGKILL, once: "virsh list --name | grep -q ^swarmlab-template-", "create", "--memory", "\(size)", "n1",
            environment: copied)
        #expect(status == 137)
        #expect(try await store.inShell("virsh list --name").text.contains("swarmlab-template-"))
        #expect(try await store.machines.templates().filter { $0.memoryMiB == size }.isEmpty)

        async let one = store.machine("create", "--memory", "\(size)", "n1", environment: copied)
        async let two = store.machine("create", "--memory", "\(size)", "n2", environment: copied)
        let results = try await [one, two]
        for result in results { #expect(result.succeeded, "\(result.text)\(result.errorText)") }
        let builds = results.filter { $0.text.contains("Building the template for machines of \(size) MB") }
        #expect(builds.count == 1, "\(results.map(\.text))")
        #expect(results.allSatisfy { $0.text.contains("Forking template") })
        #expect(try await !store.inShell("virsh list --all --name").text.contains("swarmlab-template-"))
        let built = try #require(try await store.machines.templates().first { $0.memoryMiB == size })
        #expect(built.digest != existing.digest)
        #expect(built.users == ["n1", "n2"])

        #expect(!built.sharesMemory)
        #expect(try !files(of: built).contains { $0.hasSuffix(".ram") })
        for name in ["n1", "n2"] {
            #expect(try await store.inShell("docker $(docker-machine config \(name)) info -f '{{.Name}}'").text == name + "\n")
            let memory = try await store.memory(of: name, mapping: "")
            #expect(memory.shared < 100 << 10, "\(name) shares \(memory.shared) KiB")
            #expect(memory.resident > 150 << 10)
        }

        // In use.
        let refused = try await store.machine("image", "rm", built.digest)
        #expect(refused.status != 0)
        #expect(
            refused.errorText.contains("template \(built.digest) is in use by n1, n2"), "\(refused.errorText)")
        await #expect(throws: MachineError.self) { try await store.machines.removeTemplate(built.digest) { _ in } }
        #expect(try await store.machines.templates().contains { $0.digest == built.digest })
        // Not in use any more.
        #expect(try await store.machine("rm", "-y", "n1", "n2").succeeded)
        let removed = try await store.machine("image", "rm", built.digest)
        #expect(removed.succeeded, "\(removed.errorText)")
        #expect(try files(of: built) == [])
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(8)))
    func `a modified template is rebuilt`() async throws {
        let template = try await store.ensureTemplate()
        let kinds = try files(of: template).map { URL(filePath: $0).pathExtension }
        #expect(kinds.sorted() == ["json", "pages", "qcow2", "ram", "state"])
        // Each kind of damage is detected, and then undone.
        let harms = [
            "printf x | dd of=$t.ram bs=1 seek=1000 conv=notrunc", "printf x | dd of=$t.qcow2 bs=1 seek=70000 conv=notrunc",
            "truncate -s -100 $t.state", "truncate -s 20 $t.json", "rm $t.json", "rm $t.state", "rm $t.ram", "rm $t.qcow2",
        ]
        let folder = store.folder.url.path
        for harm in harms {
            let file = try #require(["ram", "qcow2", "state", "json"].first { harm.contains("$t.\($0)") })
            let base = "\(StoreFixture.pool)/template-\(template.digest)"
            let harmed = try await store.inShell(
                "t=\(base); cp -a --sparse=always $t.\(file) \(folder)/kept && \(harm)")
            try #require(harmed.succeeded, "\(harmed.errorText)")
            let left = try await store.machines.templates().map(\.digest)
            #expect(!left.contains(template.digest), "taken for whole after \(harm)")
            _ = try await store.inShell("cp -a --sparse=always \(folder)/kept \(base).\(file)")
            let back = try await store.machines.templates().map(\.digest)
            #expect(back.contains(template.digest), "not taken for whole any more")
        }
        // The end of the state is missing, so the next machine is forked from a new template.
        let harmed = try await store.inShell("truncate -s -100 \(StoreFixture.pool)/template-\(template.digest).state")
        try #require(harmed.succeeded, "\(harmed.errorText)")
        let log = try await store.create("n1")
        #expect(log.contains("Building the template"))
        #expect(try await store.ssh("n1", "docker info -f '{{.Name}}'") == "n1")
        let rebuilt = try #require(try await store.machines.templates().first { $0.digest == template.digest })
        #expect(rebuilt.created > template.created)
        // Its engine has read the configuration in the template.
        let daemonFile = try await store.ssh("n1", "cat /etc/docker/daemon.json")
        #expect(rebuilt.daemonFile?.trimmingCharacters(in: .whitespacesAndNewlines) == daemonFile)
        let settings = try await store.ssh("n1", "docker info -f '{{.Labels}} {{.RegistryConfig.Mirrors}}'")
        #expect(settings.contains("provider=libvirt") && settings.contains("http://192.168.99.1:27315/"), "\(settings)")

        // A template in use cannot be rebuilt, because that would destroy the disks of its machines.
        let again = try await store.inShell(
            "t=\(StoreFixture.pool)/template-\(template.digest); cp -a $t.state \(folder)/kept && truncate -s -100 $t.state")
        try #require(again.succeeded)
        let refused = try await store.machine("create", "--memory", "\(StoreFixture.memoryMiB)", "n2")
        #expect(refused.status == 1)
        #expect(
            refused.errorText.contains("template \(template.digest)") && refused.errorText.contains("n1"), "\(refused.errorText)")
        #expect(refused.errorText.contains("--cold"), "\(refused.errorText)")
        #expect(try await store.volumes().filter { $0.hasPrefix("n2") }.isEmpty)
        _ = try await store.inShell("cp -a \(folder)/kept \(StoreFixture.pool)/template-\(template.digest).state")
        #expect(try await store.ssh("n1", "docker info -f '{{.Name}}'") == "n1")
        #expect(try await store.machine("rm", "-y", "n1").succeeded)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(10)))
    func `a machine boots if its template cannot be built`() async throws {
        async let destroyed = store.inShell(
            """
            for _ in $(seq 600); do
                template=$(virsh list --name | grep ^swarmlab-template-) && sleep 5 && exec virsh destroy $template
                sleep 0.2
            done
            """)
        let create = try await store.machine("create", "--memory", "416", "n1")
        #expect(try await destroyed.text.contains("destroyed"))
        #expect(create.succeeded, "\(create.errorText)")
        #expect(create.text.contains("Booting the machine, because its template cannot be built"), "\(create.text)")
        #expect(try await store.ssh("n1", "docker info -f '{{.Name}}'") == "n1")
        #expect(try await store.machine("rm", "-y", "n1").succeeded)
        try await store.expectNothingLeft()
        try await expectNoIncompleteTemplate()
    }

    /// The image's kernel finds no program to run.
    @Test(.timeLimit(.minutes(6)))
    func `a guest that does not boot times out with its console`() async throws {
        let digest = "00000000511e"
        let image = try ImageCache(store: store.machines.store).currentGuestImage()
        let cache = store.folder.url.appending(path: "cache")
        let made = try await store.inShell(
            """
            mkdir -p \(cache.path)/images && cp -r \(image.folder.path) \(cache.path)/images/node-\(digest) \
                && cd \(cache.path)/images/node-\(digest) && sed -i 's,quiet loglevel=4,rdinit=/none,' cmdline
            """)
        try #require(made.succeeded, "\(made.errorText)")
        let environment = ["MACHINE_CACHE_PATH": cache.path, "LIBVIRT_IMAGE": digest]
        let before = try await store.machines.templates().map(\.digest)
        for mode in [["--cold"], []] {
            let silent = try await store.machine(
                ["create"] + mode + ["--timeout", "12", "--memory", "400", "n1"], environment: environment)
            #expect(silent.status == 1)
            #expect(silent.errorText.contains("did not answer within 12 s"), "\(silent.errorText)")
            #expect(silent.errorText.contains("The end of its console:\n[ "), "\(silent.errorText)")
            try await store.expectNothingLeft()
        }
        #expect(try await store.machines.templates().map(\.digest) == before)
        try await expectNoIncompleteTemplate()
        #expect(try await store.machine(["image", "rm", digest], environment: environment).succeeded)
    }

    @Test(.timeLimit(.minutes(1)))
    func `removing an image removes its unused templates`() async throws {
        // A formally valid image that cannot boot.
        let folder = store.folder.url.appending(path: "cache/images/node-0123456789ab")
        let made = try await store.inShell(
            """
            mkdir -p \(folder.path) && cd \(folder.path) && qemu-img create -q -f qcow2 disk.qcow2 16M && echo x > vmlinuz \
                && echo x > initrd.img && echo x > cmdline
            """)
        try #require(made.succeeded, "\(made.errorText)")
        let image = try GuestImage(digest: "0123456789ab", folder: folder)
        let cache = ["MACHINE_CACHE_PATH": store.folder.url.appending(path: "cache").path]
        let host = store.machines.host
        let disk = try await host.perform { connection in
            let pool = try DiskPool.ensure(connection)
            let base = try pool.ensureBase(image) { _ in }
            let volumes = try pool.createTemplateVolumes("feedfeedfeed", base: base, memoryMiB: 64, owner: nil)
            return try pool.createDisk(machine: "n1", upon: volumes.disk)
        }
        let refused = try await store.machine("image", "rm", "0123456789ab", environment: cache)
        #expect(refused.status != 0)
        #expect(refused.errorText.contains("in use"), "\(refused.errorText)")
        #expect(FileManager.default.fileExists(atPath: disk))
        #expect(FileManager.default.fileExists(atPath: "\(StoreFixture.pool)/template-feedfeedfeed.qcow2"))
        try await host.perform { try DiskPool.find($0)?.removeDisk(of: "n1") }
        let removed = try await store.machine("image", "rm", "0123456789ab", environment: cache)
        #expect(removed.succeeded, "\(removed.errorText)")
        let left = try FileManager.default.contentsOfDirectory(atPath: StoreFixture.pool)
        #expect(!left.contains { $0.contains("feedfeedfeed") || $0.contains("0123456789ab") }, "\(left)")
    }

    @Test(.timeLimit(.minutes(8)))
    func `a full storage pool does no harm`() async throws {
        let template = try await store.ensureTemplate()
        try await withSmallPool(megabytes: 1300) {
            // The existing template is still valid. A larger one has no room for its memory.
            let large = try await store.machine("create", "--memory", "2048", "n1")
            #expect(large.status == 1)
            #expect(large.errorText.contains("no space for disks: \(StoreFixture.pool) has"), "\(large.errorText)")
            try await store.expectNothingLeft()
            try await expectNoIncompleteTemplate()

            let log = try await store.create("n1")
            #expect(log.contains("Forking template \(template.digest)") && !log.contains("Building"))
            _ = try await store.ssh("n1", "echo kept > kept")
            // Too little for the new layers of a checkpoint. CheckpointTests has memory that does not fit.
            let filler = "$(($(df -m --output=avail . | tail -n 1) - 128))M"
            #expect(try await store.inShell("cd \(StoreFixture.pool) && fallocate -l \(filler) base-filler").succeeded)
            let before = try await store.volumes()
            let error = await #expect(throws: MachineError.self) {
                try await store.machines.checkpoint("full", of: ["n1"]) { _ in }
            }
            #expect("\(try #require(error))".contains("no space for disks"))
            #expect(try await store.machine("status", "n1").text == "Running\n")
            #expect(try await store.ssh("n1", "cat kept && docker info -f '{{.Name}}'") == "kept\nn1")
            #expect(try await store.volumes() == before)

            let second = try await store.machine("create", "--memory", "\(StoreFixture.memoryMiB)", "n2")
            #expect(second.status == 1)
            #expect(second.errorText.contains("no space for disks"), "\(second.errorText)")
            #expect(try await store.volumes() == before)
            #expect(try await store.machine("rm", "-y", "n1").succeeded)
            try await store.expectNothingLeft()
        }
        #expect(try await store.machines.templates().contains { $0.digest == template.digest })
    }

    // MARK: - Parts

    private func files(of template: MachineTemplate) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: StoreFixture.pool).filter { $0.contains(template.digest) }
    }

    /// Checks that every template file belongs to a complete template, and that no template is running.
    private func expectNoIncompleteTemplate(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        #expect(
            try await !store.inShell("virsh list --all --name").text.contains("swarmlab-template-"),
            sourceLocation: sourceLocation)
        let whole = try await store.machines.templates().map(\.digest)
        let left = try FileManager.default.contentsOfDirectory(atPath: StoreFixture.pool).filter { file in
            file.contains("template-") && !whole.contains { file.contains($0) }
        }
        #expect(left == [], sourceLocation: sourceLocation)
    }

    /// Runs the body while the pool is on a file system with only this much free space.
    private func withSmallPool(megabytes: Int, _ body: () async throws -> Void) async throws {
        let made = try await store.inShell(
            """
            set -e
            pool=\(StoreFixture.pool)
            virsh -q pool-destroy swarmlab
            mkdir /run/small-pool
            mount -t tmpfs -o mode=711,size=$(($(du -sm $pool | cut -f1) + \(megabytes)))m tmpfs /run/small-pool
            cp -a --sparse=always $pool/. /run/small-pool
            mount --move /run/small-pool $pool
            rmdir /run/small-pool
            """)
        let undo = "virsh -q pool-destroy swarmlab; umount \(StoreFixture.pool); virsh -q pool-start swarmlab"
        guard made.succeeded else {
            _ = try await store.inShell("umount /run/small-pool; rmdir /run/small-pool")
            Issue.record("\(made.errorText)")
            return
        }
        do { try await body() } catch {
            _ = try await store.machine("rm", "-f", "-y", "n1")
            _ = try await store.inShell(undo)
            throw error
        }
        _ = try await store.inShell(undo)
    }
}
