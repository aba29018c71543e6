import HTTPFraming
import NIOCore

/// The first request of a connection to the ``ServiceProxy``.
struct ServiceRequest {
    struct Target: Equatable, CustomStringConvertible {
        var key: String
        var machine: String
        var port: Int

        /// Parses `KEY/MACHINE/PORT`.
        init?(_ text: Substring) {
            guard let match = text.wholeMatch(of: #/([0-9a-f]+)\/([A-Za-z0-9.-]+)\/([0-9]+)/#), let port = UInt16(match.3) else {
                return nil
            }
            key = String(match.1)
            machine = String(match.2)
            self.port = Int(port)
        }

        var description: String { "\(key)/\(machine)/\(port)" }
    }

    let target: Target
    /// The path at which the browser shall ask again, with the cookie; nil if it has done so.
    private(set) var redirection: String?
    /// The bytes for the service: without the cookie, and as the last request of its connection.
    private(set) var forwarded: [UInt8] = []

    static let cookie = "lab_service"

    static func needsMore(_ bytes: [UInt8]) -> Bool { bytes.count < 64 << 10 && HeadScanner.endOfHead(in: bytes) == nil }

    /// Returns nil for a request that is malformed or has no target.
    init?(_ bytes: [UInt8]) {
        guard let end = HeadScanner.endOfHead(in: bytes), let (line, fields) = try? HeadParser.parse(bytes[..<end]) else {
            return nil
        }
        // A worker of one service would stay, and see the requests for all others.
        guard fields["service-worker"] == nil else { return nil }
        if let match = line.prefixMatch(of: #/GET \/\.lab\/([^\/]+\/[^\/]+\/[0-9]+)[\/\\]*([!-~]*) /#) {
            guard let target = Target(match.1) else { return nil }
            self.target = target
            redirection = "/\(match.2)"
            return
        }
        let cookies = fields.values("cookie").flatMap { $0.split(separator: ";") }.map { $0.trimmingPrefix(" ") }
        let prefix = "\(Self.cookie)="
        guard let target = cookies.first(where: { $0.hasPrefix(prefix) }).flatMap({ Target($0.dropFirst(prefix.count)) }) else {
            return nil
        }
        self.target = target
        var head = HeadEditor.dropping(["cookie"], from: ByteBuffer(bytes: bytes[..<end]))
        let others = cookies.filter { !$0.hasPrefix(prefix) }
        if !others.isEmpty { head = HeadEditor.set("Cookie", to: others.joined(separator: "; "), in: head) }
        head = HeadEditor.set("Connection", to: fields["upgrade"] == nil ? "close" : "Upgrade", in: head)
        forwarded = Array(head.readableBytesView) + bytes[end...]
    }
}
