import DockerAPI
import DockerAPIClient
import FoundationEssentials
import NIOCore

extension EngineClient {
    /// Pulls an image. There is no timeout.
    ///
    /// - Parameter auth: the registry credentials, encoded for `X-Registry-Auth`.
    func pull(_ image: ImageReference, auth: String?) async throws {
        var request = Request(.POST, "/images/create")
        request.query = image.pullQuery
        if let auth { request.headers = [("X-Registry-Auth", auth)] }
        request.timeout = nil
        try await stream(request) { _, response in
            var lines = LineSplitter()
            while let bytes = try await response.next() {
                lines.append(bytes)
                while let line = lines.next() { try Self.check(line) }
            }
            if let line = lines.remainder() { try Self.check(line) }
        }
    }

    func hasImage(_ name: String) async throws -> Bool {
        do {
            try await send(Request(.GET, "/images/\(name)/json"))
            return true
        } catch let error as APIError where error.status == 404 {
            return false
        }
    }

    /// Throws the error that a progress line contains, if any. The engine has sent status 200 by then.
    private static func check(_ line: ByteBuffer) throws {
        // Engines since version 28 call `error` deprecated.
        struct Progress: Decodable {
            struct Detail: Decodable { var message: String? }
            var error: String?
            var errorDetail: Detail?
        }
        // Avoid decoding the many lines that only report progress.
        guard line.readableBytesView.firstRange(of: "\"error".utf8) != nil else { return }
        let progress = try? JSONDecoder().decode(Progress.self, from: Data(line.readableBytesView))
        if let error = progress?.errorDetail?.message ?? progress?.error { throw APIError(500, error) }
    }
}
