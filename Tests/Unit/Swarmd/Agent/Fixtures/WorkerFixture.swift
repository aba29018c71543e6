import DockerAPI
import FoundationEssentials
import Logging
import NIOPosix
import SwarmModel
import SwarmRPC
import Synchronization

@testable import SwarmAgent

/// A worker with a fake engine, in a temporary folder.
final class WorkerFixture: Sendable {
    static let node = String(repeating: "n", count: 25)
    let folder: String
    let engine: FakeEngine
    private let networks: any DataPlane
    private let current = Mutex<(worker: Worker, task: Task<Void, Never>)?>(nil)
    private let clock = Mutex(Int64(1_800_000_000_000_000_000))

    private let engineVersion: String?

    init(networks: any DataPlane = NoDataPlane(), engineVersion: String? = nil) throws {
        self.engineVersion = engineVersion
        self.networks = networks
        folder = "/tmp/swarm-agent-\(UInt32.random(in: 0...UInt32.max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        engine = FakeEngine(path: folder + "/engine.sock")
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// Runs `body` with a running engine and worker.
    static func with(
        networks: any DataPlane = NoDataPlane(), engineVersion: String? = nil, _ body: (WorkerFixture) async throws -> Void
    ) async throws {
        let fixture = try WorkerFixture(networks: networks, engineVersion: engineVersion)
        try await fixture.engine.start()
        fixture.start()
        do {
            try await body(fixture)
        } catch {
            await fixture.stop()
            await fixture.engine.stop()
            throw error
        }
        await fixture.stop()
        await fixture.engine.stop()
    }

    var worker: Worker { current.withLock { $0! }.worker }

    /// Starts a new worker, as after a restart of swarmd.
    func start() {
        var configuration = Worker.Configuration(
            nodeID: Self.node, engineSocket: folder + "/engine.sock", stateDirectory: folder + "/state",
            runDirectory: "/dev/shm/" + folder.split(separator: "/").last!)
        configuration.retryDelay = .milliseconds(20)
        let worker = Worker(
            configuration, networks: networks, group: .singletonMultiThreadedEventLoopGroup,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            now: { [weak self] in self?.now() ?? Timestamp(nanoseconds: 0) }
        ) { [engineVersion] in
            SwarmNode.Description(
                hostname: "host-1", platform: SwarmNode.Platform(architecture: "x86_64", os: "linux"),
                engine: engineVersion.map { SwarmNode.Engine(version: $0) })
        }
        let task = Task { await worker.run() }
        current.withLock { $0 = (worker, task) }
    }

    /// Stops the worker. The engine and its containers keep running.
    func stop() async {
        guard let (_, task) = current.withLock({ $0 }) else { return }
        task.cancel()
        await task.value
    }

    private func now() -> Timestamp {
        clock.withLock {
            $0 += 1_000_000
            return Timestamp(nanoseconds: $0)
        }
    }

    func assign(_ tasks: TaskRecord..., data: [TaskData] = [], complete: Bool = false) async {
        var assignments = Assignments(isComplete: complete)
        assignments.tasks = tasks
        assignments.data = data
        await worker.apply(assignments)
    }

    func remove(_ ids: String...) async {
        var assignments = Assignments(isComplete: false)
        assignments.removedTasks = ids
        await worker.apply(assignments)
    }

    func status(of id: String) async -> TaskRecord.Status? { await worker.entries[id]?.task.status }

    /// Waits until a task has reached a state.
    func wait(for id: String, _ state: TaskState) async throws -> TaskRecord.Status {
        do {
            return try await wait("\(id) to be \(state)") {
                let status = await self.status(of: id)
                return status?.state == state ? status : nil
            }
        } catch let error as Unmet {
            let container = await engine.container(of: id)?.state ?? "missing"
            throw Unmet(
                description: "\(error): its container is \(container), and its status \(String(describing: await status(of: id)))"
            )
        }
    }

    func wait<Value>(_ what: String, for condition: () async -> Value?) async throws -> Value {
        try await Self.wait(what, for: condition)
    }

    @discardableResult
    static func wait<Value>(_ what: String, for condition: () async -> Value?) async throws -> Value {
        // Attempts instead of a deadline, because tests that compute may take all threads for a minute.
        for _ in 0..<12_000 {
            if let value = await condition() { return value }
            try await Task.sleep(for: .milliseconds(5))
        }
        throw Unmet(description: "waited in vain for \(what)")
    }

    struct Unmet: Error, CustomStringConvertible { var description: String }
}

extension TaskRecord {
    /// Returns a task as the scheduler assigns it.
    static func sample(
        _ id: Character = "a", image: String = "busybox", desired: TaskState = .running,
        _ change: (inout ContainerSpec) -> Void = { _ in }
    ) -> TaskRecord {
        var container = ContainerSpec(image: image)
        change(&container)
        let service = Service(
            id: String(repeating: "s", count: 25), now: Timestamp(nanoseconds: 0),
            spec: ServiceSpec(name: "web", labels: ["tier": "front"], taskTemplate: TaskSpec(container: container)))
        var task = TaskRecord(
            id: String(repeating: id, count: 25), now: Timestamp(nanoseconds: 0), service: service, slot: 1,
            nodeID: WorkerFixture.node,
            desiredState: desired)
        task.status = Status(
            state: .assigned, timestamp: Timestamp(nanoseconds: 0), message: "scheduler assigned task to node")
        return task
    }

    func with(desired: TaskState) -> TaskRecord {
        var task = self
        task.desiredState = desired
        return task
    }
}
