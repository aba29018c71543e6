import DockerAPI
import Logging
import SwarmModel
import SwarmRPC
import Testing

@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmStore

/// The leader's loop on an in-memory store.
@Suite struct OrchestrationLoopTests {
    private static let time = Timestamp(nanoseconds: 1_795_252_502_000_000_000)

    /// A leader with two nodes and an optional service.
    private struct Leader {
        let objects = ClusterStore(InMemoryStore())
        let view: ClusterView
        let loop: OrchestrationLoop
        let work: Task<Void, any Error>

        init(_ service: Service?, tasks: [TaskRecord] = [], damaged: [String] = []) async throws {
            var transaction = Transaction()
            for key in damaged { transaction.put(key, .init()) }
            transaction.put("leader", .init())
            for id in ["n1", "n2"] { try transaction.put(OrchestrationLoopTests.node(id)) }
            if let service { try transaction.put(service) }
            for task in tasks { try transaction.put(task) }
            let fence = Fence(modRevision: try await objects.commit(transaction))
            let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            let view = ClusterView(objects.store, logger: logger)
            let loop = OrchestrationLoop(
                fence: fence, store: objects.store, view: view, now: { OrchestrationLoopTests.time }, logger: logger)
            self.view = view
            self.loop = loop
            work = Task {
                try await withThrowingTaskGroup(of: Void.self) { group in
                    group.addTask { try await view.run() }
                    group.addTask { try await loop.run() }
                    defer { group.cancelAll() }
                    try await group.next()
                }
            }
        }

        func onlyTask() async throws -> TaskRecord { try await tasks { $0.count == 1 }[0] }

        /// Waits up to ten seconds for the expected tasks.
        @discardableResult
        func tasks(until isRight: ([TaskRecord]) -> Bool) async throws -> [TaskRecord] {
            for _ in 0..<1000 {
                let tasks = try await objects.tasks().map(\.value)
                if isRight(tasks) { return tasks }
                try await Task.sleep(for: .milliseconds(10))
            }
            throw NeverCame(tasks: try await objects.tasks().map { "\($0.value.name) \($0.value.status.state)" })
        }
    }

    private struct NeverCame: Error { var tasks: [String] }

    private static func node(_ id: String) -> Node {
        var node = Node(
            id: id, now: time, role: .worker, availability: .active, address: "10.0.0.1", certificateExpiry: time)
        node.state = .ready
        node.description = SwarmNode.Description(
            hostname: id, platform: SwarmNode.Platform(architecture: "x86_64", os: "linux"),
            resources: SwarmNode.Resources(nanoCPUs: 4_000_000_000, memoryBytes: 8 << 30))
        return node
    }

    private static func service(replicas: UInt64) -> Service {
        Service(
            id: "web", now: time,
            spec: ServiceSpec(
                name: "web", taskTemplate: TaskSpec(container: ContainerSpec(image: "busybox")),
                mode: ServiceMode(replicated: ServiceMode.Replicated(replicas: replicas))))
    }

    private static func status(_ state: TaskState) -> TaskRecord.Status {
        TaskRecord.Status(state: state, timestamp: time, message: state.rawValue)
    }

    @Test func `a service's tasks are spread over the nodes`() async throws {
        let leader = try await Leader(Self.service(replicas: 4))
        defer { leader.work.cancel() }
        let tasks = try await leader.tasks { $0.count == 4 }
        #expect(tasks.allSatisfy { $0.status.state == .assigned })
        #expect(Dictionary(grouping: tasks, by: { $0.nodeID ?? "" }).mapValues(\.count) == ["n1": 2, "n2": 2])
        #expect(leader.loop.assignments.tasks(of: "n1")?.count == 2)
    }

    @Test func `reported task statuses are stored`() async throws {
        let leader = try await Leader(Self.service(replicas: 1))
        defer { leader.work.cancel() }
        let task = try await leader.onlyTask()
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.running))], from: task.nodeID ?? "")
        let running = try await leader.tasks { $0.first?.status.state == .running }
        #expect(running.first?.startedAt == Self.time)
        // Reports of other nodes and earlier states are ignored.
        let other = task.nodeID == "n1" ? "n2" : "n1"
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.failed))], from: other)
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.ready))], from: task.nodeID ?? "")
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.failed))], from: task.nodeID ?? "")
        let ended = try await leader.tasks { $0.contains { $0.status.state == .failed } }
        #expect(ended.count == 2, "a failed task is replaced")
    }

    @Test func `a removed service is deleted with its last task`() async throws {
        let leader = try await Leader(Self.service(replicas: 1))
        defer { leader.work.cancel() }
        let task = try await leader.onlyTask()
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.running))], from: task.nodeID ?? "")
        try await leader.tasks { $0.first?.status.state == .running }
        let present = try #require(try await leader.objects.service("web"))
        var removed = present.value
        removed.isRemoved = true
        var transaction = Transaction()
        try transaction.put(removed)
        try await leader.objects.commit(transaction)
        try await leader.tasks { $0.first?.desiredState == .remove }
        #expect(try await leader.objects.service("web") != nil)
        leader.loop.receive([TaskReport(taskID: task.id, status: Self.status(.shutdown))], from: task.nodeID ?? "")
        try await leader.tasks(until: \.isEmpty)
        #expect(try await leader.objects.service("web") == nil)
        #expect(leader.loop.assignments.tasks(of: task.nodeID ?? "") == [])
    }

    /// A user scales a service up while the leader writes its progress.
    @Test func `users and the leader do not undo each other's changes`() async throws {
        let leader = try await Leader(Self.service(replicas: 1))
        defer { leader.work.cancel() }
        try await leader.tasks { $0.count == 1 }
        for replicas in 2...10 {
            // Like the CLI, retry if the leader was faster.
            while true {
                let present = try #require(try await leader.objects.service("web"))
                var service = present.value
                service.previousSpec = service.spec
                service.spec.mode?.replicated?.replicas = UInt64(replicas)
                service.spec.taskTemplate.forceUpdate = UInt64(replicas)
                service.specVersion += 1
                service.updateStatus = nil
                var transaction = Transaction()
                transaction.require(StoreKey.service("web"), modRevision: present.version)
                try transaction.put(service)
                do {
                    try await leader.objects.commit(transaction)
                    break
                } catch is APIError {
                    continue
                }
            }
        }
        // The update replaces one of the tasks meanwhile.
        try await leader.tasks { tasks in Set(tasks.filter { $0.desiredState != .shutdown }.compactMap(\.slot)).count == 10 }
        #expect(try await leader.objects.service("web")?.value.specVersion == 10)
    }

    /// The tasks of a service with much data exceed what the store takes at once.
    @Test func `large services are written in parts`() async throws {
        var service = Self.service(replicas: 20)
        service.spec.taskTemplate.container?.environment = ["DATA=" + String(repeating: "x", count: 300_000)]
        let leader = try await Leader(service)
        defer { leader.work.cancel() }
        try await leader.tasks { $0.count == 20 }
    }

    /// A node reports more than the store accepts.
    @Test func `a task that the store refuses is rejected`() async throws {
        let leader = try await Leader(Self.service(replicas: 2))
        defer { leader.work.cancel() }
        let tasks = try await leader.tasks { $0.count == 2 }
        var status = Self.status(.running)
        status.message = String(repeating: "x", count: 5_000_000)
        leader.loop.receive([TaskReport(taskID: tasks[0].id, status: status)], from: tasks[0].nodeID ?? "")
        leader.loop.receive([TaskReport(taskID: tasks[1].id, status: Self.status(.running))], from: tasks[1].nodeID ?? "")
        let all = try await leader.tasks { all in
            all.contains { $0.id == tasks[1].id && $0.status.state == .running } && all.count == 3
        }
        let rejected = try #require(all.first { $0.id == tasks[0].id })
        #expect(rejected.status.state == .rejected && rejected.status.error.contains("maximum"))
    }

    @Test func `an attachment that the store refuses fails`() async throws {
        let leader = try await Leader(nil)
        defer { leader.work.cancel() }
        var transaction = Transaction()
        try transaction.put(Self.front)
        var request = Self.request("t1", revision: try await leader.objects.commit(transaction))
        request.task.containerName = String(repeating: "x", count: 5_000_000)
        let refused = await refusal { _ = try await leader.loop.attach(request) }
        #expect(refused?.status == 400)
        try await leader.tasks(until: \.isEmpty)
        let next = try await leader.loop.attach(Self.request("t2"))
        #expect(next.networks.first?.addresses.isEmpty == false)
    }

    @Test func `a task that cannot be read harms no others`() async throws {
        let leader = try await Leader(Self.service(replicas: 2), damaged: [StoreKey.task("t0")])
        defer { leader.work.cancel() }
        try await leader.tasks { $0.count == 2 }
    }

    @Test func `a service that was unreadable for a while keeps its tasks`() {
        let service = Self.service(replicas: 1)
        var state = ClusterState()
        state.nodes["n1"] = Versioned(Self.node("n1"), version: 1)
        state.services[service.id] = Versioned(service, version: 1)
        var count = 0
        var leader = LeaderState(state, tasks: [], now: Self.time) {
            count += 1
            return "t\(count)"
        }
        _ = leader.changes(now: Self.time)
        state.apply(.put(StoreEntry(key: StoreKey.service(service.id), value: .init(), createRevision: 1, modRevision: 2)))
        leader.apply(state)
        state.services[service.id] = Versioned(service, version: 3)
        leader.apply(state)
        _ = leader.changes(now: Self.time)
        #expect(leader.tasks.count == 1)
    }

    @Test func `a deposed leader cannot write`() async throws {
        let leader = try await Leader(nil)
        var transaction = Transaction()
        transaction.put("leader", .init([1]))
        try transaction.put(Self.service(replicas: 3))
        try await leader.objects.commit(transaction)
        await #expect(throws: StoreConflict.self) { try await leader.work.value }
        #expect(try await leader.objects.tasks().isEmpty)
    }

    @Test func `a new leader continues with the existing tasks`() async throws {
        let service = Self.service(replicas: 2)
        let known = (1...2).map { slot in
            var task = TaskRecord(
                id: "t\(slot)", now: Self.time, service: service, slot: slot, nodeID: "n\(slot)", desiredState: .running)
            task.status = Self.status(.running)
            return task
        }
        let leader = try await Leader(service, tasks: known)
        defer { leader.work.cancel() }
        for await _ in leader.loop.assignments.changes(of: "n1") where leader.loop.assignments.tasks(of: "n1") != nil { break }
        #expect(leader.loop.assignments.tasks(of: "n1")?.map(\.id) == ["t1"])
        #expect(try await leader.objects.tasks().map(\.value.id) == ["t1", "t2"])
    }

    // MARK: Plain containers in networks

    private static let front = Network(
        id: "front", now: time, spec: NetworkSpec(name: "front", isAttachable: true), vni: 4097,
        subnets: [.init(block: "10.0.1.0/24", gateway: "10.0.1.1")])

    private static func request(_ id: String, revision: UInt64 = 1) -> AttachmentRequest {
        AttachmentRequest(
            task: TaskRecord(
                id: id, now: time, container: "box", nodeID: "n1", network: "front", aliases: [], nameservers: []),
            address: nil, revision: revision)
    }

    @Test func `attaching returns once the attachment is stored`() async throws {
        let leader = try await Leader(nil)
        defer { leader.work.cancel() }
        // The leader sees the network slightly later than the client.
        var transaction = Transaction()
        try transaction.put(Self.front)
        let revision = try await leader.objects.commit(transaction)
        let task = try await leader.loop.attach(Self.request("t1", revision: revision))
        #expect(task.networks.first?.addresses == ["10.0.1.2/24"])
        #expect(try await leader.objects.task("t1")?.value == task)
        #expect(leader.loop.assignments.tasks(of: "n1")?.map(\.id) == ["t1"])
        #expect(try await leader.objects.entry(StoreKey.networkReferences) != nil)
        // A repeated request, as after a lost response.
        #expect(try await leader.loop.attach(Self.request("t1", revision: revision)).networks == task.networks)
        // The network is in use until the container has stopped.
        let control = ControlFixture.control(leader.objects, at: Self.time)
        let inUse = await refusal { try await control.removeNetwork("front") }
        #expect(inUse == .remote(.failedPrecondition, "network front is in use by task t1"))
        let shown = try await control.task("t1")
        #expect(shown.spec.runtime == "attachment" && shown.serviceID == nil && shown.spec.attachment != nil)
        #expect(try await control.tasks(Filters()).isEmpty, "task lists omit attachments")
        leader.loop.receive([TaskReport(taskID: "t1", status: Self.status(.shutdown))], from: "n1")
        try await leader.tasks(until: \.isEmpty)
        try await control.removeNetwork("front")
    }

    @Test func `attaching to a removed network fails at once`() async throws {
        let leader = try await Leader(nil)
        defer { leader.work.cancel() }
        let error = await refusal { _ = try await leader.loop.attach(Self.request("t1")) }
        #expect(error == .remote(.notFound, "network front not found"))
        #expect(try await leader.objects.tasks().isEmpty)
    }

    @Test func `a deposed leader refuses pending requests`() async throws {
        let leader = try await Leader(nil)
        let waiting = Task { try await leader.loop.attach(Self.request("t1", revision: .max)) }
        try await Task.sleep(for: .milliseconds(50))
        leader.work.cancel()
        await #expect(throws: NotLeader.self) { try await waiting.value }
        _ = await leader.work.result
        await #expect(throws: NotLeader.self) { try await leader.loop.detach(nil, from: "n1") }
    }
}
