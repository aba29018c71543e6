import Foundation
import MachineCore
import MachineHost
import Testing

@testable import MachineCommands

/// Runs whole commands with the driver `none`, which needs no libvirt.
@Suite struct CreateCommandTests {
    private let root = FileManager.default.temporaryDirectory.appending(path: "machine-tests-\(UUID().uuidString)")

    private func machine(_ line: String) async -> Int32 {
        let words = ["docker-machine", "-s", root.path] + line.split(separator: " ").map(String.init)
        return await MachineProgram.run(words, environment: ["HOME": "/nonexistent"])
    }

    @Test func `nothing is created if one of the names is taken`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        #expect(await machine("create -d none --url url1 a") == 0)
        #expect(await machine("create -d none --url url1 extra a") == 1)
        #expect(MachineStore(root: root).names() == ["a"])
    }

    @Test func `a machine of a former docker-machine can be listed and removed`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        let folder = root.appending(path: "machines/do1")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try Data(
            #"""
            {"ConfigVersion":3,"Name":"do1","DriverName":"digitalocean","HostOptions":{"EngineOptions":{"Labels":null}},
            "Driver":{"IPAddress":"127.0.0.1","MachineName":"do1","SSHPort":1,"EnginePort":1,"Region":"nyc3"}}
            """#.utf8
        ).write(to: folder.appending(path: "config.json"))
        for command in ["ls", "inspect do1", "ip do1", "status do1", "url do1", "rm -y do1"] {
            #expect(await machine(command) == 0, "\(command)")
        }
        #expect(MachineStore(root: root).names() == [])
    }

    @Test func `mount escapes what FUSE splits`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        #expect(await machine("create -d none --url url1 a") == 0)
        var client = try Machines(store: MachineStore(root: root)).machine("a").ssh
        client.keyPath = #"/a, b\c/id"#
        #expect(MountCommand.options(client).contains(#"IdentityFile="/a\, b\\\\c/id""#))
    }

    @Test func `scp accepts any path on this computer`() throws {
        let session = Session(try command("-s \(root.path) scp a b"), environment: home, words: [])
        for (text, path) in [
            ("-x", "./-x"), ("localhost:10:30.log", "./10:30.log"), ("localhost:/a:b", "/a:b"), ("./a:b", "./a:b"),
        ] { #expect(try CopyCommand.Endpoint(text, session).word == path) }
        #expect(CopyCommand.remoteShell(["-i", "/it's here"]) == "'ssh' '-i' '/it''s here'")
    }

    @Test func `scp uses the machine's port`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        #expect(await machine("create -d none --url url1 a") == 0)
        let store = MachineStore(root: root)
        var configuration = try store.load("a")
        configuration.driver.sshPort = 2299
        try store.save(configuration)
        #expect(CopyCommand.options([try Machines(store: store).machine("a").ssh]).contains("Port=2299"))
    }

    @Test func `an interruption is no failure of the machines`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        #expect(await machine("create -d none --url url1 a") == 0)
        let session = Session(try command("-s \(root.path) restart a"), environment: home, words: [])
        let (beginnings, began) = AsyncStream<Void>.makeStream()
        let restart = Task {
            try await session.forEachMachine { _ in
                began.yield()
                try await Task.sleep(for: .seconds(3600))
            }
        }
        for await _ in beginnings.prefix(1) {}
        restart.cancel()
        await #expect(throws: CancellationError.self) { try await restart.value }
    }

    @Test func `a machine of the driver none can only be removed`() async throws {
        defer { try? FileManager.default.removeItem(at: root) }
        #expect(await machine("create -d none --url url1 a") == 0)
        #expect(await machine("url a") == 0)
        for command in ["stop", "kill", "restart", "provision", "regenerate-certs -f"] {
            #expect(await machine("\(command) a") == 1, "\(command)")
        }
        #expect(await machine("rm -y a") == 0)
        #expect(MachineStore(root: root).names() == [])
    }
}
