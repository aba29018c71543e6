import NIOCore

/// Timeouts and limits of a name server.
public struct NameServerLimits: Sendable {
    /// Maximum number of queries that wait for other servers.
    public var forwarded = 256
    /// Maximum number of these per client.
    public var forwardedPerClient = 64
    /// Time to wait for a server before the next one is tried, too.
    public var attemptTimeout = TimeAmount.milliseconds(1200)
    /// Total time for a forwarded query. It must be shorter than the 4 s after which Docker Engine gives up.
    public var forwardTimeout = TimeAmount.milliseconds(3500)
    /// Maximum number of attempts. A single server is tried twice.
    public var maxAttempts = 3
    /// Maximum number of TCP connections.
    public var connections = 128
    /// Maximum number of these per client.
    public var connectionsPerClient = 16
    /// Maximum number of unanswered queries on a connection.
    public var questionsPerConnection = 32
    public var idleTimeout = TimeAmount.seconds(10)
    /// Delay before the server tries again to open a socket.
    public var retryDelay = Duration.seconds(1)

    public init() {}
}
