import FoundationEssentials
import Logging
import SwarmModel
import SwarmSecurity

/// Saves the node's networks on disk, so that a restarted node can use them before it reaches a manager. They contain no secrets.
struct NetworksFile: Sendable {
    /// Such as `/var/lib/docker/swarm/networks`.
    let path: String
    let logger: Logger

    /// Bytes. A task needs about 400 in each of its networks.
    private static let limit = 256 << 20

    /// Returns no networks if the file is missing or cannot be read.
    func load() -> NodeNetworks {
        do {
            guard let bytes = try FileSystem.contents(of: path, limit: Self.limit) else { return NodeNetworks() }
            return try JSONDecoder().decode(NodeNetworks.self, from: Data(bytes))
        } catch {
            logger.warning("cannot read saved networks", metadata: ["path": "\(path)", "error": "\(error)"])
            return NodeNetworks()
        }
    }

    func save(_ networks: NodeNetworks) {
        do {
            try FileSystem.replace(path, with: Array(try JSONEncoder().encode(networks)), isDurable: false)
        } catch {
            logger.error("cannot save networks", metadata: ["path": "\(path)", "error": "\(error)"])
        }
    }

    func remove() { try? FileSystem.remove(path) }
}
