import Crypto
import Foundation
import LabCore
import LabFile
import NIOCore
import NIOHTTP1

/// The files of the page. They contain nothing secret, so everybody who reaches the server may read them.
struct PageFiles: Sendable {
    private struct File {
        var type: String
        var content: ByteBuffer
        /// The scripts that it may contain or load, as in a Content-Security-Policy.
        var scripts: String
    }

    private let files: [String: File]
    /// The servers to which the page may connect, as in a Content-Security-Policy.
    var connections = "'self'"

    private static let types = [
        "html": "text/html; charset=utf-8", "js": "text/javascript; charset=utf-8", "css": "text/css; charset=utf-8",
        "svg": "image/svg+xml",
    ]

    /// Reads all files of a folder, so that requests cannot name others.
    ///
    /// - Throws: an error if the folder lacks the page, or the terminal that it uses.
    init(folder: URL) throws {
        var files: [String: File] = [:]
        let manager = FileManager.default
        for path in manager.enumerator(atPath: folder.path)?.compactMap({ $0 as? String }) ?? [] {
            guard let type = Self.types[URL(filePath: path).pathExtension] else { continue }
            let content = try Data(contentsOf: folder.appending(path: path))
            let scripts = path.hasSuffix(".html") ? Self.scripts(in: content) : "'self'"
            files["/" + path] = File(type: type, content: ByteBuffer(bytes: content), scripts: scripts)
        }
        files["/"] = files["/index.html"]
        self.files = files
    }

    /// Permits scripts of this server, and the one that an HTML file begins with.
    private static func scripts(in html: Data) -> String {
        let text = String(decoding: html, as: UTF8.self)
        guard let start = text.firstRange(of: "<script>"),
            let end = text[start.upperBound...].firstRange(of: "</script>")
        else { return "'self'" }
        let hash = SHA256.hash(data: Data(text[start.upperBound..<end.lowerBound].utf8))
        return "'self' 'sha256-\(Data(hash).base64EncodedString())'"
    }

    /// The files that come with this program.
    static func shipped() throws -> PageFiles {
        guard let folder = ShippedFiles.folder("page", with: "index.html") else {
            throw LabError("the files of the page are missing: install swarmlab again")
        }
        let files = try PageFiles(folder: folder)
        guard files.contains("/terminal/prism.js") else { throw LabError("the page has no libraries yet: make build") }
        return files
    }

    func contains(_ path: String) -> Bool { files[path] != nil }

    /// - Returns: head and body of the response to a request.
    func response(to request: HTTPRequestHead) -> (HTTPResponseHead, ByteBuffer) {
        let path = String(request.uri.prefix { $0 != "?" })
        var headers = HTTPHeaders([("Connection", "close")])
        guard request.method == .GET || request.method == .HEAD else {
            headers.add(name: "Allow", value: "GET, HEAD")
            return Self.text("This server only answers GET.\n", .methodNotAllowed, headers)
        }
        guard let file = files[path] else { return Self.text("There is no such page.\n", .notFound, headers) }
        headers.add(name: "Content-Type", value: file.type)
        headers.add(name: "Content-Length", value: "\(file.content.readableBytes)")
        // The page belongs to the program that serves it, which may be another one next time.
        headers.add(name: "Cache-Control", value: "no-cache")
        headers.add(name: "X-Content-Type-Options", value: "nosniff")
        headers.add(name: "X-Frame-Options", value: "DENY")
        headers.add(name: "Referrer-Policy", value: "no-referrer")
        headers.add(name: "Cross-Origin-Resource-Policy", value: "same-origin")
        headers.add(name: "Cross-Origin-Opener-Policy", value: "same-origin")
        // The terminal adds style elements of its own.
        headers.add(
            name: "Content-Security-Policy",
            value: "default-src 'none'; script-src \(file.scripts); connect-src \(connections); img-src 'self' data:; "
                + "style-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
        return (
            HTTPResponseHead(version: .http1_1, status: .ok, headers: headers), request.method == .HEAD ? .init() : file.content
        )
    }

    static func text(_ text: String, _ status: HTTPResponseStatus, _ headers: HTTPHeaders = [:]) -> (HTTPResponseHead, ByteBuffer)
    {
        var headers = headers
        headers.add(name: "Content-Type", value: "text/plain; charset=utf-8")
        headers.add(name: "Content-Length", value: "\(text.utf8.count)")
        return (HTTPResponseHead(version: .http1_1, status: status, headers: headers), ByteBuffer(string: text))
    }
}
