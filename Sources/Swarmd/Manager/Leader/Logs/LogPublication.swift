import GRPCCore
import SwarmRPC

/// A node's response to a log subscription.
struct LogPublication {
    let node: String
    let broker: LogBroker

    /// Forwards the node's batches until it has sent everything or the reader disconnects.
    func run(_ request: RPCAsyncSequence<WireLogBatch, any Error>) async throws -> WirePublishLogsResponse {
        let (ended, end) = AsyncStream<Void>.makeStream()
        defer { end.finish() }
        return try await withThrowingTaskGroup(of: WirePublishLogsResponse.self) { group in
            group.addTask {
                try await publish(request) { end.finish() }
                return WirePublishLogsResponse()
            }
            group.addTask {
                for await _ in ended {}
                throw RPCError(code: .cancelled, message: "the log reader has disconnected")
            }
            defer { group.cancelAll() }
            return try await group.next() ?? WirePublishLogsResponse()
        }
    }

    private func publish(
        _ request: RPCAsyncSequence<WireLogBatch, any Error>, end: @escaping @Sendable () -> Void
    ) async throws {
        var publication: (id: String, key: Int, batches: LogBroker.Batches)?
        var isComplete = false
        defer {
            if let publication {
                broker.close(publication.id, publisher: publication.key, node: node, isComplete: isComplete)
            }
        }
        for try await batch in request {
            if publication == nil {
                guard let (key, batches) = broker.open(batch.subscription, node: node, end: end) else {
                    throw RPCError(code: .notFound, message: "unknown log subscription")
                }
                publication = (batch.subscription, key, batches)
            }
            guard let publication else { continue }
            guard batch.warning.isEmpty else {
                broker.note(gap: batch.warning.bounded(to: 1024), from: node, for: publication.id)
                continue
            }
            var named = batch
            named.lines = broker.accepted(batch.lines, from: node, for: publication.id)
            for index in named.lines.indices { named.lines[index].nodeID = node }
            await publication.batches.send(named)
        }
        isComplete = true
    }
}
