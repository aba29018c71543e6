/// A malformed HTTP message.
///
/// The gateway responds in plain text, like Go's HTTP server, and closes the connection, because the start of the next message is
/// unknown.
package struct HTTPError: Error, Equatable {
    package var status: Int
    package var reason: String

    package init(_ status: Int, _ reason: String) {
        self.status = status
        self.reason = reason
    }

    package static func malformed(_ reason: String) -> HTTPError { HTTPError(400, reason) }
}
