import DockerAPI
import DockerAPIServer
import FoundationEssentials
import HTTPFraming
import NIOCore

/// Streams the engine's events and the swarm's to a client of `GET /events`.
struct EventStream {
    let client: HTTPConnection
    let engine: HTTPConnection
    let request: RequestHead
    let filter: EventFilter
    let events: AsyncStream<SwarmEvent>
    let networkIDs: NetworkIDs

    private enum Step { case engineEnded, broken, swarmEnded, clientEnded }

    /// - Returns: True if another request may follow on this connection.
    /// - Throws: `Engine.unreachable`, but only before the response has started.
    func run(head: ByteBuffer) async throws -> Bool {
        let bytes: ByteBuffer
        let response: ResponseHead
        do {
            try await engine.write(head)
            guard let first = try await engine.readHead() else { throw Engine.unreachable }
            bytes = first
            response = try ResponseHead(first.readableBytesView, answering: request.method)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            throw Engine.unreachable
        }
        try await client.write(bytes)
        guard response.status == 200, response.body == .chunked || response.body == .untilEnd else {
            var framing = response.body
            while let part = try await engine.readBody(&framing) { try await client.write(part) }
            return response.keepsAlive && request.keepsAlive
        }
        let isChunked = response.body == .chunked
        let separator = response.fields["content-type"]?.hasPrefix("application/json-seq") == true ? Self.recordSeparator : []
        let last = await withTaskGroup(of: Step.self) { group in
            group.addTask { await copyEngine(response.body, isChunked, separator) }
            group.addTask { await copySwarm(isChunked, separator) }
            group.addTask {
                await client.waitForInputEnd()
                return .clientEnded
            }
            defer { group.cancelAll() }
            for await step in group where step != .swarmEnded {
                // Unblocks pending writes to a client that is gone.
                if step != .engineEnded { client.close() }
                return step
            }
            return .broken
        }
        guard last == .engineEnded else { return false }
        if isChunked { try await client.write(ByteBuffer(string: "0\r\n\r\n")) }
        return response.keepsAlive && request.keepsAlive
    }

    /// Forwards whole lines only, so that swarm events cannot split an engine event.
    private func copyEngine(_ body: BodyFraming, _ isChunked: Bool, _ separator: [UInt8]) async -> Step {
        var framing = body
        var pending = ByteBuffer()
        do {
            while var part = try await engine.readContent(&framing) {
                pending.writeBuffer(&part)
                guard let end = pending.readableBytesView.lastIndex(of: UInt8(ascii: "\n")),
                    let lines = pending.readSlice(length: end + 1 - pending.readerIndex)
                else { continue }
                pending.discardReadBytes()
                let shown = await translated(lines, separator)
                if shown.readableBytes > 0 { try await client.write(Self.framed(shown, isChunked)) }
            }
            if pending.readableBytes > 0 { try await client.write(Self.framed(pending, isChunked)) }
            return .engineEnded
        } catch {
            return .broken
        }
    }

    /// Returns the engine's events with the swarm's IDs of networks.
    private func translated(_ lines: ByteBuffer, _ separator: [UInt8]) async -> ByteBuffer {
        var result = ByteBuffer()
        for record in lines.readableBytesView.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).dropLast() {
            let line = record.drop(while: separator.contains)
            let event = filter.namesNetworks || line.starts(with: Self.networkEvent) ? try? JSONParser.parse(line) : nil
            let changed: JSONValue? = if let event { await networkIDs.translated(event: event) } else { nil }
            if let shown = changed ?? event, !filter.includes(engineEvent: shown) { continue }
            result.writeBytes(separator)
            if let changed { result.writeString(changed.text) } else { result.writeBytes(line) }
            result.writeString("\n")
        }
        return result
    }

    /// The beginning of each event in a JSON text sequence (RFC 7464).
    private static let recordSeparator: [UInt8] = [0x1e]
    private static let networkEvent = #"{"Type":"network""#.utf8

    private func copySwarm(_ isChunked: Bool, _ separator: [UInt8]) async -> Step {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .withoutEscapingSlashes
        do {
            for await event in events where filter.includes(event) {
                let message = EventMessage(
                    kind: event.kind, action: event.action, actor: .init(id: event.id, attributes: event.attributes),
                    scope: "swarm", time: event.time)
                var line = ByteBuffer(bytes: separator + (try encoder.encode(message)))
                line.writeString("\n")
                // Cancelling a write would close the connection, so it runs in its own task.
                let bytes = Self.framed(line, isChunked)
                try await Task { try await client.write(bytes) }.value
            }
            return .swarmEnded
        } catch {
            return .broken
        }
    }

    private static func framed(_ bytes: ByteBuffer, _ isChunked: Bool) -> ByteBuffer {
        isChunked ? bytes.chunk : bytes
    }
}
