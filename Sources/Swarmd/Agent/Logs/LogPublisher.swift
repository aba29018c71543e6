import GRPCCore
import Logging
import SwarmModel
import SwarmRPC

/// Sends container logs to the leader while a client reads them.
struct LogPublisher: Sendable {
    let worker: Worker
    let dispatcher: WireDispatcher.Client<ManagerConnection.Transport>
    let logger: Logger

    /// Returns once all lines are sent, or the leader cancels the subscription.
    func publish(_ selection: LogSelection, for subscription: String) async {
        do {
            _ = try await dispatcher.publishLogs { writer in
                // An empty message confirms the subscription, however long the first line takes.
                try await writer.write(.with { $0.subscription = subscription })
                let gaps = try await worker.readLogs(selection) { lines in
                    for start in stride(from: 0, to: lines.count, by: Self.batchSize) {
                        let part = lines[start..<min(start + Self.batchSize, lines.count)]
                        try await writer.write(
                            .with { batch in
                                batch.subscription = subscription
                                batch.lines = part.map(\.wire)
                            })
                    }
                }
                guard !gaps.isEmpty else { return }
                try await writer.write(
                    .with { batch in
                        batch.subscription = subscription
                        batch.warning = gaps.sorted().joined(separator: ", ")
                    })
            }
        } catch {
            logger.debug("log subscription ended", metadata: ["subscription": "\(subscription)", "reason": "\(error)"])
        }
    }

    /// A line has at most 16 KiB, a message 4 MiB.
    private static let batchSize = 128
}
