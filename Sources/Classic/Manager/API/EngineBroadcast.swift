import DockerAPI
import DockerAPIClient
import DockerAPIServer
import HTTPFraming
import NIOCore

/// Sends a client's request with its body to several engines at once, and merges their progress messages.
struct EngineBroadcast: Sendable {
    let client: HTTPConnection
    let call: APICall
    let cluster: Cluster
    let engines: [Engine]
    /// The target for the engines; the client's own by default.
    var target: String?
    /// Changes a message of an engine before the client gets it.
    let edit: @Sendable (inout JSONValue, _ error: String?) -> Void

    /// - Returns: an error for each engine that failed.
    func run(output: AsyncStream<ByteBuffer>.Continuation) async throws -> [String] {
        var head = HeadEditor.dropping(["connection", "expect"], from: call.head)
        head = HeadEditor.set("Connection", to: "close", in: head)
        head = HeadEditor.replacingTarget(of: head, with: target ?? call.request.target)
        var connections: [(engine: Engine, connection: HTTPConnection)] = []
        var errors: [String] = []
        defer { for (_, connection) in connections { connection.close() } }
        for engine in engines {
            do {
                let connection = try await cluster.connection(to: engine.address).client.open()
                connections.append((engine, connection))
                try await connection.write(head)
            } catch let error as EngineUnreachable {
                errors.append(await cluster.connection(to: engine.address).failure(error).description)
                output.yield(line(.object([]), of: engine, error: errors.last))
            }
        }
        let open = connections
        return try await withThrowingTaskGroup(of: String?.self) { tasks in
            tasks.addTask {
                try await upload(to: open.map(\.connection))
                return nil
            }
            for (engine, connection) in open { tasks.addTask { await receive(from: engine, connection, output) } }
            return try await tasks.reduce(into: errors) { errors, error in if let error { errors.append(error) } }
        }
    }

    private func upload(to connections: [HTTPConnection]) async throws {
        var framing = call.request.body
        if call.request.expectsContinue { try await client.write(ByteBuffer(string: "HTTP/1.1 100 Continue\r\n\r\n")) }
        while let part = try await client.readBody(&framing) {
            for connection in connections {
                do { try await connection.write(part) } catch is CancellationError { throw CancellationError() } catch {
                    // The engine has responded early, or `receive` reports the broken connection.
                }
            }
        }
    }

    /// - Returns: the engine's error.
    private func receive(
        from engine: Engine, _ connection: HTTPConnection, _ output: AsyncStream<ByteBuffer>.Continuation
    ) async -> String? {
        do {
            guard let bytes = try await connection.readHead() else { throw ConnectionEnded() }
            let response = try ResponseHead(bytes.readableBytesView, answering: call.request.method)
            var framing = response.body
            var lines = LineSplitter()
            var failure: String?
            func handle(_ line: ByteBuffer) {
                guard let message = try? JSONParser.parse(line.readableBytesView) else { return }
                failure = message["error"]?.string ?? (response.status >= 400 ? message["message"]?.string : nil) ?? failure
                if failure == nil { output.yield(self.line(message, of: engine)) }
            }
            while let content = try await connection.readContent(&framing) {
                lines.append(content)
                while let line = lines.next() { handle(line) }
            }
            if let rest = lines.remainder() { handle(rest) }
            if failure == nil, response.status >= 400 { failure = "status \(response.status)" }
            if let failure { output.yield(line(.object([]), of: engine, error: failure)) }
            return failure
        } catch {
            let failure = "\(engine.name) closed the connection without a complete response"
            output.yield(line(.object([]), of: engine, error: failure))
            return failure
        }
    }

    private func line(_ message: JSONValue, of engine: Engine, error: String? = nil) -> ByteBuffer {
        var message = message
        message["id"] = .string(engine.name)
        edit(&message, error)
        return ByteBuffer(string: message.text + "\r\n")
    }
}
