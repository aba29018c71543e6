/// A parsed response head.
package struct ResponseHead: Equatable {
    package var status: Int
    package var minorVersion: Int
    package var fields: HeaderFields
    package var body: BodyFraming

    /// - Parameter method: The request's method; responses to HEAD have no body.
    package init(_ bytes: some Collection<UInt8>, answering method: String) throws(HTTPError) {
        let (line, fields) = try HeadParser.parse(bytes)
        let parts = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count >= 2, parts[1].utf8.count == 3, let status = Int(parts[1]), (100...999).contains(status) else {
            throw .malformed("malformed status line")
        }
        minorVersion = try HeadParser.minorVersion(parts[0])
        self.status = status
        self.fields = fields
        // RFC 9112, 6.3.
        if method == "HEAD" || status < 200 || status == 204 || status == 304 {
            body = .none
        } else if !fields.values("transfer-encoding").isEmpty {
            body = fields.tokens("transfer-encoding").last == "chunked" ? .chunked : .untilEnd
        } else if let length = try HeadParser.contentLength(fields) {
            body = .counted(length)
        } else {
            body = .untilEnd
        }
    }

    /// True if the final response follows.
    package var isInterim: Bool { status < 200 && status != 101 }

    /// True if the connection no longer carries HTTP: it was upgraded, or hijacked, as `attach` and `exec` do for old clients.
    package var endsHTTP: Bool { status == 101 || body == .untilEnd }

    /// True if the server wants to reuse the connection.
    package var keepsAlive: Bool {
        let tokens = fields.tokens("connection")
        return !endsHTTP && (minorVersion == 1 ? !tokens.contains("close") : tokens.contains("keep-alive"))
    }
}
