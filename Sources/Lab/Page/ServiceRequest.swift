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
            (key, machine, self.port) = (String(match.1), String(match.2), Int(port))
        }

        var description: String { "\(key)/\(machine)/\(port)" }
    }

    let target: Target
    /// The path at which the browser shall ask again, with the cookie; nil if it has done so.
    private(set) var redirection: String?
    /// The bytes for the service: without the cookie, and as the last request of its connection.
    private(set) var forwarded: [UInt8] = []

    static let cookie = "lab_service"
    private static let headEnd = Array("\r\n\r\n".utf8)

    static func needsMore(_ bytes: [UInt8]) -> Bool { bytes.count < 64 << 10 && !bytes.contains(headEnd) }

    /// Returns nil for a request without a target.
    init?(_ bytes: [UInt8]) {
        guard let end = bytes.firstRange(of: Self.headEnd) else { return nil }
        var lines = String(decoding: bytes[..<end.lowerBound], as: UTF8.self).split(separator: "\r\n")
        func values(_ name: String) -> [Substring] {
            lines.filter { $0.lowercased().hasPrefix("\(name):") }.map { $0.dropFirst(name.count + 1) }
        }
        // A worker of one service would stay, and see the requests for all others.
        guard values("service-worker").isEmpty else { return nil }
        if let match = lines.first?.prefixMatch(of: #/GET \/\.lab\/([^\/]+\/[^\/]+\/[0-9]+)[\/\\]*([!-~]*) /#) {
            guard let target = Target(match.1) else { return nil }
            (self.target, redirection) = (target, "/\(match.2)")
            return
        }
        let cookies = values("cookie").flatMap { $0.split(separator: ";") }.map { $0.trimmingPrefix(" ") }
        let prefix = "\(Self.cookie)="
        guard let target = cookies.first(where: { $0.hasPrefix(prefix) }).flatMap({ Target($0.dropFirst(prefix.count)) }) else {
            return nil
        }
        self.target = target
        let (others, isUpgrade) = (cookies.filter { !$0.hasPrefix(prefix) }, !values("upgrade").isEmpty)
        lines.removeAll { line in ["cookie:", "connection:"].contains(where: line.lowercased().hasPrefix) }
        if !others.isEmpty { lines.append("Cookie: \(others.joined(separator: "; "))") }
        lines.append(isUpgrade ? "Connection: Upgrade" : "Connection: close")
        forwarded = Array(lines.joined(separator: "\r\n").utf8) + bytes[end.lowerBound...]
    }
}
