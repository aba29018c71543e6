import Foundation
import MachineModel
import Processes
import Synchronization

/// A client of Docker Hub, or of the registry in its place. It uses curl, which knows this computer's proxies and authorities.
struct HubClient: Sendable {
    let settings: RegistrySettings
    /// Seconds for the name lookup, TCP and TLS.
    var connectTimeout = 5

    /// The descriptions follow the registry's name.
    enum Failure: Error, Equatable, CustomStringConvertible {
        /// The network or the registry is down.
        case unreachable(String, Outage)
        /// The registry has no such image, or none that this client may read: Docker Hub does not say which.
        case missing
        case refused(String)
        /// The registry still answers with status 429 after several attempts.
        case rateLimited(advice: String)

        var description: String {
            switch self {
            case .unreachable(let reason, _): "cannot be reached (\(reason))"
            case .missing: "has no such image"
            case .refused(let reason): reason
            case .rateLimited(let advice): "allows no more pulls for now: \(advice)"
            }
        }
    }

    enum Outage: Equatable {
        /// Only a timeout shows it.
        case silence
        /// The name is unknown, or the connection is refused.
        case noConnection
        /// The registry answers with an error, or breaks off.
        case fault
    }

    enum Kind: String {
        case manifest = "manifests"
        case blob = "blobs"
    }

    /// Checks that the registry answers at all.
    func ping() async throws {
        let response = try await request("").send()
        guard [200, 401].contains(response.status) else { throw Failure.unreachable("HTTP status \(response.status)", .fault) }
    }

    func checkLogin() async throws {
        do { _ = try await send(request(""), repository: "", needsLogin: true) } catch Failure.missing { throw loginFailure }
    }

    /// Returns the manifest to which a tag leads. Docker Hub does not count this question as a pull.
    func digest(of repository: String, tag: String) async throws -> ContentDigest {
        var request = request("\(repository)/manifests/\(tag)")
        request.options = [Self.acceptedManifests] + Self.onlyHeaders
        let headers = try await send(request, repository: repository).headers
        // Engines no longer read the first format of manifests, which images like progrium/consul have.
        guard headers["content-type"]?.hasPrefix("application/vnd.docker.distribution.manifest.v1") != true else {
            throw Failure.missing
        }
        if let digest = headers["docker-content-digest"].flatMap({ ContentDigest($0) }) { return digest }
        // Some registries omit the header.
        request.options = [Self.acceptedManifests, ("max-filesize", "\(ImageManifest.largest)")]
        return ContentDigest(of: try await send(request, repository: repository).body)
    }

    /// Returns the bytes of a layer; nil if the registry does not tell them.
    func size(of digest: ContentDigest, in repository: String) async throws -> UInt64? {
        var request = request("\(repository)/blobs/\(digest)")
        request.options = Self.onlyHeaders
        return try await send(request, repository: repository).headers["content-length"].flatMap { UInt64($0) }
    }

    /// Appends the rest of a manifest or a layer to a file, which grows as it arrives.
    ///
    /// - Parameter room: the most bytes that the cache can take.
    func download(_ kind: Kind, _ digest: ContentDigest, of repository: String, to file: URL, room: UInt64) async throws {
        var request = request("\(repository)/\(kind.rawValue)/\(digest)")
        // Other layers may fill the line meanwhile.
        (request.connectTimeout, request.isBrief) = (30, false)
        let limit = kind == .manifest ? min(room, UInt64(ImageManifest.largest)) : room
        request.options = [
            ("output", file.path), ("no-buffer", nil), ("speed-limit", "1"), ("speed-time", "60"), ("max-filesize", "\(limit)"),
            kind == .manifest ? Self.acceptedManifests : ("continue-at", "-"),
        ]
        do {
            _ = try await send(request, repository: repository)
        } catch Refusal.noRanges {
            try FileManager.default.removeItem(at: file)
            _ = try await send(request, repository: repository)
        } catch let failure as Failure where failure == Self.tooLarge && limit == room {
            throw CacheContents.full
        }
    }

    private func request(_ path: String) -> Request {
        Request(url: "\(settings.upstream)/v2/\(path)", connectTimeout: connectTimeout, authority: settings.authority)
    }

    // MARK: - Authorization

    private struct Scope: Hashable {
        var settings: RegistrySettings
        var repository: String
    }

    /// The last accepted values of the header `Authorization`.
    private static let authorizations = Mutex<[Scope: String]>([:])

    private var loginFailure: Failure {
        .refused(
            settings.login.map { "refuses the login of \($0.user): \"\(settings.loginCommand)\" sets another one" }
                ?? "wants a login: \"\(settings.loginCommand)\" sets one")
    }

    /// - Parameter needsLogin: false continues without a login that is refused. Public images need none, and access tokens expire.
    private func send(_ request: Request, repository: String, needsLogin: Bool = false) async throws -> Response {
        let scope = Scope(settings: settings, repository: repository)
        var request = request
        request.authorization = Self.authorizations.withLock { $0[scope] }
        var response = try await sendPatiently(request)
        if request.authorization != nil, response.isClientError {
            Self.authorizations.withLock { $0[scope] = nil }
            // Amazon ECR answers an expired token with 400, and without a challenge.
            if ![401, 429].contains(response.status) {
                request.authorization = nil
                response = try await sendPatiently(request)
            }
        }
        if response.status == 401 {
            let challenge = response.headers["www-authenticate"] ?? ""
            do {
                request.authorization = try await answer(challenge, as: settings.login)
            } catch let failure as Failure where failure == loginFailure && !needsLogin {
                request.authorization = try await answer(challenge, as: nil)
            }
            response = try await sendPatiently(request)
        }
        try check(response)
        Self.authorizations.withLock { known in
            if known.count > 1000 { known = [:] }
            known[scope] = request.authorization
        }
        return response
    }

    /// Answers a challenge such as `Bearer realm="https://auth.docker.io/token",service="…",scope="…"`.
    private func answer(_ challenge: String, as login: RegistrySettings.Login?) async throws -> String {
        let basic = login.map { "Basic " + Data("\($0.user):\($0.password)".utf8).base64EncodedString() }
        guard challenge.lowercased().hasPrefix("bearer") else {
            guard let basic else { throw loginFailure }
            return basic
        }
        let parameters = challenge.matches(of: #/(\w+)="([^"]*)"/#).map { URLQueryItem(name: String($0.1), value: String($0.2)) }
        guard var realm = parameters.first(where: { $0.name == "realm" })?.value.flatMap({ URLComponents(string: $0) }),
            realm.scheme == "https" || settings.upstream.hasPrefix("http:")
        else { throw Failure.refused("names no safe address for logins") }
        realm.queryItems = (realm.queryItems ?? []) + parameters.filter { ["service", "scope"].contains($0.name) }
        var request = Request(url: realm.string ?? "", connectTimeout: connectTimeout, authority: settings.authority)
        request.authorization = basic
        let response = try await sendPatiently(request)
        do { try check(response) } catch Failure.missing where basic != nil { throw loginFailure }
        struct Grant: Decodable {
            var token: String?
            var accessToken: String?
        }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let grant = try? decoder.decode(Grant.self, from: response.body)
        guard let token = grant?.token ?? grant?.accessToken else { throw Failure.refused("sends no token") }
        return "Bearer \(token)"
    }

    // MARK: - HTTP

    /// The seconds to wait after each answer with status 429. Amazon ECR Public allows one anonymous pull per second.
    private static let backoff = [1.0, 2.0, 4.0]

    /// Sends a request, and repeats it while the registry asks for a short pause.
    private func sendPatiently(_ request: Request) async throws -> Response {
        var response = try await request.send()
        for seconds in Self.backoff {
            guard response.status == 429, let asked = response.shortRetryDelay else { break }
            // The jitter separates the pulls that machines start together.
            try await Task.sleep(for: .seconds(max(asked, seconds * .random(in: 1...1.5))))
            response = try await request.send()
        }
        return response
    }

    private func check(_ response: Response) throws {
        switch response.status {
        // 416 says that a download had nothing left.
        case 200, 206, 416: return
        case 401, 403, 404: throw Failure.missing
        case 429:
            let advice = settings.login == nil ? "\"\(settings.loginCommand)\" raises the limit" : "try again later"
            throw Failure.rateLimited(advice: advice)
        default: throw Failure.unreachable("HTTP status \(response.status)", .fault)
        }
    }

    private enum Refusal: Error {
        /// The server cannot continue a download.
        case noRanges
    }

    private static let tooLarge = Failure.refused("sends a file that is too large")

    private static let onlyHeaders: [(String, String?)] = [("head", nil), ("output", "/dev/null")]

    private static let acceptedManifests: (String, String?) = (
        "header",
        "Accept: application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json, "
            + "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json"
    )

    private struct Request {
        var url: String
        var connectTimeout: Int
        var authority: String?
        /// curl's options, without dashes.
        var options: [(String, String?)] = [("max-filesize", "1000000")]
        /// False for a transfer that may take any time.
        var isBrief = true
        var authorization: String?

        /// Follows redirections. curl sends no authorization to other hosts.
        func send() async throws -> Response {
            var all = options + [("url", url), ("connect-timeout", "\(connectTimeout)"), ("proto", "=http,https")]
            // Engines wait 30 seconds for the answer, too.
            if isBrief { all.append(("max-time", "\(max(25, connectTimeout + 5))")) }
            if let authority { all.append(("cacert", authority)) }
            if let authorization { all.append(("header", "Authorization: \(authorization)")) }
            if let host = URL(string: url)?.host(), host == "localhost" || host.hasPrefix("127.") {
                all.append(("noproxy", host))
            }
            // Other users can see arguments, so the options are input.
            let words = "--disable --silent --show-error --fail --location --dump-header /dev/stderr --config -"
            var curl = Command("curl", words.split(separator: " ").map(String.init))
            curl.input = Data(all.map { name, value in "\(name) \(value.map(Self.quote) ?? "")\n" }.joined().utf8)
            return try Response(try await curl.run())
        }

        private static func quote(_ text: String) -> String {
            "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").filter { !$0.isNewline } + "\""
        }
    }

    private struct Response {
        var status = 0
        /// The names are in lower case.
        var headers: [String: String] = [:]
        var body: Data

        init(_ curl: CommandResult) throws {
            body = curl.standardOutput
            let lines = curl.errorText.split(whereSeparator: \.isNewline)
            let reason = String(lines.last { $0.hasPrefix("curl: (") }?.trimmingPrefix(#/curl: \(\d+\) /#) ?? "curl failed")
            // See EXIT CODES in curl(1).
            switch curl.status {
            case 0, 22: break
            case 23: throw Failure.refused("sent a file that cannot be stored (\(reason)): is the disk full?")
            case 33: throw Refusal.noRanges
            case 63: throw HubClient.tooLarge
            case 28: throw Failure.unreachable(reason, .silence)
            case 5, 6, 7: throw Failure.unreachable(reason, .noConnection)
            default: throw Failure.unreachable(reason, .fault)
            }
            for line in lines {
                if line.hasPrefix("HTTP/") {
                    status = line.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
                } else if let colon = line.firstIndex(of: ":") {
                    headers[line[..<colon].lowercased()] = line[colon...].dropFirst().trimmingCharacters(in: .whitespaces)
                }
            }
        }

        var isClientError: Bool { (400..<500).contains(status) && status != 416 }

        /// The seconds for which the registry asks to wait; nil if an engine would give up first, as with Docker Hub's quota.
        var shortRetryDelay: Double? {
            guard headers["ratelimit-remaining"]?.hasPrefix("0;") != true else { return nil }
            let seconds = headers["retry-after"].flatMap(Double.init) ?? 0
            return (0...6).contains(seconds) ? seconds : nil
        }
    }
}
