import DockerAPI
import FoundationEssentials
import GRPCCore
import SwarmModel
import SwarmRPC
import Synchronization
import Testing

@testable import SwarmManager

@Suite struct LogBrokerTests {
    private let assignments = AssignmentTable()
    private let sessions = Sessions(known: [], timeouts: .standard) { ContinuousClock.now }

    /// Creates a broker for a service with one task on each node.
    private func broker(tasksOn nodes: [String], startTimeout: Duration = .seconds(30)) -> LogBroker {
        let time = Timestamp(nanoseconds: 1_795_252_502_000_000_000)
        let service = Service(id: "web", now: time, spec: ServiceSpec(name: "web"))
        assignments.replace(
            nodes.map { node in
                var task = TaskRecord(id: "t-\(node)", now: time, service: service, slot: 1, nodeID: node, desiredState: .running)
                task.status.state = .running
                return task
            })
        return LogBroker(sessions: sessions, assignments: assignments, startTimeout: startTimeout)
    }

    /// Connects a node that answers every subscription with these lines, or not at all.
    private func connect(_ node: String, _ broker: LogBroker, lines: [String], breaksOff: Bool = false, isSilent: Bool = false) {
        _ = sessions.open(node) { message in
            guard case .logs(let subscription) = message.message, !isSilent else { return }
            let (batches, continuation) = AsyncThrowingStream<WireLogBatch, any Error>.makeStream()
            continuation.yield(.with { $0.subscription = subscription.id })
            for line in lines {
                continuation.yield(
                    .with { batch in
                        batch.subscription = subscription.id
                        batch.lines = [.with { ($0.taskID, $0.text) = ("t-\(node)", Data(line.utf8)) }]
                    })
            }
            if breaksOff {
                continuation.finish(throwing: RPCError(code: .unavailable, message: "gone"))
            } else if !subscription.request.follow {
                continuation.finish()
            }
            Task { try await LogPublication(node: node, broker: broker).run(RPCAsyncSequence(wrapping: batches)) }
        } end: {
        }
    }

    private func read(_ broker: LogBroker, follows: Bool = false, upTo limit: Int = .max) async throws -> Set<String> {
        let lines = Mutex<Set<String>>([])
        do {
            try await broker.read(LogSelection(.service("web"), follows: follows, output: true, errors: true)) { batch in
                let count = lines.withLock { lines in
                    for line in batch.lines { lines.insert("\(line.nodeID) \(String(decoding: line.text, as: UTF8.self))") }
                    return lines.count
                }
                if count >= limit { throw CancellationError() }
            }
        } catch is CancellationError {}
        return lines.withLock { $0 }
    }

    @Test func `all lines are delivered once and then the stream ends`() async throws {
        let broker = broker(tasksOn: ["a", "b"])
        connect("a", broker, lines: ["1", "2"])
        connect("b", broker, lines: ["3"])
        connect("c", broker, lines: ["of another service"])
        #expect(try await read(broker) == ["a 1", "a 2", "b 3"])
    }

    @Test func `a service without tasks has no logs`() async throws {
        #expect(try await read(broker(tasksOn: [])) == [])
    }

    @Test func `missing nodes are reported after all available lines`() async throws {
        let broker = broker(tasksOn: ["a", "b", "c"])
        connect("a", broker, lines: ["1"])
        connect("c", broker, lines: [], breaksOff: true)
        let failure = await #expect(throws: LogsIncomplete.self) { try await read(broker) }
        #expect(failure?.reasons == "node b is not available, node c is not available")
    }

    @Test func `a task without a node is reported`() async throws {
        let selection = LogSelection(.task("waiting"), follows: false, output: true, errors: true, tail: nil, since: nil)
        let failure = await #expect(throws: LogsIncomplete.self) { try await broker(tasksOn: ["a"]).read(selection) { _ in } }
        #expect(failure?.reasons == "task waiting has not been scheduled")
    }

    @Test func `a node that sends nothing is reported as missing`() async throws {
        let broker = broker(tasksOn: ["a", "b"], startTimeout: .milliseconds(50))
        connect("a", broker, lines: ["1"])
        connect("b", broker, lines: [], isSilent: true)
        let failure = await #expect(throws: LogsIncomplete.self) { try await read(broker) }
        #expect(failure?.reasons == "node b is not available")
    }

    @Test func `a follower reads from all nodes until it disconnects`() async throws {
        let broker = broker(tasksOn: ["a", "b"])
        connect("a", broker, lines: ["1"])
        connect("b", broker, lines: ["2"])
        #expect(try await read(broker, follows: true, upTo: 2) == ["a 1", "b 2"])
        #expect(broker.subscriptions().isEmpty)
    }
}
