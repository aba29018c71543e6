import Foundation
import MachineModel

/// The mirrors and proxies that the user has configured for a machine.
///
/// Only settings that mean a mirror or a proxy count. Any other address in a file or a script may be a production server.
struct PackageSources: Sendable {
    /// Each is an ``Allowance/port(host:number:)``.
    private(set) var servers: Set<Allowance> = []

    /// The settings of apt and dnf, in which every URL is a mirror or a proxy.
    static let packageManagerPaths = [
        "/etc/apt/sources.list", "/etc/apt/sources.list.d", "/etc/apt/mirrors", "/etc/apt/apt.conf", "/etc/apt/apt.conf.d",
        "/etc/yum.repos.d", "/etc/yum.conf", "/etc/dnf/dnf.conf",
    ]

    /// The files that can set a proxy for shells or for the engine.
    private static let environmentPaths = [
        "/etc/environment", "/etc/profile.d", "/etc/default/docker", "/etc/docker/profile", DaemonFile.path,
        "/etc/systemd/system/docker.service.d", "/var/lib/boot2docker/profile",
    ]

    private static let hostVariables = [
        "MIRROR", "SECURITY_MIRROR", "SWARMLAB_ENGINE_MIRROR", "http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY",
    ]

    /// The default servers, which need neither a rule nor a lookup.
    private static let publicDomains = ["debian.org", "ubuntu.com", "rockylinux.org", "docker.com"]

    /// - Parameter environment: the variables of this process.
    init(of request: CreateRequest, environment: [String: String]) {
        for url in Self.hostVariables.compactMap({ environment[$0] }) + [request.engine.installURL]
            + request.engine.registryMirrors
        {
            add(url)
        }
        addProxies(in: (request.engine.environment + request.engine.arbitraryFlags).joined(separator: "\n"))
        for pair in request.customization.files {
            for text in Self.contents(of: pair, at: Self.packageManagerPaths) { addURLs(in: text) }
            for text in Self.contents(of: pair, at: Self.environmentPaths) { addProxies(in: text) }
        }
        guard let data = try? request.userData?.content() else { return }
        let userData = String(decoding: data, as: UTF8.self)
        addProxies(in: userData)
        for section in userData.matches(of: #/\n(?:apt|yum_repos):.*(?:\n(?:[ \t#].*)?)*?(?=\n[^\s#]|$)/#) {
            addURLs(in: String(section.0))
        }
    }

    /// Adds the servers in a file of ``packageManagerPaths``.
    mutating func addURLs(in settings: String) {
        for match in Self.withoutComments(settings).matches(of: #/\bhttps?://[^\s"';,}\]]+/#.wordBoundaryKind(.simple)) {
            add(String(match.0))
        }
    }

    private mutating func addProxies(in settings: String) {
        for match in Self.withoutComments(settings).matches(of: #/(?i)https?[_-]proxy["']?[ \t]*[=:][ \t]*["']?([^\s"';,}]+)/#) {
            add(String(match.1))
        }
    }

    private mutating func add(_ url: String) {
        let pattern = #/(?:(\w+)://)?(?:[^/]*@)?([^/:]+)(?::(\d+))?(?:/.*)?/#
        guard let (_, scheme, host, port) = url.wholeMatch(of: pattern)?.output else { return }
        guard !Self.publicDomains.contains(where: { ".\(host)".hasSuffix(".\($0)") }) else { return }
        guard let server = try? Allowance("\(host):\(port ?? (scheme == "https" ? "443" : "80"))") else { return }
        servers.insert(server)
    }

    private static func withoutComments(_ settings: String) -> String {
        settings.split(whereSeparator: \.isNewline).map { $0.replacing(#/(^|\s)(#|//).*/#, with: "") }.joined(separator: "\n")
    }

    /// Returns the text of each file that a pair copies to one of these paths, or below one.
    private static func contents(of pair: PathPair, at paths: [String]) -> [String] {
        let inside = (try? FileManager.default.subpathsOfDirectory(atPath: pair.host)) ?? []
        let root = pair.guest == "/" ? "" : pair.guest
        // A single file keeps its name if the destination is a directory.
        let copies =
            pair.isFolder
            ? inside.map { (host: "\(pair.host)/\($0)", guest: "\(root)/\($0)") }
            : [root, "\(root)/\(URL(filePath: pair.host).lastPathComponent)"].map { (host: pair.host, guest: $0) }
        return copies.filter { copy in paths.contains { "\(copy.guest)/".hasPrefix("\($0)/") } }
            .compactMap { Customization.script(at: $0.host) }
    }
}
