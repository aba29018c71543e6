import Foundation
import MachineModel
import NIOCore
import NIOHTTP1
import Synchronization

/// Answers one request of a machine.
struct RegistryResponse {
    let request: HTTPRequestHead
    let sources: ImageSources
    let order: ImageOrder
    let writer: NIOAsyncChannelOutboundWriter<HTTPServerResponsePart>
    let log: Log

    /// The value of the header `Server`, by which other programs recognise this registry.
    static let serverName = "swarmlab"

    /// - Throws: if the response breaks off after its beginning.
    func send() async throws {
        guard [.GET, .HEAD].contains(request.method) else {
            return try await send(.methodNotAllowed, code: "UNSUPPORTED", "machines cannot change this registry: use lab load")
        }
        do {
            switch RegistryRequest(request.uri) {
            case .ping: try await send(.ok, json: [String: String]())
            case .catalog: try await send(.ok, json: ["repositories": sources.repositories])
            case .tags(let repository): try await sendTags(of: repository)
            case .taggedManifest(let repository, let tag):
                try await sendManifest(try await sources.digest(of: repository, tag: tag, order: order), of: repository)
            case .manifest(let repository, let digest): try await sendManifest(digest, of: repository)
            case .blob(let repository, let digest): try await sendBlob(digest, of: repository)
            case .referrers: try await sendNoReferrers()
            case nil: try await send(.notFound, code: "UNSUPPORTED", "this registry does not know such a request")
            }
        } catch let failure as HubClient.Failure {
            let message = sources.hub.describe(failure)
            if failure != .missing { log("\(request.uri): \(message)") }
            // Engines continue with the next mirror at once after this status, and repeat their request after some others.
            try await send(.notFound, code: request.uri.contains("/blobs/") ? "BLOB_UNKNOWN" : "MANIFEST_UNKNOWN", message)
        }
    }

    private func sendTags(of repository: String) async throws {
        struct List: Encodable {
            var name: String
            var tags: [String]
        }
        // Docker Hub has more of them.
        let tags = order == .standInsFirst ? sources.tags(of: repository) : []
        guard !tags.isEmpty else { return try await send(.notFound, code: "NAME_UNKNOWN", "Docker Hub lists the tags") }
        try await send(.ok, json: List(name: repository, tags: tags))
    }

    /// After any other answer, Docker 29 asks Docker Hub at each pull.
    private func sendNoReferrers() async throws {
        struct Index: Encodable {
            let schemaVersion = 2
            let mediaType = "application/vnd.oci.image.index.v1+json"
            let manifests: [String] = []
        }
        try await send(.ok, json: Index(), type: Index().mediaType)
    }

    private func sendManifest(_ digest: ContentDigest, of repository: String) async throws {
        if sources.file(of: digest) == nil { try await sources.hub.fetch(.manifest, digest, of: repository) }
        guard let file = sources.file(of: digest), let manifest = ImageManifest(file: file) else {
            throw HubClient.Failure.missing
        }
        try await send(file, digest, type: manifest.contentType)
        // Older engines do not ask for them, and a newer one may need the image when the network is gone.
        if request.method == .GET, sources.hub.storage.contains(digest) {
            try? await sources.hub.fetchAttestations(of: manifest, in: repository)
        }
    }

    private func sendBlob(_ digest: ContentDigest, of repository: String) async throws {
        if sources.file(of: digest) == nil {
            if request.method == .GET {
                guard let start = firstByte, start > 0 else { return try await sendArriving(digest, of: repository) }
                if let size = await sources.hub.size(of: digest, in: repository), start < size {
                    return try await sendArriving(digest, of: repository, range: start..<size)
                }
            }
            try await sources.hub.fetch(.blob, digest, of: repository)
        }
        guard let file = sources.file(of: digest) else { throw HubClient.Failure.missing }
        try await send(file, digest, type: "application/octet-stream")
    }

    /// The position from which an engine continues an interrupted download.
    private var firstByte: UInt64? {
        request.headers.first(name: "Range")?.wholeMatch(of: #/bytes=([0-9]+)-/#).flatMap { UInt64($0.1) }
    }

    private func send(_ file: URL, _ digest: ContentDigest, type: String) async throws {
        let size = try FileHandle(forReadingFrom: file).seekToEnd()
        var headers: HTTPHeaders = ["Content-Type": type, "Docker-Content-Digest": "\(digest)", "Accept-Ranges": "bytes"]
        let start = firstByte.flatMap { $0 < size ? $0 : nil }
        headers.add(contentsOf: start.map { Self.headers(forRest: $0..<size) } ?? ["Content-Length": "\(size)"])
        try await begin(start == nil ? .ok : .partialContent, headers)
        var offset = start ?? 0
        while request.method == .GET, let chunk = Self.read(file, at: offset) {
            try await writer.write(.body(.byteBuffer(ByteBuffer(bytes: chunk))))
            offset += UInt64(chunk.count)
        }
        try await writer.write(.end(nil))
    }

    /// Passes a layer on while this or another registry downloads it, so that `docker pull` shows progress.
    ///
    /// - Parameter range: the rest of the layer, for an engine that has its beginning.
    private func sendArriving(_ digest: ContentDigest, of repository: String, range: Range<UInt64>? = nil) async throws {
        let hub = sources.hub
        let download = Download()
        async let _: Void = download.run { try await hub.fetch(.blob, digest, of: repository) }
        var headers: HTTPHeaders = ["Content-Type": "application/octet-stream", "Accept-Ranges": "bytes"]
        if let range { headers.add(contentsOf: Self.headers(forRest: range)) }
        var offset = range?.lowerBound ?? 0
        // The download may take long to get there, and engines wait only 30 seconds for the headers.
        if range != nil { try await begin(.partialContent, headers) }
        while true {
            let outcome = download.outcome.withLock { $0 }
            if let chunk = Self.read(hub.storage.file(of: digest), at: offset)
                ?? Self.read(hub.partialFile(of: digest), at: offset)
            {
                if offset == 0 { try await begin(.ok, headers) }
                try await writer.write(.body(.byteBuffer(ByteBuffer(bytes: chunk))))
                offset += UInt64(chunk.count)
                continue
            }
            switch outcome {
            case nil: try await Task.sleep(for: .milliseconds(50))
            case .success where offset == 0: return try await sendBlob(digest, of: repository)
            case .success: return try await writer.write(.end(nil))
            case .failure(let error): throw offset == 0 ? error : MachineError.failed("the download broke off: \(error)")
            }
        }
    }

    private static func headers(forRest range: Range<UInt64>) -> HTTPHeaders {
        [
            "Content-Range": "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(range.upperBound)",
            "Content-Length": "\(range.upperBound - range.lowerBound)",
        ]
    }

    private final class Download: Sendable {
        let outcome = Mutex<Result<Void, any Error>?>(nil)

        func run(_ body: () async throws -> Void) async {
            do {
                try await body()
                outcome.withLock { $0 = .success(()) }
            } catch { outcome.withLock { $0 = .failure(error) } }
        }
    }

    /// Returns the next part of a file; nil at its end, or if it does not exist.
    private static func read(_ file: URL, at offset: UInt64) -> Data? {
        guard let handle = try? FileHandle(forReadingFrom: file), (try? handle.seek(toOffset: offset)) != nil,
            let chunk = try? handle.read(upToCount: 1 << 20), !chunk.isEmpty
        else { return nil }
        return chunk
    }

    private func send(_ status: HTTPResponseStatus, code: String, _ message: String) async throws {
        try await send(status, json: ["errors": [["code": code, "message": message]]])
    }

    private func send(_ status: HTTPResponseStatus, json: some Encodable, type: String = "application/json") async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let body = try encoder.encode(json)
        try await begin(status, ["Content-Type": type, "Content-Length": "\(body.count)"])
        if request.method != .HEAD { try await writer.write(.body(.byteBuffer(ByteBuffer(bytes: body)))) }
        try await writer.write(.end(nil))
    }

    private func begin(_ status: HTTPResponseStatus, _ headers: HTTPHeaders) async throws {
        var all: HTTPHeaders = [
            "Server": Self.serverName, "Docker-Distribution-Api-Version": "registry/2.0", "Connection": "close",
        ]
        all.add(contentsOf: headers)
        try await writer.write(.head(HTTPResponseHead(version: .http1_1, status: status, headers: all)))
    }
}
