/// A parsed request head.
package struct RequestHead: Equatable {
    package var method: String
    /// A path with a query, or an absolute URL.
    package var target: String
    package var minorVersion: Int
    package var fields: HeaderFields
    package var body: BodyFraming

    package init(_ bytes: some Collection<UInt8>) throws(HTTPError) {
        let (line, fields) = try HeadParser.parse(bytes)
        let parts = line.split(separator: " ", omittingEmptySubsequences: false)
        guard parts.count == 3, !parts[0].isEmpty, parts[0].utf8.allSatisfy(HeadParser.isToken), !parts[1].isEmpty else {
            throw .malformed("malformed request line")
        }
        minorVersion = try HeadParser.minorVersion(parts[2])
        method = String(parts[0])
        target = String(parts[1])
        self.fields = fields
        guard minorVersion == 0 || fields["host"] != nil else { throw .malformed("missing required Host header") }
        guard fields.values("host").count <= 1 else { throw .malformed("too many Host headers") }

        let length = try HeadParser.contentLength(fields)
        let encodings = fields.values("transfer-encoding")
        if encodings.isEmpty {
            body = BodyFraming.counted(length ?? 0)
        } else {
            // Accepting both would allow request smuggling.
            guard length == nil else { throw .malformed("both Content-Length and Transfer-Encoding") }
            guard minorVersion == 1 else { throw .malformed("Transfer-Encoding in HTTP/1.0") }
            guard encodings.count == 1, encodings[0].lowercased() == "chunked" else {
                throw HTTPError(501, "unsupported transfer encoding")
            }
            body = .chunked
        }
    }

    /// True if the client wants to reuse the connection.
    package var keepsAlive: Bool {
        let tokens = fields.tokens("connection")
        return minorVersion == 1 ? !tokens.contains("close") : tokens.contains("keep-alive")
    }

    /// True if the client waits for `100 Continue` before it sends the body.
    package var expectsContinue: Bool {
        minorVersion == 1 && fields.tokens("expect").contains("100-continue") && !body.isFinished
    }
}
