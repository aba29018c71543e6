import Foundation
import Processes

/// The logins that `docker login` and `podman login` have stored for the user.
public struct DockerLogins: Sendable {
    private struct Settings: Decodable {
        struct Entry: Decodable {
            var auth: String?
            var identitytoken: String?
        }
        var auths: [String: Entry]?
        var credsStore: String?
        var credHelpers: [String: String]?
    }

    /// The paths of the files, the preferred one first. They need not exist.
    public let files: [String]

    public init(files: [String]) { self.files = files }

    /// Finds the files of the user.
    ///
    /// - Parameter clientFolder: the folder with the settings of Docker's client.
    public init(clientFolder: URL, environment: [String: String] = ProcessInfo.processInfo.environment) {
        let podman = environment["REGISTRY_AUTH_FILE"] ?? environment["XDG_RUNTIME_DIR"].map { "\($0)/containers/auth.json" }
        files = [clientFolder.appending(path: "config.json").path] + [podman].compactMap(\.self)
    }

    /// The registries with a login, as `HOST[:PORT]`.
    public var registries: [String] {
        settings.flatMap { Array(($0.auths ?? [:]).keys) + Array(($0.credHelpers ?? [:]).keys) }.map(Self.registry)
    }

    /// Returns nil if the user has no login there, or its helper does not tell it.
    func login(at registry: String) async -> RegistrySettings.Login? {
        for file in settings {
            let entry = Self.entry(for: registry, in: file.auths)
            let helper = Self.entry(for: registry, in: file.credHelpers)
            if let (server, program) = helper ?? entry.flatMap({ entry in file.credsStore.map { (entry.key, $0) } }),
                let login = await Self.ask(program, about: server)
            {
                return login
            }
            guard let pair = entry?.value.auth.flatMap({ Data(base64Encoded: $0) }).map({ String(decoding: $0, as: UTF8.self) }),
                let colon = pair.firstIndex(of: ":")
            else { continue }
            return .init(user: String(pair[..<colon]), password: entry?.value.identitytoken ?? String(pair[colon...].dropFirst()))
        }
        return nil
    }

    private var settings: [Settings] {
        files.compactMap { try? JSONDecoder().decode(Settings.self, from: Data(contentsOf: URL(filePath: $0))) }
    }

    /// Returns the registry's entry whose key Docker itself would use, or else the one with the shortest path.
    private static func entry<Value>(for registry: String, in entries: [String: Value]?) -> (key: String, value: Value)? {
        func rank(_ key: String) -> (Int, Int, String) {
            let path = key.trimmingPrefix(#/https?:\/\//#).drop { $0 != "/" }
            return (key == dockerHubKey ? 0 : 1, path.count, key)
        }
        return entries?.filter { Self.registry(of: $0.key) == registry && !isSessionToken($0.key) }.min {
            rank($0.key) < rank($1.key)
        }
    }

    /// A login through the browser also stores the tokens of its OAuth session, which no registry accepts as a password.
    private static func isSessionToken(_ key: String) -> Bool {
        key.hasSuffix("/access-token") || key.hasSuffix("/refresh-token")
    }

    private static let dockerHubKey = "https://index.docker.io/v1/"

    /// Keys may be addresses, such as `https://index.docker.io/v1/`.
    private static func registry(of key: String) -> String {
        let host = key.lowercased().trimmingPrefix(#/https?:\/\//#).prefix { $0 != "/" }
        return host.hasSuffix(".docker.io") ? ForeignRegistry.dockerHub : String(host)
    }

    private static func ask(_ helper: String, about server: String) async -> RegistrySettings.Login? {
        struct Answer: Decodable {
            var Username: String
            var Secret: String
        }
        var command = Command("docker-credential-\(helper)", ["get"])
        command.input = Data(server.utf8)
        command.timeout = .seconds(20)
        guard let answer = try? await JSONDecoder().decode(Answer.self, from: Data(command.output().utf8)) else { return nil }
        return .init(user: answer.Username, password: answer.Secret)
    }
}
