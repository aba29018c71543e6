import Foundation
import LabFile

/// A request that clients send to a service again and again.
struct Probe: Sendable, Hashable {
    enum Scheme: String, Sendable { case http, https, tcp }

    /// A published port. The swarm may choose another number in each deployment.
    struct Port: Sendable, Hashable {
        /// The name in the swarm of the service that publishes it.
        let owner: String
        let target: Int
        var number: Int
        /// True if the swarm has chosen the number.
        var isDynamic = false
        /// True if only nodes with a task answer.
        var isOnHost = false
    }

    /// The service that has to answer. A proxy may own the port.
    let service: String
    var port: Port
    var scheme = Scheme.http
    /// The value of the header `Host`; nil for the address of the node.
    var host: String?
    var path = "/"
    /// True if the healthy service answers with 404. Otherwise that status comes from a proxy that has lost its route.
    var acceptsNotFound = false
    /// False for a server that an open connection keeps from answering others.
    var holdsConnections = true

    var url: String { "\(scheme.rawValue)://\(host ?? "NODE"):\(port.number)\(scheme == .tcp ? "" : path)" }

    func accepts(status: Int) -> Bool { status < 500 && (status != 404 || acceptsNotFound) }
}

/// A value of `--probe`: `[SERVICE=][SCHEME://][HOST]:PORT[/PATH]`. The host only names the site: requests go to the nodes.
package struct ProbeWish: Sendable, Equatable {
    let text: String
    let service: String?
    /// Nil for whatever the port speaks.
    let scheme: Probe.Scheme?
    let host: String?
    let port: Int
    let path: String

    package init(_ text: String) throws {
        let pattern = #/(?:([\w.-]+)=)?(?:((?i)https?|tcp):\/\/)?([A-Za-z0-9._-]*?)(?:(?::|^)(\d{1,5}))?([\/?][!-~]*)?/#
        let match = text.trimmingCharacters(in: .whitespacesAndNewlines).wholeMatch(of: pattern)
        scheme = match?.2.flatMap { Probe.Scheme(rawValue: $0.lowercased()) }
        let host = String(match?.3 ?? "")
        guard let match, let port = match.4.flatMap({ Int($0) }) ?? [.http: 80, .https: 443][scheme], (1...65535).contains(port)
        else {
            throw LabError(
                "\(text.quoted()) is no probe: write a published port with a path, such as :8080/health, "
                    + "https://shop.example.com/cart, tcp://:5432 or db=:8080/orders")
        }
        (self.text, service, self.port) = (text, match.1.map(String.init), port)
        self.host = host.isEmpty ? nil : host
        let path = String(match.5 ?? "/")
        self.path = path.hasPrefix("/") ? path : "/" + path
    }
}
