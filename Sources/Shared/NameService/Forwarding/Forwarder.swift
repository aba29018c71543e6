import IPAddresses
import NIOCore

/// Forwards DNS queries to other servers.
final class Forwarder: Sendable {
    struct Query: Sendable {
        /// The query as the client sent it.
        var bytes: ByteBuffer
        /// Offset of the EDNS payload size, if the query has one.
        var payloadOffset: Int?
        var question: Question
        var client: IPv4Address
        var transport: Transport
    }

    private let loop: any EventLoop
    private let limits: NameServerLimits
    private let quota: ClientQuota

    init(loop: any EventLoop, limits: NameServerLimits) {
        self.loop = loop
        self.limits = limits
        quota = ClientQuota(limit: limits.forwarded, perClient: limits.forwardedPerClient)
    }

    /// Forwards a query over the client's transport. Call it on the event loop.
    ///
    /// - Parameter finish: Called once on the event loop with the response, or nil if there is none.
    func forward(_ query: Query, to servers: [SocketAddress], _ finish: @escaping (ByteBuffer?) -> Void) {
        var servers = Array(servers.prefix(limits.maxAttempts))
        if servers.count == 1 { servers += servers }
        guard !servers.isEmpty, quota.acquire(query.client) else { return finish(nil) }
        var query = query
        query.bytes = query.bytes.slice()
        // Limits the size of the response, whatever the client accepts.
        if let offset = query.payloadOffset, let payload = query.bytes.getInteger(at: offset, as: UInt16.self),
            payload > MessageSize.datagram
        {
            query.bytes.setInteger(UInt16(MessageSize.datagram), at: offset)
        }
        let quota = quota
        UpstreamQuery(query, to: servers, on: loop, limits: limits) { response in
            quota.release(query.client)
            finish(response)
        }.start()
    }
}
