import DockerAPIClient
import IPAddresses
import SwarmModel
import SwarmRPC
import Testing

@testable import DockerAPI
@testable import SwarmAgent

@Suite("A worker and its engine", .timeLimit(.minutes(5)))
struct WorkerTests {
    @Test
    func `a stopped task keeps its container until it is removed`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            let running = try await fixture.wait(for: task.id, .running)
            #expect(running.message == "started")
            #expect(running.container?.pid == 4711)
            #expect(running.container?.id == (await fixture.engine.container(of: task.id))?.id)
            await fixture.assign(task.with(desired: .shutdown))
            let stopped = try await fixture.wait(for: task.id, .shutdown)
            #expect(stopped.message == "shutdown")
            #expect(stopped.container?.exitCode == 143)
            #expect(await fixture.engine.container(of: task.id)?.state == "exited")
            await fixture.remove(task.id)
            _ = try await fixture.wait("the container to go") { await fixture.engine.container(of: task.id) == nil ? true : nil }
            _ = try await fixture.wait("the task to be forgotten") { await fixture.status(of: task.id) == nil ? true : nil }
            #expect(await fixture.engine.count("start") == 1)
        }
    }

    @Test func `the grace period is rounded down`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample { $0.stopGracePeriod = 500_000_000 }
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.assign(task.with(desired: .shutdown))
            _ = try await fixture.wait(for: task.id, .shutdown)
            #expect(await fixture.engine.container(of: task.id)?.stopTimeout == "0")
        }
    }

    @Test
    func `starting a task needs one call for each step`() async throws {
        try await WorkerFixture.with { fixture in
            // The worker lists the containers when it subscribes to the engine's events, and then inspects those of its tasks.
            try await WorkerFixture.wait("the subscription") { await fixture.engine.count("list") > 0 ? true : nil }
            await fixture.assign(.sample(), complete: true)
            _ = try await fixture.wait(for: TaskRecord.sample().id, .running)
            for call in ["pull", "create", "start", "inspect"] { #expect(await fixture.engine.count(call) == 1, "\(call)") }
        }
    }

    @Test
    func `a task is prepared before it has to run`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample(desired: .ready)
            await fixture.assign(task, complete: true)
            let ready = try await fixture.wait(for: task.id, .ready)
            #expect(ready.message == "prepared")
            try await Task.sleep(for: .milliseconds(50))
            #expect(await fixture.engine.count("start") == 0)
            await fixture.assign(task.with(desired: .running))
            _ = try await fixture.wait(for: task.id, .running)
        }
    }

    @Test(arguments: [(0, ""), (3, "task: non-zero exit (3)")])
    func `the exit code decides between complete and failed`(code: Int, error: String) async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(exit: code, of: "busybox:latest")
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            let status = try await fixture.wait(for: task.id, code == 0 ? .complete : .failed)
            #expect(status.message == (code == 0 ? "finished" : "started"))
            #expect(status.error == error)
            #expect(status.container?.exitCode == code)
            // Retries are up to the managers.
            try await Task.sleep(for: .milliseconds(100))
            #expect(await fixture.engine.count("start") == 1)
        }
    }

    @Test
    func `a missing image rejects the task after one pull`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample(image: "nothere")
            await fixture.assign(task, complete: true)
            let status = try await fixture.wait(for: task.id, .rejected)
            #expect(status.error == "No such image: nothere:latest")
            #expect(status.message == "preparing")
            try await Task.sleep(for: .milliseconds(100))
            #expect(await fixture.engine.count("pull") == 1)
        }
    }

    /// Docker Engine before version 25 refuses several networks at once.
    @Test
    func `an old engine connects a container to its networks one after another`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.fail("create", .refuse(400, "Container cannot be connected to network endpoints: n2, n1"))
            let client = EngineClient(socket: fixture.engine.path, group: .singletonMultiThreadedEventLoopGroup)
            var configuration = ContainerConfiguration(image: "busybox", labels: [:])
            configuration.attachNetworks(
                of: .sample(),
                endpoints: ["n2", "n1", "n3"].enumerated().map { number, network in
                    ContainerEndpoint(
                        networkID: network, network: network, address: IPv4Address("10.0.\(number).3"),
                        resolver: nil)
                })
            let id = try await client.create(configuration, name: "web")
            let created = await fixture.engine.containers[id]?.configuration["NetworkingConfig"]?.object?["EndpointsConfig"]
            #expect(created?.object?.keys.sorted() == ["n2"])
            #expect(await fixture.engine.connections == ["n1", "n3"])
        }
    }

    /// Plugins that the engine manages are missing from its `/info`.
    @Test
    func `the engine describes its plugins and generic resources`() async throws {
        try await WorkerFixture.with { fixture in
            try await fixture.engine.describe(
                "info",
                as: """
                    {"Name": "host-1", "Architecture": "x86_64", "OSType": "linux", "NCPU": 2, "MemTotal": 1024, "ServerVersion": "26.1.5",
                     "Labels": ["disk=ssd"], "Plugins": {"Volume": ["local"], "Network": ["bridge"], "Authorization": null, "Log": ["local"]},
                     "GenericResources": [{"DiscreteResourceSpec": {"Kind": "ssd", "Value": 2}},
                                          {"NamedResourceSpec": {"Kind": "gpu", "Value": "uuid-1"}}]}
                    """)
            let description = EngineDescription(socket: fixture.engine.path, group: .singletonMultiThreadedEventLoopGroup)
            func plugins(_ found: SwarmNode.Description) -> [String] {
                (found.engine?.plugins ?? []).map { "\($0.kind ?? "") \($0.name ?? "")" }
            }
            let own = ["Log local", "Network bridge", "Network overlay", "Volume local"]
            // An engine without managed plugins may refuse to list them.
            #expect(plugins(try await description.read()) == own)
            try await fixture.engine.describe(
                "plugins",
                as: """
                    [{"Name": "loki:latest", "Enabled": true, "Config": {"Interface": {"Types": ["docker.logdriver/1.0"]}}},
                     {"Name": "sshfs:1", "Enabled": true, "Config": {"Interface": {"Types": ["docker.volumedriver/1.0", "other.x/1"]}}},
                     {"Name": "off:latest", "Enabled": false, "Config": {"Interface": {"Types": ["docker.volumedriver/1.0"]}}}]
                    """)
            let found = try await description.read()
            #expect(plugins(found) == ["Log local", "Log loki:latest"] + own.dropFirst() + ["Volume sshfs:1"])
            #expect(found.engine?.labels == ["disk": "ssd"] && found.resources?.nanoCPUs == 2_000_000_000)
            #expect(
                found.resources?.generic == [
                    GenericResource(discrete: .init(kind: "ssd", value: 2)),
                    GenericResource(named: .init(kind: "gpu", value: "uuid-1")),
                ])
        }
    }
}
