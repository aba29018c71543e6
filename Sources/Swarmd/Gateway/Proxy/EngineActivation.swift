import Glibc
import NIOCore

/// Starts the engine for a client, as `docker.socket` does after `systemctl stop docker`.
///
/// swarmd's own requests must not do that. They use a link to the socket, which exists only while the engine's unit is active.
struct EngineActivation: Sendable {
    private let link: String
    private let engine: Engine

    /// - Parameter socket: the socket on which systemd listens for the engine.
    init(socket: String, link: String, group: any EventLoopGroup) {
        self.link = link
        engine = Engine(socket: socket, group: group)
    }

    /// Returns true if the engine was stopped, and answers now.
    func start() async -> Bool {
        guard access(link, F_OK) != 0 else { return false }
        // The client's own request reports an engine that stays away.
        return (try? await engine.get("/_ping", within: .seconds(120))) != nil
    }
}
