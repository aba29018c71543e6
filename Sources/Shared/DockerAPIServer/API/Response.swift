import DockerAPI
import HTTPFraming
import NIOCore

/// A response that the gateway creates itself.
package struct Response: Sendable {
    package var status: Int
    package var fields: [(String, String)] = []
    package var body: ByteBuffer

    package init(status: Int, fields: [(String, String)] = [], body: ByteBuffer) {
        self.status = status
        self.fields = fields
        self.body = body
    }

    package static func empty(_ status: Int = 200) -> Response { Response(status: status, body: ByteBuffer()) }

    package static func json(_ value: some Encodable, status: Int = 200) throws -> Response {
        var body = try encoded(value)
        body.writeString("\n")
        return json(body, status: status)
    }

    package static func json(_ value: JSONValue) -> Response { json(ByteBuffer(string: value.text + "\n")) }

    /// Returns a changed response of an engine, which ends with a newline if the original does.
    package static func json(_ value: JSONValue, insteadOf original: ByteBuffer) -> Response {
        let end = original.readableBytesView.last == UInt8(ascii: "\n") ? "\n" : ""
        return json(ByteBuffer(string: value.text + end))
    }

    package static func json(_ body: ByteBuffer, status: Int = 200) -> Response {
        Response(status: status, fields: [("Content-Type", "application/json")], body: body)
    }

    package static func encoded(_ value: some Encodable) throws -> ByteBuffer {
        ByteBuffer(string: try JSONValue(encoding: value).text)
    }

    /// `{"message":"…"}`, the engine's error format.
    package static func error(_ error: any Error) -> Response {
        let error = error as? APIError ?? APIError(500, "\(error)")
        let response = try? json(["message": error.message], status: error.status)
        return response ?? .empty(error.status)
    }

    /// A plain-text error, in the format of Go's HTTP server.
    package static func plain(_ error: HTTPError) -> Response {
        Response(
            status: error.status, fields: [("Content-Type", "text/plain; charset=utf-8")],
            body: ByteBuffer(string: "\(error.status) \(reason(error.status)): \(error.reason)"))
    }

    /// Returns the whole message.
    ///
    /// - Parameter closing: True if the connection closes after this response.
    package func serialized(commonFields: [(String, String)], closing: Bool, now: Timestamp) -> ByteBuffer {
        var bytes = ByteBuffer()
        bytes.writeString("HTTP/1.1 \(status) \(Self.reason(status))\r\n")
        for (name, value) in commonFields + fields { bytes.writeString("\(name): \(value)\r\n") }
        if closing { bytes.writeString("Connection: close\r\n") }
        bytes.writeString("Date: \(HTTPDate.text(now))\r\n")
        if status != 204 { bytes.writeString("Content-Length: \(body.readableBytes)\r\n") }
        bytes.writeString("\r\n")
        if status != 204 { bytes.writeImmutableBuffer(body) }
        return bytes
    }

    package static func reason(_ status: Int) -> String {
        switch status {
        case 200: "OK"
        case 201: "Created"
        case 204: "No Content"
        case 301: "Moved Permanently"
        case 400: "Bad Request"
        case 401: "Unauthorized"
        case 403: "Forbidden"
        case 404: "Not Found"
        case 408: "Request Timeout"
        case 409: "Conflict"
        case 413: "Request Entity Too Large"
        case 431: "Request Header Fields Too Large"
        case 500: "Internal Server Error"
        case 501: "Not Implemented"
        case 503: "Service Unavailable"
        case 505: "HTTP Version Not Supported"
        default: "Status"
        }
    }
}
