import DockerAPI
import SwarmAgent
import SwarmModel
import SwarmSupport

/// Time limits of `docker swarm join`. After a timeout, the attempt continues in the background until the node leaves.
struct JoinLimits: Sendable {
    /// The time for which refused connections are repeated.
    var refusal: Duration = .seconds(10)
    /// The time for a manager to admit the node, as in Swarm mode.
    var admission: Duration = .seconds(20)
    /// The additional time for an admitted node to become ready. On a busy host, a new manager needs more than a few seconds.
    var completion: Duration = .seconds(120)
}

/// An attempt to join a swarm, which may take longer than the request that began it.
@NodeActor
final class JoinAttempt {
    /// The last reason why no manager admitted the node.
    private(set) var lastError = ""
    /// Set once a manager has issued the node's certificate.
    private(set) var record: NodeRecord?
    private var task: Task<Void, any Error>?
    private let plan: JoinPlan
    private let limits: JoinLimits
    private let client: ManagerClient
    private let engine: EngineMonitor
    private let environment: NodeEnvironment

    /// - Parameter client: has to use `record` once that is set.
    init(_ plan: JoinPlan, limits: JoinLimits, client: ManagerClient, engine: EngineMonitor, in environment: NodeEnvironment) {
        self.plan = plan
        self.limits = limits
        self.client = client
        self.engine = engine
        self.environment = environment
    }

    /// Starts the attempt, and waits for it for as long as a request may take. It goes on after that.
    ///
    /// - Parameters:
    ///   - activate: receives the saved record, and the started manager if the node has joined as one.
    ///   - onFailure: called if the attempt fails or is cancelled, also after this call has returned.
    func run(
        activate: @escaping @NodeActor (NodeRecord, ManagerRuntime?) async throws -> Void,
        onFailure: @escaping @NodeActor () -> Void
    ) async throws {
        let task = Task(executorPreference: Task.executor) {
            do {
                try await self.join(activate: activate)
            } catch {
                await onFailure()
                throw error
            }
        }
        self.task = task
        try await wait(for: task)
    }

    func cancel() { task?.cancel() }

    func waitUntilEnded() async { _ = await task?.result }

    /// - Throws: the attempt's error, or Docker's timeout.
    private func wait(for task: Task<Void, any Error>) async throws {
        // A task group would wait for the attempt, too, as nothing but its end ends a wait for its value.
        let (ends, end) = AsyncStream<Result<Void, any Error>>.makeStream()
        Task { end.yield(await task.result) }
        let timer = Task {
            try await Task.sleep(for: limits.admission)
            if record != nil { try await Task.sleep(for: limits.completion) }
            end.finish()
        }
        defer { timer.cancel() }
        for await result in ends { return try result.get() }
        throw APIError(
            503,
            "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. "
                + "Use the \"docker info\" command to see the current swarm status of your node.")
    }

    private func join(activate: @NodeActor (NodeRecord, ManagerRuntime?) async throws -> Void) async throws {
        // The engine is slow to answer, so it is asked while managers are.
        let description = Task { await engine.newDescription() }
        var record = try await Admission(plan, limits: limits, in: environment) { self.lastError = $0 }.request()
        try environment.files.credentialFolder.save(record.credentials)
        self.record = record

        var runtime: ManagerRuntime?
        if record.role == .manager {
            let joined = try await joinStore(as: record)
            record.membership.hasStore = true
            record.unlockKey = joined.unlockKey
            runtime = joined.runtime
        }
        do {
            try environment.files.save(record.membership)
        } catch {
            await runtime?.stop()
            throw error
        }
        _ = await description.value
        try await activate(record, runtime)
    }

    private func joinStore(as record: NodeRecord) async throws -> ManagerRuntime.Joined {
        do {
            return try await ManagerRuntime.join(record, through: client, in: environment)
        } catch {
            // The swarm would keep a node without a name.
            try? await Agent(client.host, worker: nil, group: environment.group, logger: environment.logger).leave()
            throw error
        }
    }
}
