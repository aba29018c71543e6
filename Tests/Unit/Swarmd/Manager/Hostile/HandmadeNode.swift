import Foundation
import GRPCCore
import GRPCProtobuf
import NIOPosix
import SwarmModel
import SwarmRPC
import SwarmSecurity
import Synchronization

/// A node that says whatever a test wants, with a valid certificate.
struct HandmadeNode: Sendable {
    /// The time limit for connecting. It is long because, unlike an agent, this node does not try again.
    static let timeout: Duration = .seconds(120)

    /// `host:port`.
    let manager: String
    var credentials: NodeCredentials

    var id: String { credentials.identity.nodeID }

    func call<Answer: Sendable>(_ body: (ManagerConnection.Client) async throws -> Answer) async throws -> Answer {
        try await ManagerConnection.with(
            manager, tls: try ClientTLS.node(credentials), timeout: Self.timeout, group: MultiThreadedEventLoopGroup.singleton,
            body)
    }

    /// Returns the code with which the manager refuses a call; nil if it does not.
    func refusal<Answer: Sendable>(of body: (ManagerConnection.Client) async throws -> Answer) async -> RPCError.Code? {
        do {
            _ = try await call(body)
            return nil
        } catch {
            return (error as? RPCError)?.code ?? .unavailable
        }
    }

    /// Opens a session and sends a valid report.
    func connect() -> HandmadeSession {
        let session = HandmadeSession(self)
        session.send(report())
        return session
    }

    /// Returns a valid report with some changes.
    func report(_ change: (inout WireNodeReport) -> Void = { _ in }) -> WireAgentMessage {
        .with {
            $0.report.versions = .current
            $0.report.node.hostname = "host-of-\(id)"
            $0.report.node.platform.os = "linux"
            $0.report.node.resources.nanoCpus = 4_000_000_000
            $0.report.node.resources.memoryBytes = 8 << 30
            change(&$0.report)
        }
    }
}

/// A session that sends what a test gives it, byte for byte, and remembers what the leader says.
final class HandmadeSession: Sendable {
    /// Everything that the leader has told the node.
    struct Knowledge: Sendable, Equatable {
        var managers: [String: String] = [:]
        /// True once the leader has sent everything that concerns the node.
        var isComplete = false
        /// The desired states by task.
        var tasks: [String: TaskState] = [:]
        /// The names of secrets and configs.
        var data: Set<String> = []
        var peers: [NodeNetworks.Key: PeerAssignment] = [:]
        var subscriptions: [String] = []

        mutating func apply(_ message: WireManagerMessage) throws {
            switch message.message {
            case .desiredState(let wire): managers = DesiredNodeState(wire)?.managers ?? [:]
            case .assignments(let wire):
                var new = Assignments(isComplete: false)
                try new.append(wire)
                isComplete = isComplete || new.isComplete
                for task in new.tasks { tasks[task.id] = task.desiredState }
                for id in new.removedTasks { tasks[id] = nil }
                data.formUnion(new.data.map(\.name))
                for peer in new.network.peers { peers[NodeNetworks.Key(peer.networkID, peer.nodeID)] = peer }
                for key in new.network.removedPeers { peers[key] = nil }
            case .logs(let subscription): subscriptions.append(subscription.id)
            case .heartbeat, nil: break
            }
        }
    }

    private struct Bytes: MessageSerializer {
        func serialize<Output: GRPCContiguousBytes>(_ message: [UInt8]) -> Output { Output(message) }
    }

    private final class Memory: Sendable {
        let knowledge = Mutex(Knowledge())
        let failure = Mutex<(any Error)?>(nil)
    }

    private let memory = Memory()
    private let outgoing: AsyncStream<[UInt8]>.Continuation
    private let session: Task<RPCError?, Never>
    private let heart: Task<Void, any Error>

    init(_ node: HandmadeNode) {
        let (messages, outgoing) = AsyncStream<[UInt8]>.makeStream()
        self.outgoing = outgoing
        session = Task { [memory] in
            do {
                try await node.call { client in
                    try await client.bidirectionalStreaming(
                        request: StreamingClientRequest { writer in
                            for await message in messages { try await writer.write(message) }
                        },
                        descriptor: WireDispatcher.Method.Session.descriptor, serializer: Bytes(),
                        deserializer: ProtobufDeserializer<WireManagerMessage>(), options: .defaults
                    ) { response in
                        for try await message in response.messages {
                            try memory.knowledge.withLock { try $0.apply(message) }
                        }
                    }
                }
                return nil
            } catch {
                memory.failure.withLock { $0 = error }
                return error as? RPCError ?? RPCError(code: .unavailable, message: "\(error)")
            }
        }
        heart = Task {
            while true {
                try await Task.sleep(for: .milliseconds(500))
                outgoing.yield((try? WireAgentMessage.with { $0.heartbeat.number = 1 }.serializedBytes()) ?? [])
            }
        }
    }

    deinit {
        heart.cancel()
        session.cancel()
    }

    var knowledge: Knowledge { memory.knowledge.withLock { $0 } }

    func send(_ message: WireAgentMessage) { send((try? message.serializedBytes()) ?? []) }
    func send(_ bytes: [UInt8]) { outgoing.yield(bytes) }

    /// Waits until the manager ends the session, and returns the reason.
    func end() async -> RPCError? { await session.value }

    /// Waits until the leader has said something. Throws the session's error if it fails first.
    func wait(for what: String, _ isTrue: (Knowledge) -> Bool) async throws {
        try await eventually(what) {
            let failure = memory.failure.withLock { $0 }
            if isTrue(knowledge) { return true }
            if let failure { throw failure }
            return false
        }
    }
}
