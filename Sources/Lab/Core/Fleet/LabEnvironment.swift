import Foundation
import Processes

/// The environment of every process that runs on this computer for a lab: steps, scripts, test commands, writers and terminals.
///
/// Docker's client in it reaches an engine of the lab or none, whatever the user's variables and contexts say.
public struct LabEnvironment: Sendable {
    /// The differences from the user's environment; nil removes a variable.
    public private(set) var changes: [String: String?]

    /// The variables with which `docker-machine env` chooses an engine.
    static let engineVariables = ["DOCKER_HOST", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH", "DOCKER_MACHINE_NAME"]

    /// The other variables that can lead a client to a server of the user. Each new bash reads the file `BASH_ENV`, which may set any.
    static let otherTargets = [
        "DOCKER_CONTEXT", "DOCKER_TLS", "BUILDX_BUILDER", "BUILDKIT_HOST", "CONTAINER_HOST", "CONTAINER_CONNECTION",
        "TESTCONTAINERS_HOST_OVERRIDE", "ANSIBLE_INVENTORY", "BASH_ENV",
    ]

    /// Creates an environment in which no engine is chosen.
    ///
    /// Without `DOCKER_HOST`, as after `docker-machine env --unset`, the client would use the user's current context. It finds one that
    /// does not exist instead. Both names appear in its errors.
    public init(user: [String: String] = ProcessInfo.processInfo.environment) {
        changes = Dictionary(uniqueKeysWithValues: (Self.engineVariables + Self.otherTargets).map { ($0, nil) })
        changes["DOCKER_HOST"] = "unix:///nonexistent/eval-lab-env-first.sock"
        changes["DOCKER_CONTEXT"] = "eval-lab-env-first"
        changes[ImageEngine.variable] = ImageEngine(user: user).name
    }

    public func adding(_ variables: [String: String]) -> LabEnvironment {
        var environment = self
        for (name, value) in variables { environment.changes[name] = value }
        return environment
    }

    public subscript(name: String) -> String? { changes[name] ?? nil }

    /// The command that reads the user's own settings of an interactive bash.
    package static let userStartUp = "[ ! -r ~/.bashrc ] || . ~/.bashrc"

    /// The start-up file of an interactive bash. It restores this environment after the user's settings, except for `PATH`.
    public var startUpFile: String {
        let commands = changes.filter { $0.key != "PATH" }.sorted { $0.key < $1.key }.map { name, value in
            value.map { "export \(name)=\(ShellWord.quote($0))" } ?? "unset \(name)"
        }
        return ([Self.userStartUp] + commands).joined(separator: "\n")
    }
}
