import GRPCCore
import Logging
import NIOCore
import SwarmModel
import SwarmRPC
import SwarmSupport

/// Maintains the node's session with the leader: finds the leader, reports the node's state, and passes assignments to the
/// worker.
public struct Agent: Sendable {
    /// Timeouts and intervals of sessions.
    public struct Timing: Sendable {
        /// The interval between heartbeats.
        public var heartbeatInterval: Duration = .seconds(1)
        /// The heartbeat timeout for the leader.
        public var heartbeatTimeout = Timeouts.ofThisHost.session
        /// The silence after which the leader's tasks get no new connections, although the session may go on.
        public var suspicion = Timeouts.gossip
        /// The timeout for connecting.
        public var connectTimeout = Timeouts.ofThisHost.connection
        /// The time to collect task statuses before sending them together.
        public var statusDelay: Duration = .milliseconds(50)
        /// The delay between attempts, which doubles from the first to the longest.
        public var retryDelay: (first: Duration, longest: Duration) = (.milliseconds(100), .seconds(2))

        public init() {}
    }

    private let host: any AgentHost
    private let worker: Worker?
    private let timing: Timing
    private let group: any EventLoopGroup
    private let logger: Logger

    /// - Parameter worker: carries out assignments; nil for an agent that only notifies the leader.
    public init(
        _ host: any AgentHost, worker: Worker?, timing: Timing = Timing(),
        group: any EventLoopGroup, logger: Logger
    ) {
        self.host = host
        self.worker = worker
        self.timing = timing
        self.group = group
        self.logger = logger
    }

    /// The outcome of an attempt to hold a session.
    private enum Outcome {
        /// The session was established, and has ended.
        case ended
        /// The leader has stopped sending heartbeats.
        case silent
        /// Another manager is the leader; nil if there is none.
        case notLeader(String?)
        case unreachable(String)
        /// The leader does not support the node's version.
        case refused(String)
        /// The managers do not know the node.
        case removed(isOnRecord: Bool)
    }

    /// Holds sessions until cancelled, or until the node is removed from the swarm.
    public func run() async throws {
        var delay = timing.retryDelay.first
        var hint: String?
        var untried: [String] = []
        while !Task.isCancelled {
            if untried.isEmpty { untried = await host.managers().shuffled() }
            guard let address = hint ?? untried.popLast() else {
                try await Task.sleep(for: delay)
                continue
            }
            let wasHint = hint != nil
            hint = nil
            switch await session(with: address) {
            case .ended:
                delay = timing.retryDelay.first
                await host.sessionChanged(error: "the session with manager \(address) has ended")
                // Usually the same manager is still the leader, or is restarting.
                try await Task.sleep(for: .milliseconds(50))
            case .silent:
                delay = timing.retryDelay.first
                await host.leaderFellSilent(at: address)
                await host.sessionChanged(error: "the session with manager \(address) has ended")
                // A machine without power refuses nothing. Until that connection has timed out, the next leader counts this node as down.
                untried = [address] + (await host.managers().filter { $0 != address }.shuffled())
            case .notLeader(let leader?) where !wasHint && leader != address:
                hint = leader
            case .notLeader:
                try await Task.sleep(for: jittered(delay))
                delay = min(delay * 2, .milliseconds(500))
            case .unreachable(let reason):
                await host.sessionChanged(error: reason)
                logger.debug("no session", metadata: ["manager": "\(address)", "reason": "\(reason)"])
                guard untried.isEmpty, !wasHint else { continue }
                try await Task.sleep(for: jittered(delay))
                delay = min(delay * 2, timing.retryDelay.longest)
            case .refused(let reason):
                await host.sessionChanged(error: reason)
                await host.refused(reason)
                try await Task.sleep(for: jittered(timing.retryDelay.longest))
            case .removed(let isOnRecord):
                await host.removed()
                // Without a record, the managers may have lost these tasks with an old backup, and nothing replaces them.
                if isOnRecord { await worker?.removeTasks() }
                return
            }
        }
        throw CancellationError()
    }

    /// Notifies the leader that this node has given up its attempt to join.
    ///
    /// - Throws: `ManagerUnreachable` if no manager accepts the notification.
    public func leave() async throws {
        try await callLeader { _ = try await $0.leave(WireLeaveRequest(), options: .within(.seconds(3))) }
    }

    /// Notifies the leader that swarmd is about to stop.
    ///
    /// - Parameter isUpgrade: true if the node should keep its tasks and their connections.
    /// - Throws: `ManagerUnreachable` if no manager accepts the notification.
    public func announceStop(isUpgrade: Bool) async throws {
        let request = WireAnnounceStopRequest.with { $0.isUpgrade = isUpgrade }
        try await callLeader { _ = try await $0.announceStop(request, options: .within(timing.connectTimeout)) }
    }

    /// Tries each manager once, until one accepts the call.
    private func callLeader(_ call: @Sendable (WireDispatcher.Client<ManagerConnection.Transport>) async throws -> Void)
        async throws
    {
        var candidates = await host.managers()
        var asked: Set<String> = []
        while let address = candidates.popLast() {
            guard asked.insert(address).inserted else { continue }
            do {
                return try await ManagerConnection.with(
                    await host.endpoint(of: address), tls: try await host.clientTLS(), timeout: timing.connectTimeout,
                    group: group
                ) { client in
                    try await call(WireDispatcher.Client(wrapping: client))
                }
            } catch let error as RPCError {
                if let leader = NotLeader(error)?.leader { candidates.append(leader) }
            } catch is ManagerUnreachable {
                continue
            }
        }
        throw ManagerUnreachable(address: asked.sorted().joined(separator: ", "), reason: "none of them is the leader")
    }

    private func jittered(_ duration: Duration) -> Duration { duration * Double.random(in: 0.5...1.5) }

    private func session(with address: String) async -> Outcome {
        let leader = LeaderMessages()
        do {
            return try await ManagerConnection.with(
                await host.endpoint(of: address), tls: try await host.clientTLS(), timeout: timing.connectTimeout, group: group
            ) { client in
                try await runSession(with: WireDispatcher.Client(wrapping: client), at: address, leader)
            }
        } catch let error as RPCError {
            if let notLeader = NotLeader(error) { return .notLeader(notLeader.leader) }
            if error.code == .notFound { return .removed(isOnRecord: error.reportsRemoval) }
            if error.code == .permissionDenied { return .refused(error.message) }
            return .unreachable("\(error.message)\(error.cause.map { ": \($0)" } ?? "")")
        } catch {
            return .unreachable("\(error)")
        }
    }

    private func runSession(
        with dispatcher: WireDispatcher.Client<ManagerConnection.Transport>, at address: String, _ leader: LeaderMessages
    ) async throws -> Outcome {
        let reports = await host.reports()
        return try await withThrowingTaskGroup(of: Outcome.self) { group in
            group.addTask {
                try await dispatcher.session { writer in
                    try await self.send(to: writer, reports: reports)
                } onResponse: { response in
                    try await self.receive(from: response, dispatcher: dispatcher, leader)
                    return Outcome.ended
                }
            }
            group.addTask {
                try await waitForTimeout(of: leader, at: address)
                logger.notice("heartbeat timeout of the leader", metadata: ["manager": "\(address)"])
                return .silent
            }
            defer { group.cancelAll() }
            return try await group.next() ?? .ended
        }
    }

    /// Returns after the heartbeat timeout. Until then, it tells the host when the leader falls silent, and when it is back.
    private func waitForTimeout(of leader: LeaderMessages, at address: String) async throws {
        var isSuspected = false
        while case let silence = leader.silence, silence < timing.heartbeatTimeout {
            if isSuspected != (leader.hasBegun && silence >= timing.suspicion) {
                isSuspected.toggle()
                if isSuspected { await host.leaderFellSilent(at: address) } else { await host.leaderIsBack() }
            }
            let next = silence < timing.suspicion ? timing.suspicion : silence + timing.heartbeatInterval
            try await Task.sleep(for: min(next, timing.heartbeatTimeout) - silence)
        }
    }

    /// Passes the leader's messages on.
    private func receive(
        from response: StreamingClientResponse<WireManagerMessage>,
        dispatcher: WireDispatcher.Client<ManagerConnection.Transport>, _ leader: LeaderMessages
    ) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            var assignments = Assignments(isComplete: false)
            for try await message in response.messages {
                leader.record(message)
                switch message.message {
                case .desiredState(let wire):
                    guard let state = DesiredNodeState(wire) else { continue }
                    await host.sessionChanged(error: nil)
                    await host.apply(state)
                case .assignments(let wire):
                    try assignments.append(wire)
                    guard !wire.more else { continue }
                    await worker?.apply(assignments)
                    assignments = Assignments(isComplete: false)
                case .logs(let subscription):
                    guard let worker, let selection = LogSelection(subscription.request) else { continue }
                    let publisher = LogPublisher(worker: worker, dispatcher: dispatcher, logger: logger)
                    group.addTask { await publisher.publish(selection, for: subscription.id) }
                case .heartbeat, nil: continue
                }
            }
            group.cancelAll()
        }
    }

    private func send(to writer: RPCWriter<WireAgentMessage>, reports: AsyncStream<NodeReport>) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for await report in reports { try await writer.write(.with { $0.report = report.wire }) }
            }
            group.addTask {
                var number: UInt64 = 0
                while true {
                    try await Task.sleep(for: timing.heartbeatInterval)
                    number += 1
                    let heartbeat = WireHeartbeat.with { [number] in $0.number = number }
                    try await writer.write(.with { $0.heartbeat = heartbeat })
                }
            }
            group.addTask { try await sendStatuses(to: writer) }
            try await group.next()
            group.cancelAll()
        }
    }

    /// Sends the statuses of all tasks, then changes in batches.
    private func sendStatuses(to writer: RPCWriter<WireAgentMessage>) async throws {
        guard let worker else { return try await Task.sleep(for: .seconds(1 << 30)) }
        for await _ in await worker.subscribeToStatuses() {
            while case let reports = await worker.nextStatuses(limit: 1000), !reports.isEmpty {
                try await writer.write(.with { $0.statuses.statuses = reports.map(\.wire) })
            }
            try await Task.sleep(for: timing.statusDelay)
        }
    }
}

extension CallOptions {
    /// Options for a call with a timeout.
    public static func within(_ limit: Duration) -> CallOptions {
        var options = CallOptions.defaults
        options.timeout = limit
        return options
    }
}
