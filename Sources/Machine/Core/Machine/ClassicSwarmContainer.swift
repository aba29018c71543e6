import Foundation
import MachineModel

/// A container that makes a machine part of a classic Swarm, as docker-machine created it.
struct ClassicSwarmContainer: Sendable, Equatable {
    var name: String
    /// The arguments of the program `swarm`.
    var command: [String]
    /// The port that the manager serves; nil for an agent.
    var port: Int?

    /// The folder with the engine's certificates, in the machine and in the manager's container.
    static let certificates = "/etc/docker"

    /// Returns the manager of a master, and the agent of a machine that offers its engine.
    ///
    /// - Parameters:
    ///   - address: the machine's address.
    ///   - enginePort: the port at which the manager reaches the machine's engine.
    static func all(for options: SwarmOptions, address: String, enginePort: Int) -> [ClassicSwarmContainer] {
        let prefix = options.isExperimental ? ["--experimental"] : []
        var containers: [ClassicSwarmContainer] = []
        if options.isMaster {
            let port = options.port
            let manage = [
                "manage", "--tlsverify", "--tlscacert=\(certificates)/ca.pem", "--tlscert=\(certificates)/server.pem",
                "--tlskey=\(certificates)/server-key.pem", "-H", options.host, "--strategy", options.strategy, "--advertise",
                "\(address):\(port)",
            ]
            let flags = options.arbitraryFlags.map { "--\($0)" }
            containers.append(
                .init(name: "swarm-agent-master", command: prefix + manage + flags + [options.discovery], port: port))
        }
        if options.isAgent {
            let join = ["join", "--advertise", "\(address):\(enginePort)"] + options.arbitraryJoinFlags.map { "--\($0)" }
            containers.append(.init(name: "swarm-agent", command: prefix + join + [options.discovery]))
        }
        return containers
    }
}

extension SwarmOptions {
    /// The port in `--swarm-host`.
    public var port: Int { URLComponents(string: host)?.port ?? 3376 }
}
