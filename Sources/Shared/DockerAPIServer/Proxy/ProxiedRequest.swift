import DockerAPI
import HTTPFraming
import NIOCore

/// Forwards one request to the engine, and the response back, byte for byte.
package struct ProxiedRequest {
    package let client: HTTPConnection
    package let engine: HTTPConnection
    package let request: RequestHead
    /// Edits the head of the final response.
    package var rewrite: (@Sendable (ByteBuffer) -> ByteBuffer)?

    package init(
        client: HTTPConnection, engine: HTTPConnection, request: RequestHead,
        rewrite: (@Sendable (ByteBuffer) -> ByteBuffer)? = nil
    ) {
        self.client = client
        self.engine = engine
        self.request = request
        self.rewrite = rewrite
    }

    package enum Outcome: Sendable, Equatable {
        /// Both connections can be reused.
        case next
        /// The response is complete; the connection must close.
        case close
        /// The connections no longer carry HTTP.
        case switched
        /// The engine closed without a response.
        case unanswered
        /// The client's message is malformed, and no response was sent.
        case malformed(HTTPError)
        /// The connection broke in the middle of a message.
        case broken
    }

    private enum Step: Sendable {
        case uploaded
        case uploadFailed
        case clientEnded
        case engineClosed
        case malformed(HTTPError)
        /// - Parameter unsent: the response head, if the connections no longer carry HTTP after it.
        case responded(Outcome, continued: Bool, begun: Bool, unsent: ByteBuffer? = nil)
    }

    /// Sends the request head, then forwards body and response concurrently, because the engine may respond before it has read
    /// the whole body.
    package func run(head: ByteBuffer) async throws -> Outcome {
        do { try await engine.write(head) } catch is CancellationError { throw CancellationError() } catch {
            // The engine may have responded nevertheless.
        }
        var switchingHead: ByteBuffer?
        let outcome = await withTaskGroup(of: Step.self) { group in
            group.addTask { await upload() }
            group.addTask { await download() }
            var uploaded = false
            var outcome: Outcome?
            for await step in group {
                switch step {
                case .uploaded:
                    uploaded = true
                    if outcome == nil {
                        group.addTask {
                            await client.waitForInputEnd()
                            return .clientEnded
                        }
                    }
                case .uploadFailed: if outcome != nil { outcome = .close }
                case .clientEnded:
                    // Closing the write side tells the engine to cancel the request, as it would for a direct client.
                    if outcome == nil { await engine.closeWrite() } else if !uploaded { outcome = .close }
                case .engineClosed: if !uploaded { outcome = .close }
                case .malformed(let error):
                    outcome = .malformed(error)
                    group.cancelAll()
                case .responded(let result, let continued, let begun, let unsent):
                    switchingHead = unsent
                    if outcome == nil { outcome = result } else if begun { outcome = .broken }
                    if uploaded || result == .broken || result == .unanswered { break }
                    // The engine may close at once after its output, which must still reach the client.
                    if result == .switched { continue }
                    // Without `100 Continue`, the client does not send its body.
                    if request.expectsContinue, !continued {
                        outcome = .close
                        break
                    }
                    group.addTask {
                        await engine.waitForClose()
                        return .engineClosed
                    }
                    continue
                }
                if outcome != nil { group.cancelAll() }
            }
            return outcome ?? .broken
        }
        // The client may close its write side as soon as it has this head. Only the tunnel may react to that, after it has copied the input.
        if outcome == .switched, let switchingHead {
            do { try await client.write(switchingHead) } catch { return .broken }
        }
        return outcome
    }

    private func upload() async -> Step {
        var framing = request.body
        do {
            while let part = try await client.readBody(&framing) { try await engine.write(part) }
            return .uploaded
        } catch let error as HTTPError {
            return .malformed(error)
        } catch is ConnectionEnded {
            return .clientEnded
        } catch {
            return .uploadFailed
        }
    }

    private func download() async -> Step {
        var continued = false
        var begun = false
        do {
            while true {
                guard let bytes = try await engine.readHead() else {
                    return .responded(begun ? .broken : .unanswered, continued: continued, begun: begun)
                }
                let head = try ResponseHead(bytes.readableBytesView, answering: request.method)
                begun = true
                let final = head.isInterim ? bytes : rewrite?(bytes) ?? bytes
                if head.endsHTTP { return .responded(.switched, continued: continued, begun: begun, unsent: final) }
                try await client.write(final)
                if head.isInterim {
                    if head.status == 100 { continued = true }
                    continue
                }
                var framing = head.body
                while let part = try await engine.readBody(&framing) { try await client.write(part) }
                return .responded(
                    head.keepsAlive && request.keepsAlive ? .next : .close, continued: continued, begun: begun)
            }
        } catch {
            return .responded(.broken, continued: continued, begun: begun)
        }
    }
}
