import DockerAPI
import Foundation
import MachineHost
import NIOCore
import NIOPosix

/// Asks a published port as a client would, and notes who answered.
public struct PortWatch: Sendable {
    public struct Answer: Sendable, Equatable {
        public var time: Date
        /// Nil without an answer.
        public var duration: Duration?
        /// The first characters of the response, in which many test images name their container.
        public var text = ""

        /// The status of an HTTP response, if it is 500 or more.
        package var errorStatus: Int? { text.prefixMatch(of: #/HTTP/[\d.]+ (5\d\d)/#).flatMap { Int($0.1) } }
    }

    public let port: Int
    let timeout: Duration

    public init(port: Int, timeout: Duration = .seconds(1)) {
        self.port = port
        self.timeout = timeout
    }

    /// Asks one machine once, with an HTTP request. Any response counts, so that other protocols can be watched, too.
    public func ask(_ address: String) async -> Answer {
        let (time, start) = (Date(), Instant.now)
        guard let text = try? await exchange(address) else { return Answer(time: time) }
        return Answer(time: time, duration: start.elapsed, text: text)
    }

    private func exchange(_ address: String) async throws -> String {
        let limit = TimeAmount(timeout)
        let channel = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connectTimeout(limit)
            .connect(host: address, port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
                }
            }
        let timer = channel.channel.eventLoop.scheduleTask(in: limit) { channel.channel.close(promise: nil) }
        defer { timer.cancel() }
        return try await channel.executeThenClose { inbound, outbound in
            try await outbound.write(
                ByteBuffer(string: "GET / HTTP/1.1\r\nHost: \(address):\(port)\r\nUser-Agent: lab\r\nConnection: close\r\n\r\n"))
            var all = ByteBuffer()
            do {
                for try await part in inbound {
                    all.writeImmutableBuffer(part)
                    if all.readableBytes > Self.enough { break }
                }
            } catch  where all.readableBytes > 0 {}
            guard all.readableBytes > 0 else { throw ChannelError.eof }
            return String(buffer: all)
        }
    }

    private static let enough = 16_384
}

extension SwarmTask {
    /// Returns true if a response names this task's container by its host name, as containers do unless they have another one.
    public func isNamed(in response: String) -> Bool {
        guard let id = status.container?.id, id.count >= 12 else { return false }
        return response.contains(id.prefix(12))
    }
}
