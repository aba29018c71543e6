import EtcdRPC
import GRPCCore
import GRPCNIOTransportHTTP2Posix
import NIOConcurrencyHelpers
import NIOCore
import SwarmSupport
import Synchronization

/// A connection to the local etcd over its Unix socket. It reconnects automatically.
public final class EtcdConnection: Sendable {
    typealias Transport = HTTP2ClientTransport.Posix

    let keys: EtcdKV.Client<Transport>
    let watches: EtcdWatch.Client<Transport>
    let cluster: EtcdCluster.Client<Transport>
    let maintenance: EtcdMaintenance.Client<Transport>
    /// The Raft term of the last status that named a leader.
    let leaderTerm = Mutex<UInt64>(0)
    private let client: GRPCClient<Transport>
    private let connections: Task<Void, Never>
    private let current = NIOLockedValueBox<(any Channel)?>(nil)
    private let leaderOutage = Mutex(LeaderOutage())

    /// Short, because etcd runs on the same machine.
    static let retryDelay = max(Timeouts.ofThisHost.poll, .milliseconds(50))

    /// Connects in the background. `socket` may have at most 107 bytes. Requests wait until the connection is established.
    public init(socket: String, group: any EventLoopGroup) throws {
        let configuration = Transport.Config.defaults { [current] in
            $0.backoff = .init(initial: Timeouts.ofThisHost.poll, max: Self.retryDelay, multiplier: 1.6, jitter: 0.1)
            $0.connection.maxIdleTime = nil
            $0.channelDebuggingCallbacks.onCreateTCPConnection = { channel in
                current.withLockedValue { $0 = channel }
                return channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(PingResponder(), position: .first)
                }
            }
        }
        let transport = try Transport(
            target: .unixDomainSocket(path: socket, authority: "etcd"), transportSecurity: .plaintext, config: configuration,
            eventLoopGroup: group)
        let client = GRPCClient(transport: transport)
        self.client = client
        keys = EtcdKV.Client(wrapping: client)
        watches = EtcdWatch.Client(wrapping: client)
        cluster = EtcdCluster.Client(wrapping: client)
        maintenance = EtcdMaintenance.Client(wrapping: client)
        // `runConnections` throws only if it is called twice.
        connections = Task(executorPreference: Task.executor) { try? await client.runConnections() }
    }

    deinit { connections.cancel() }

    /// Cancels all requests under way. Later requests throw `StoreError.closed`.
    public func close() {
        client.beginGracefulShutdown()
        connections.cancel()
    }

    /// Closes the socket, as a crash of etcd would. Later requests use a new one.
    func interrupt() { current.withLockedValue { $0 }?.close(promise: nil) }

    /// Performs one request with a deadline, and converts errors to `StoreError`.
    ///
    /// - Parameter waits: Waits for a connection if etcd cannot be reached; otherwise the request fails at once.
    func call<Response: Sendable>(
        within limit: Duration?, waits: Bool = true, _ body: (CallOptions) async throws -> Response
    ) async throws -> Response {
        if let limit, limit <= .zero { throw StoreError.timedOut }
        var options = CallOptions.defaults
        options.timeout = limit
        options.waitForReady = waits
        options.maxResponseMessageBytes = 512 << 20
        // Despite its name, grpc-swift-nio-transport applies this option to received messages too, with a default of 4 MiB.
        options.maxRequestMessageBytes = 512 << 20
        do {
            return try await body(options)
        } catch {
            if Task.isCancelled { throw CancellationError() }
            throw StoreError(etcd: error)
        }
    }

    /// Performs a write, and throws `StoreError.timedOut` as soon as there is a new leader.
    ///
    /// The former leader may have dropped the write. etcd reports that only after five seconds and two election timeouts.
    func withinTerm<Response: Sendable>(_ write: @escaping @Sendable () async throws -> Response) async throws -> Response {
        let term = leaderTerm.withLock { $0 }
        return try await withThrowingTaskGroup(of: Response.self) { group in
            defer { group.cancelAll() }
            group.addTask(operation: write)
            group.addTask { [self] in
                repeat {
                    try await Task.sleep(for: Timeouts.ofThisHost.leaderCheck)
                    _ = try? await EtcdMembers(self).status()
                } while leaderTerm.withLock({ $0 }) == term
                throw StoreError.timedOut
            }
            guard let response = try await group.next() else { throw CancellationError() }
            return response
        }
    }

    /// Repeats `body` while etcd is unavailable or has no leader, for at most `leaderTimeout`.
    ///
    /// - Parameter idempotent: Also repeats requests whose outcome is unknown. etcd drops requests that were under way when its
    ///   leader changed, and reports a timeout only after five seconds and two election timeouts. Such requests are repeated
    ///   until `limit`.
    func withRetries<Response: Sendable>(
        within limit: Duration, leaderTimeout: Duration, idempotent: Bool, _ body: (Duration) async throws -> Response
    ) async throws -> Response {
        let start = ContinuousClock.now
        let end = start + limit
        var unavailableSince: ContinuousClock.Instant?
        while true {
            try await StoreGate.current?()
            do {
                let response = try await body(end - .now)
                leaderOutage.withLock { $0.end() }
                return response
            } catch let error as StoreError {
                let now = ContinuousClock.now
                var deadline = end
                switch error {
                case .timedOut where idempotent: unavailableSince = nil
                case .noLeader:
                    deadline = leaderOutage.withLock { $0.deadline(forRequestFrom: start, timeout: leaderTimeout, now: now) }
                case .unavailable where idempotent:
                    let since = unavailableSince ?? now
                    unavailableSince = since
                    deadline = since + leaderTimeout
                default: throw error
                }
                deadline = min(deadline, end)
                guard now < deadline else { throw error }
                try await Task.sleep(for: Self.retryDelay)
            }
        }
    }
}

extension StoreError {
    /// Converts an error from gRPC or etcd. etcd's errors are identified by their texts, which 3.4 and 3.5 share.
    init(etcd error: any Error) {
        switch error {
        case let error as StoreError: self = error
        case let error as RPCError: self.init(code: error.code, message: error.message)
        case let error as RuntimeError where error.code == .clientIsStopped: self = .closed
        default: self = .unavailable("\(error)")
        }
    }

    private init(code: RPCError.Code, message: String) {
        switch message {
        // etcd reports a leader change before it has processed the request, so repeating it is safe.
        case "etcdserver: no leader", "etcdserver: leader changed": self = .noLeader
        case "etcdserver: mvcc: database space exceeded": self = .noSpace
        case "etcdserver: request is too large": self = .tooLarge(bytes: Transaction.byteLimit)
        case "etcdserver: mvcc: required revision has been compacted": self = .compacted(oldest: 0)
        case let text where text.hasPrefix("etcdserver: request timed out"): self = .timedOut
        default:
            switch code {
            case .deadlineExceeded: self = .timedOut
            case .unavailable, .cancelled, .unknown: self = .unavailable(message)
            case .invalidArgument: self = .invalid(message)
            default: self = .failed(message)
            }
        }
    }
}
