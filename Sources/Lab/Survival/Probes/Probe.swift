import Foundation
import LabFile
import MachineHost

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
    var headers: [Header] = []
    /// The status of the healthy service.
    var status: Int?
    /// The value of `--probe`, without secrets; nil for a probe that the stack implies.
    var wish: String?
    /// The other services in whose absence the probe fails.
    var needs: Set<String> = []

    func concerns(_ service: String) -> Bool { service == self.service || needs.contains(service) }

    /// Returns the address for people. Its path may have a token from the user or from a redirect.
    func url(masking secrets: Secrets) -> String {
        "\(scheme.rawValue)://\(host ?? "NODE"):\(port.number)\(scheme == .tcp ? "" : secrets.masking(path))"
    }

    func accepts(status: Int) -> Bool { status < 500 && (status != 404 || acceptsNotFound) }
}

extension Probe {
    enum Answer: Equatable {
        case none
        /// The server has accepted a TCP connection.
        case open
        case response(ProbeConnection.Response)
    }

    /// Sends one request to the first node, or for a port on the host to the first one that listens.
    func ask(_ addresses: [String], timeout: Duration) async -> Answer {
        for address in addresses.prefix(port.isOnHost ? addresses.count : 1) {
            guard let connection = try? await connect(to: address, timeout: timeout) else { continue }
            defer { connection.close() }
            do {
                guard scheme == .tcp else { return .response(try await connection.request(keepsAlive: false, pause: .zero)) }
                try await connection.checkOpen()
                return .open
            } catch { return .none }
        }
        return .none
    }

    /// Returns true as soon as a request gets a good answer, and false if none does until the deadline.
    func succeeds(_ addresses: [String], timeout: Duration, until deadline: Instant) async throws -> Bool {
        var polling = Polling(until: deadline, every: .milliseconds(300))
        repeat {
            switch await ask(addresses, timeout: timeout) {
            case .open: return true
            case .response(let response) where accepts(status: response.status): return true
            default: break
            }
        } while try await polling.next()
        return false
    }
}

/// A header that probes send.
package struct Header: Sendable, Hashable {
    let name: String
    let value: String

    /// The header with which a load balancer tells that it has ended TLS.
    static let forwardedHTTPS = Header(name: "X-Forwarded-Proto", value: "https")
}

extension Header {
    /// Reads `Name: value`.
    package init(_ text: String) throws {
        guard let match = text.trimmingCharacters(in: .whitespacesAndNewlines).wholeMatch(of: #/([A-Za-z0-9_-]+) *: *([ -~]+)/#)
        else {
            throw LabError("a header needs the form \"Name: value\", in ASCII")
        }
        self.init(name: String(match.1), value: String(match.2))
    }
}

/// A value of `--probe`: `[SERVICE=][SCHEME://][USER:PASSWORD@][HOST]:PORT[/PATH]`. The host only names the site: requests go to the nodes.
package struct ProbeWish: Sendable, Equatable {
    /// Without the password.
    let text: String
    let login: Header?
    let service: String?
    /// Nil for whatever the port speaks.
    let scheme: Probe.Scheme?
    let host: String?
    let port: Int
    let path: String

    package init(_ given: String) throws {
        let credentials = given.firstMatch(of: Self.credentials)
        login = credentials.map { match in
            let pair = String(match.2).removingPercentEncoding ?? String(match.2)
            return Header(name: "Authorization", value: "Basic \(Data(pair.utf8).base64EncodedString())")
        }
        let text = Self.withoutPassword(given)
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

    private static var credentials: Regex<(Substring, Substring, Substring)> { #/(:\/\/)([^\/\s:]*:[^\/\s]*)@/# }

    /// Removes `USER:PASSWORD@` from the addresses in a text.
    package static func withoutPassword(_ text: String) -> String { text.replacing(credentials) { $0.1 } }
}
