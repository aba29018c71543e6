import Foundation
import Libvirt
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineModel

/// Machines with swarmd, as real VMs in the test environment (scripts/environments/testbed).
@Suite(.needsLibvirt, .serialized)
struct SwarmdTests {
    let store: StoreFixture
    private static let swarmd = URL(filePath: ProcessInfo.processInfo.environment["SWARMLAB_SWARMD"] ?? "bin/swarmd")
        .resolvingSymlinksInPath()

    init() throws { store = try StoreFixture() }

    @Test(.timeLimit(.minutes(15)))
    func `swarmd runs in front of the engine and can be replaced`() async throws {
        let log = try await store.create("--orchestrator", "swarmd", "--engine-label", "role=test", "a", "b")
        #expect(log.components(separatedBy: "Building the template").count == 2, "\(log)")
        #expect(log.components(separatedBy: "Forking template").count == 3, "\(log)")
        let first = try digest(of: Self.swarmd)
        #expect(
            try await store.machine("inspect", "-f", "{{.Driver.Orchestrator}} {{.Driver.SwarmdDigest}}", "a").text
                == "swarmd \(first)\n")
        for name in ["a", "b"] { try await expectSwarmdInFront(of: name, program: Self.swarmd) }
        try await expectOwnCertificates("a", "b")

        let other = try changed("other")
        try await expectRewindRestoresSwarmd("b", with: other)
        // If the new program does not start, the machine keeps the old one.
        let broken = try await provision("b", with: URL(filePath: "/bin/false"))
        #expect(broken.status == 1)
        #expect(broken.errorText.contains("starting the new swarmd in \"b\""), "\(broken.errorText)")
        try await expectSwarmdInFront(of: "b", program: other)
        let used = try await store.machine("image", "rm", "swarmd-\(try digest(of: Self.swarmd))")
        #expect(used.errorText.contains("is in use: a, b~before"), "\(used.text)\(used.errorText)")
        #expect(try await store.machine("rm", "-y", "a", "b").succeeded)
        let unused = try await store.machine("image", "rm", "swarmd-\(try digest(of: other))")
        #expect(unused.succeeded, "\(unused.errorText)")
        let kept = try await store.machine("image", "ls")
        #expect(kept.text.contains(try digest(of: Self.swarmd)), "\(kept.text)")
        #expect(!kept.text.contains(try digest(of: other)), "\(kept.text)")
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(10)))
    func `a booted machine runs swarmd from its first boot`() async throws {
        let log = try await store.create("--cold", "--orchestrator", "swarmd", "--engine-opt", "max-concurrent-downloads=2", "n1")
        #expect(log.contains("Starting the VM..."), "\(log)")
        try await expectSwarmdInFront(of: "n1", program: Self.swarmd)
        #expect(try await store.machine("rm", "-y", "n1").succeeded)
        try await store.expectNothingLeft()
    }

    @Test(.timeLimit(.minutes(10)))
    func `light machines share the memory of swarmd until it is replaced`() async throws {
        let light = try StoreFixture(isLight: true)
        try await light.create("--orchestrator", "swarmd", "a", "b")
        let digest = try digest(of: Self.swarmd)
        let memory = #"sudo sh -c 'grep -E "^(Shared|Private)_Clean" /proc/$(pidof swarmd)/smaps_rollup' | awk '{ print $2 }'"#
        let clean = try await light.ssh("a", memory).split(separator: "\n").compactMap { Int($0) }
        #expect(clean.count == 2 && clean[0] > clean[1], "\(clean)")
        let used = try await light.machine("image", "rm", "swarmd-\(digest)")
        #expect(used.errorText.contains("is in use: a, b"), "\(used.text)\(used.errorText)")

        let other = try changed("other")
        let replaced = try await light.machine("provision", "a", environment: ["SWARMLAB_SWARMD": other.path])
        #expect(replaced.succeeded, "\(replaced.text)\(replaced.errorText)")
        #expect(try await light.machine("restart", "a").succeeded)
        let sums = try await light.inShell("tail -c 99 \(other.path) | sha256sum; tail -c 99 \(Self.swarmd.path) | sha256sum")
            .text
        let running = "sudo sh -c 'tail -c 99 /proc/$(pidof swarmd)/exe' | sha256sum"
        #expect(try await "\(light.ssh("a", running))\n\(light.ssh("b", running))\n" == sums)

        #expect(try await light.machine("rm", "-y", "a", "b").succeeded)
        let unused = try await light.machine("image", "rm", "swarmd-\(digest)")
        #expect(unused.succeeded, "\(unused.errorText)")
        try await light.expectNothingLeft()
    }

    /// As release 03b500b created it.
    @Test(.timeLimit(.minutes(10)))
    func `a light machine with a swarmd of its own keeps it`() async throws {
        let light = try StoreFixture(isLight: true)
        try await light.create("--orchestrator", "swarmd", "old")
        let kind = "findmnt -n -o FSTYPE /usr/lib/swarmd || echo none"
        #expect(try await light.ssh("old", kind) == "overlay")
        #expect(try await light.machine("stop", "old").succeeded)
        let aged = try await light.inShell(
            """
            set -e
            sed -i 's/,"SharedSwarmd":"[0-9a-f]*"//' "$MACHINE_STORAGE_PATH/machines/old/config.json"
            ! grep SharedSwarmd "$MACHINE_STORAGE_PATH/machines/old/config.json"
            cd \(StoreFixture.pool)/*.container
            rmdir swarmd shared
            rm -r swarmd.work
            cp ../base-swarmd-\(digest(of: Self.swarmd)).shared/swarmd .
            """)
        try #require(aged.succeeded, "\(aged.text)\(aged.errorText)")

        // The new size makes `machine` write the container's configuration again.
        for words in [["set", "--memory", "600", "old"], ["start", "old"]] {
            let result = try await light.machine(words)
            #expect(result.succeeded, "\(result.text)\(result.errorText)")
        }
        _ = try await light.ssh("old", "docker swarm init")
        #expect(try await light.ssh("old", kind) != "overlay")
        #expect(try await light.machine("rm", "-y", "old").succeeded)
        try await light.expectNothingLeft()
    }

    @Test func `without a swarmd program nothing is created`() async throws {
        for words in [["create", "--orchestrator", "swarmd", "n1"], ["image", "template", "--orchestrator", "swarmd"]] {
            let result = try await store.machine(words, environment: ["SWARMLAB_SWARMD": "/nonexistent/swarmd"])
            #expect(result.status == (words[0] == "create" ? 3 : 1))
            #expect(result.errorText.contains("SWARMLAB_SWARMD is /nonexistent/swarmd"), "\(result.errorText)")
            #expect(!result.text.contains("Creating the disk") && !result.text.contains("Building"), "\(result.text)")
        }
        try await store.expectNothingLeft()
    }

    // MARK: - Parts

    /// The same program with an additional byte at its end, which changes only its digest.
    private func changed(_ name: String) throws -> URL {
        let copy = store.folder.url.appending(path: name)
        try FileManager.default.copyItem(at: Self.swarmd, to: copy)
        let handle = try FileHandle(forWritingTo: copy)
        try handle.seekToEnd()
        try handle.write(contentsOf: Data([0]))
        try handle.close()
        return copy
    }

    private func digest(of program: URL) throws -> String {
        try SwarmdDisk.find(environment: ["SWARMLAB_SWARMD": program.path], started: nil).digest
    }

    private func provision(_ name: String, with program: URL) async throws -> CommandResult {
        try await store.machine("provision", name, environment: ["SWARMLAB_SWARMD": program.path])
    }

    /// Checks that clients inside and outside the machine can reach the engine only through this swarmd.
    private func expectSwarmdInFront(
        of name: String, program: URL, sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        let outside = try await store.inShell("eval $(docker-machine env --shell bash \(name)) && docker info -f '{{.Name}}'")
        #expect(outside.text == "\(name)\n", "\(outside.errorText)", sourceLocation: sourceLocation)
        let inside = try await store.ssh(
            name,
            """
            docker info -f '{{.Name}}'
            sudo ss -lntxpH | awk '/:2376 |docker.sock |engine.sock / { split($NF, a, "\\""); print $5, a[2] }' | sort
            sudo test /usr/lib/swarmd/swarmd -ef /proc/$(pidof swarmd)/exe && tail -c 99 /usr/lib/swarmd/swarmd | sha256sum
            pidof stunnel || echo no stunnel
            cat /sys/block/vd*/serial
            """)
        let sum = try await store.inShell("tail -c 99 \(program.path) | sha256sum").text
        let expected = """
            \(name)
            /run/docker.sock swarmd
            /run/swarmd/engine.sock dockerd
            0.0.0.0:2376 swarmd
            \(sum)no stunnel
            \(SwarmdDisk.serial(try digest(of: program)))
            """
        #expect(inside == expected, sourceLocation: sourceLocation)
    }

    /// Checks that each machine presents the certificate that was issued for it.
    private func expectOwnCertificates(_ names: String...) async throws {
        for name in names {
            let address = try store.machines.machine(name).configuration.driver.ipAddress
            let shown = try await store.inShell(
                """
                f=$MACHINE_STORAGE_PATH/machines/\(name)
                openssl s_client -connect \(address):2376 -CAfile $f/ca.pem -cert $f/cert.pem -key $f/key.pem -verify_return_error \
                    < /dev/null 2> /dev/null | openssl x509 -noout -fingerprint -sha256 && openssl x509 -noout -fingerprint \
                    -sha256 -in $f/server.pem
                """)
            let prints = shown.text.split(separator: "\n").map(String.init)
            #expect(prints.count == 2 && Set(prints).count == 1, "\(name): \(shown.text)\(shown.errorText)")
        }
    }

    /// Checks that a checkpoint restores the swarmd of its time, and that it can then be replaced again.
    private func expectRewindRestoresSwarmd(_ name: String, with other: URL) async throws {
        try await store.machines.checkpoint("before", of: [name]) { _ in }
        let replaced = try await provision(name, with: other)
        #expect(replaced.succeeded, "\(replaced.text)\(replaced.errorText)")
        try await expectSwarmdInFront(of: name, program: other)
        try await store.machines.rewind(to: "before", of: [name]) { _ in }
        try await expectSwarmdInFront(of: name, program: Self.swarmd)
        let again = try await provision(name, with: other)
        #expect(again.succeeded && again.text.contains("Replacing swarmd..."), "\(again.text)\(again.errorText)")
        try await expectSwarmdInFront(of: name, program: other)
    }
}
