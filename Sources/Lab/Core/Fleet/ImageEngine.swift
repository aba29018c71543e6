import Crypto
import DockerAPI
import Foundation
import Processes

/// The Docker Engine that has the user's own images: the one on this computer, unless `LAB_IMAGE_ENGINE` names another.
///
/// `DOCKER_HOST` and the current context count only if they lead to a socket here, as with rootless Docker and Docker Desktop. Otherwise
/// they may be production, or the lab itself.
struct ImageEngine: Sendable {
    static let variable = "LAB_IMAGE_ENGINE"

    /// An address such as `unix:///var/run/docker.sock`, or the name of a context.
    let name: String

    init(user: [String: String] = ProcessInfo.processInfo.environment) {
        if let named = user[Self.variable], !named.isEmpty {
            name = named
            return
        }
        let chosen = [user["DOCKER_HOST"], Self.addressOfContext(user: user)].compactMap(\.self).first { $0.hasPrefix("unix://") }
        let sockets = ["/var/run/docker.sock"] + (user["XDG_RUNTIME_DIR"].map { ["\($0)/docker.sock"] } ?? [])
        name = chosen ?? "unix://\(sockets.first(where: FileManager.default.isWritableFile) ?? sockets[0])"
    }

    /// Returns the folder with the settings of Docker's client.
    static func clientFolder(user: [String: String] = ProcessInfo.processInfo.environment) -> URL {
        if let folder = user["DOCKER_CONFIG"], !folder.isEmpty { return URL(filePath: folder) }
        return FileManager.default.homeDirectoryForCurrentUser.appending(path: ".docker")
    }

    /// Returns a command whose `docker` asks this engine, and whose `podman` asks the one on this computer.
    func command(_ program: String, _ arguments: [String]) -> Command {
        var command = Command(program, arguments)
        // Only an address in the network needs the user's certificates.
        let removed = name.hasPrefix("tcp://") ? [] : LabEnvironment.engineVariables
        for variable in removed + LabEnvironment.otherTargets { command.environment[variable] = .some(nil) }
        command.environment[name.contains("://") ? "DOCKER_HOST" : "DOCKER_CONTEXT"] = name
        return command
    }

    private static func addressOfContext(user: [String: String]) -> String? {
        struct Settings: Decodable { var currentContext: String? }
        struct Context: Decodable {
            struct Endpoint: Decodable { var Host: String? }
            var Endpoints: [String: Endpoint]
        }
        func read<Value: Decodable>(_ path: String, as type: Value.Type) -> Value? {
            try? JSONDecoder().decode(type, from: Data(contentsOf: clientFolder(user: user).appending(path: path)))
        }
        guard let context = user["DOCKER_CONTEXT"] ?? read("config.json", as: Settings.self)?.currentContext else { return nil }
        let id = SHA256.hash(data: Data(context.utf8)).hexadecimal
        return read("contexts/meta/\(id)/meta.json", as: Context.self)?.Endpoints["docker"]?.Host
    }
}
