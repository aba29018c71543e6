import Foundation
import MachineHost
import MachineModel

/// The registry from which public images come, and the login there. Stored in `registry.json`, for a store and all of its instances.
public struct RegistrySettings: Codable, Sendable, Hashable {
    public struct Login: Codable, Sendable, Hashable {
        public var user: String
        public var password: String

        public init(user: String, password: String) { (self.user, self.password) = (user, password) }
    }

    /// The address, without a final slash.
    public private(set) var upstream = Self.dockerHub
    public var login: Login?
    private var cacheLimit: Int?
    /// True for a ``ForeignRegistry``, whose settings are not stored.
    private var isForeign = false
    /// The file with the certificate that the upstream's is signed with, if the system does not know it.
    private(set) var authority: String?

    private enum CodingKeys: String, CodingKey { case upstream, login, cacheLimit }

    /// The most that the cache of images takes, in MB of 2²⁰ bytes.
    public var cacheLimitMB: Int {
        get { min(max(cacheLimit ?? 20 << 10, 0), 1 << 40) }
        set { cacheLimit = newValue }
    }

    public static let fileName = "registry.json"
    static let dockerHub = "https://registry-1.docker.io"
    /// Names a registry in place of Docker Hub. An empty value names Docker Hub.
    static let variable = "SWARMLAB_REGISTRY_UPSTREAM"

    /// The upstream's name in messages.
    public var title: String { isDockerHub ? "Docker Hub" : upstream }

    public var isDockerHub: Bool { upstream == Self.dockerHub }

    /// The upstream's server; nil if its address is invalid.
    public var hostAndPort: (host: String, port: Int)? {
        guard let address = URLComponents(string: upstream), let host = address.host else { return nil }
        return (host, address.port ?? (address.scheme == "http" ? 80 : 443))
    }

    /// The command that stores a login for the upstream.
    var loginCommand: String { isForeign ? "docker login" : "\(Program.name) registry login" }

    init(foreign upstream: String, login: Login?, authority: String?) {
        self.upstream = upstream
        self.login = login
        self.authority = authority
        isForeign = true
    }

    /// Reads the settings as they are stored.
    package init(store: MachineStore) throws {
        let file = Self.file(of: store)
        guard FileManager.default.fileExists(atPath: file.path) else { return }
        do { self = try JSONDecoder().decode(Self.self, from: Data(contentsOf: file)) } catch {
            throw MachineError.failed(
                "cannot read \(file.path): delete it, and repeat \"\(Program.name) registry login\" if you need that")
        }
    }

    /// Returns the settings, after storing the upstream that the environment names.
    ///
    /// - Throws: `MachineError.failed` if that is no address of a registry.
    public static func current(
        store: MachineStore, environment: [String: String] = ProcessInfo.processInfo.environment
    ) throws -> RegistrySettings {
        var settings = try RegistrySettings(store: store)
        guard let upstream = try environment[variable].map(address), upstream != settings.upstream else { return settings }
        // A password is only for the registry that it was given for.
        (settings.upstream, settings.login) = (upstream, nil)
        try settings.save(in: store)
        return settings
    }

    /// Returns the file's content for another computer; nil if nothing was ever set here.
    public static func exported(store: MachineStore, environment: [String: String]) throws -> Data? {
        _ = try current(store: store, environment: environment)
        return try? Data(contentsOf: file(of: store))
    }

    public func save(in store: MachineStore) throws {
        try MachineStore.makeFolder(store.base)
        try JSONEncoder().encode(self).writePrivately(to: Self.file(of: store))
    }

    /// Asks the upstream whether it accepts the login.
    ///
    /// - Throws: `MachineError.failed` with its reason.
    public func verify() async throws {
        do { try await HubClient(settings: self).checkLogin() } catch let failure as HubClient.Failure {
            throw MachineError.failed("\(title) \(failure)")
        }
    }

    private static func file(of store: MachineStore) -> URL { store.base.appending(path: fileName) }

    /// Accepts a registry's address as people write it.
    private static func address(_ text: String) throws -> String {
        let trimmed = text.trimmingCharacters(in: .whitespacesAndNewlines)
        guard !trimmed.isEmpty else { return dockerHub }
        guard let parts = URLComponents(string: trimmed.contains("://") ? trimmed : "https://\(trimmed)"),
            let scheme = parts.scheme?.lowercased(), ["http", "https"].contains(scheme), let host = parts.host?.lowercased(),
            !host.isEmpty, parts.user == nil, parts.query == nil
        else {
            throw MachineError.failed(
                "\(variable) is not the address of a registry, such as https://mirror.example.com. "
                    + "A login belongs into \"\(Program.name) registry login\"")
        }
        guard !["docker.io", "index.docker.io", "hub.docker.com"].contains(host) else { return dockerHub }
        var path = parts.path.split(separator: "/")
        if path.last == "v2" { path.removeLast() }
        return (["\(scheme)://\(host)\(parts.port.map { ":\($0)" } ?? "")"] + path.map(String.init)).joined(separator: "/")
    }
}
