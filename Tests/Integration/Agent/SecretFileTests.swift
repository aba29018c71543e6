import FoundationEssentials
import SwarmModel
import TestRequirements
import Testing

@testable import DockerAPI
@testable import SwarmAgent
@testable import SwarmAgentTests

@Suite("Secrets and configs of tasks", .needsRoot, .timeLimit(.minutes(5)))
struct SecretFileTests {
    private static let secret = TaskData(
        .secret, id: String(repeating: "1", count: 25), now: Timestamp(nanoseconds: 0), name: "password", labels: [:],
        data: Data("hunter2".utf8).base64EncodedString())
    private static let config = TaskData(
        .config, id: String(repeating: "2", count: 25), now: Timestamp(nanoseconds: 0), name: "site", labels: [:],
        data: Data(#"{{.Task.Slot}} {{secret "password"}} {{env "MODE"}} {{.Node.Hostname}}"#.utf8).base64EncodedString(),
        templating: LogDriver(name: "golang"))

    private static func task(_ id: Character = "a") -> TaskRecord {
        .sample(id) {
            $0.environment = ["MODE=fast"]
            $0.secrets = [
                SecretReference(
                    file: FileTarget(name: "password", uid: "0", gid: "0", mode: 0o400), secretID: secret.id,
                    secretName: "password")
            ]
            $0.configs = [
                ConfigReference(
                    file: FileTarget(name: "/etc/site.conf", uid: "0", gid: "0"), configID: config.id, configName: "site")
            ]
        }
    }

    @Test func `owners count from the root of an engine that remaps users`() throws {
        let (files, task) = (TaskFiles(path: "/dev/shm/swarmd-\(UUID())"), Self.task())
        defer { try? FileManager.default.removeItem(atPath: files.path) }
        let node = NodeFacts(id: "n", hostname: "host-1", architecture: "x86_64", system: "linux")
        let root = ContainerRoot(engineFolder: "/var/lib/docker/165536.231072")
        let file = try #require(try files.write([Self.secret, Self.config], for: task, on: node, root: root).first?.source)
        let attributes = try FileManager.default.attributesOfItem(atPath: file)
        let keys: [FileAttributeKey] = [.ownerAccountID, .groupOwnerAccountID]
        #expect(keys.map { "\(attributes[$0] ?? "")" } == ["165536", "231072"])
        #expect(ContainerRoot(engineFolder: "/srv/docker") == ContainerRoot())
    }

    @Test
    func
        `secrets are files in memory that disappear with the task`()
        async throws
    {
        try await WorkerFixture.with { fixture in
            let task = Self.task()
            await fixture.assign(task, data: [Self.secret, Self.config], complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            let found = await fixture.engine.container(of: task.id)
            let container = try #require(found)
            let listed = container.configuration["HostConfig"]?.object?["Mounts"]?.array ?? []
            let mounts = listed.compactMap(\.object)
            #expect(mounts.map { $0["Target"]?.string } == ["/run/secrets/password", "/etc/site.conf"])
            #expect(mounts.allSatisfy { $0["ReadOnly"] == .bool(true) && $0["Type"] == .string("bind") })
            let paths = mounts.compactMap { $0["Source"]?.string }
            let contents = try paths.map { String(decoding: try Data(contentsOf: URL(filePath: $0)), as: UTF8.self) }
            #expect(contents == ["hunter2", "1 hunter2 fast host-1"])
            let modes = try paths.map { try FileManager.default.attributesOfItem(atPath: $0)[.posixPermissions] as? Int }
            #expect(modes == [0o400, 0o444])
            #expect(paths.allSatisfy { FileStatus.isInMemory($0) })
            let saved = try Data(contentsOf: URL(filePath: fixture.folder + "/state/" + task.id))
            #expect(!String(decoding: saved, as: UTF8.self).contains(Self.secret.data))
            await fixture.assign(task.with(desired: .shutdown))
            _ = try await fixture.wait(for: task.id, .shutdown)
            _ = try await fixture.wait("the files to go") { paths.contains { FileStatus.exists($0) } ? nil : true }
        }
    }

    @Test
    func `after a restart a task waits for its secrets`() async throws {
        try await WorkerFixture.with { fixture in
            let task = Self.task()
            await fixture.engine.set(registry: [], pullTime: .milliseconds(100))
            await fixture.assign(task, data: [Self.secret, Self.config])
            await fixture.stop()
            fixture.start()
            try await Task.sleep(for: .milliseconds(300))
            #expect(await fixture.engine.count("create") == 0)
            await fixture.assign(task, data: [Self.secret, Self.config], complete: true)
            _ = try await fixture.wait(for: task.id, .running)
        }
    }

    @Test
    func `a task with an unknown secret is rejected`() async throws {
        try await WorkerFixture.with { fixture in
            let task = Self.task()
            await fixture.assign(task, data: [Self.config], complete: true)
            let ended = try await fixture.wait(for: task.id, .rejected)
            #expect(ended.error == "secret password is not available on this node")
        }
    }
    private static func hosts(_ fixture: WorkerFixture, _ task: TaskRecord) async throws -> String? {
        await fixture.assign(task, complete: true)
        _ = try await fixture.wait(for: task.id, .running)
        let mounts = await fixture.engine.container(of: task.id)?.configuration["HostConfig"]?.object?["Mounts"]?.array ?? []
        let file = mounts.compactMap(\.object).first { $0["Target"] == .string("/etc/hosts") }?["Source"]?.string
        return try file.map { String(decoding: try Data(contentsOf: URL(filePath: $0)), as: UTF8.self) }
    }

    @Test
    func `a task with published ports has one address under its own name`() async throws {
        try await WorkerFixture.with { fixture in
            func task(_ id: Character, in networks: [String], _ change: (inout ContainerSpec) -> Void = { _ in }) -> TaskRecord {
                var task = TaskRecord.sample(id, change)
                task.spec.networks = networks.map { NetworkAttachmentConfig(target: $0) }
                task.networks = (["mesh"] + networks).enumerated().map {
                    .init(networkID: $1, addresses: ["10.0.\($0).7/24"])
                }
                return task
            }
            let plain = try #require(try await Self.hosts(fixture, task("a", in: ["front", "back"])))
            let id = await fixture.engine.container(of: String(repeating: "a", count: 25))?.id ?? ""
            #expect(
                plain.hasPrefix("127.0.0.1\tlocalhost\n") && plain.hasSuffix("\n10.0.1.7\t\(id)\n10.0.2.7\t\(id)\n"), "\(plain)")
            let named = try await Self.hosts(
                fixture,
                task("b", in: ["front"]) {
                    $0.hostname = "db.example"
                    $0.hosts = ["192.0.2.1 a b", "2001:db8::1 c"]
                })
            #expect(
                named?.hasSuffix("\n192.0.2.1\ta\n192.0.2.1\tb\n2001:db8::1\tc\n10.0.1.7\tdb.example db\n") == true,
                "\(named ?? "")")
            // The engine's own file is right, or it knows more.
            #expect(try await Self.hosts(fixture, task("c", in: [])) == nil)
            #expect(try await Self.hosts(fixture, task("d", in: ["front"]) { $0.hosts = ["host-gateway h"] }) == nil)
            let mount = Mount(kind: "bind", source: "/etc/hosts", target: "/etc/hosts")
            #expect(
                try await Self.hosts(fixture, task("e", in: ["front"]) { $0.mounts = [mount] })?.contains("10.0.1.7") == false)
        }
    }
}
