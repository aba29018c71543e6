import DockerAPI
import DockerAPIClient
import DockerAPIServer
import HTTPFraming
import NIOCore
import NIOHTTP1

/// This node's engine: connections for the clients' own requests, and an HTTP client for the gateway's.
struct Engine: Sendable {
    private let client: EngineClient

    static let unreachable = APIError(503, "the Docker Engine on this node does not respond")

    init(socket: String, group: any EventLoopGroup) { client = EngineClient(socket: socket, group: group) }

    /// Opens a connection that carries any bytes, such as those of `attach`.
    ///
    /// - Throws: `Engine.unreachable`.
    func connect() async throws -> HTTPConnection {
        do { return try await client.open() } catch is EngineUnreachable { throw Self.unreachable }
    }

    /// - Throws: `Engine.unreachable` if there is no complete response in time.
    func get(
        _ target: String, query: [(name: String, value: String)] = [], within timeout: TimeAmount = .seconds(30)
    ) async throws -> EngineClient.Response {
        var request = EngineClient.Request(.GET, target)
        request.query = query
        return try await send(request, within: timeout)
    }

    /// - Parameter body: JSON.
    /// - Throws: `Engine.unreachable` if there is no complete response in time.
    func post(
        _ target: String, query: [(name: String, value: String)] = [], body: ByteBuffer? = nil,
        within timeout: TimeAmount = .seconds(30)
    ) async throws -> EngineClient.Response {
        var request = EngineClient.Request(.POST, target)
        request.query = query
        request.body = body
        return try await send(request, within: timeout)
    }

    /// - Throws: `Engine.unreachable` if there is no complete response in time.
    func delete(_ target: String) async throws -> EngineClient.Response {
        try await send(EngineClient.Request(.DELETE, target), within: .seconds(30))
    }

    /// Forwards a client's POST request with another body.
    ///
    /// - Parameter head: the client's request head.
    /// - Throws: `Engine.unreachable` if there is no complete response in time.
    func forward(_ head: ByteBuffer, body: ByteBuffer?, within timeout: TimeAmount = .minutes(5)) async throws
        -> EngineClient.Response
    {
        let head = try RequestHead(head.readableBytesView)
        var request = EngineClient.Request(.POST, head.target)
        request.headers = head.fields.fields.filter { !Self.replacedHeaders.contains($0.name.lowercased()) }
        request.body = body
        return try await send(request, within: timeout)
    }

    /// The headers that `EngineClient` sets itself, or that concern only the client's connection.
    private static let replacedHeaders: Set = [
        "host", "connection", "content-type", "content-length", "transfer-encoding", "expect",
    ]

    private func send(_ request: EngineClient.Request, within timeout: TimeAmount) async throws -> EngineClient.Response {
        var request = request
        request.timeout = timeout
        do {
            return try await client.response(to: request)
        } catch is EngineUnreachable {
            throw Self.unreachable
        }
    }
}
