import DockerAPI
import DockerAPIClient
import FoundationEssentials
import NIOCore
import SwarmModel

extension EngineClient {
    /// Lists all containers with their requested addresses.
    func attachableContainers() async throws -> [AttachableContainer] {
        var request = Request(.GET, "/containers/json")
        request.query = [("all", "1")]
        return try await send(request).decode([AttachableContainer].self)
    }

    /// Returns the folder in which the engine keeps its files.
    func dataFolder() async throws -> String {
        struct Info: Decodable {
            var folder: String
            enum CodingKeys: String, CodingKey { case folder = "DockerRootDir" }
        }
        return try await send(Request(.GET, "/info")).decode(Info.self).folder
    }

    /// Returns true if a container is in a network that leads outside, and is no overlay network.
    func hasLocalExit(_ container: ContainerInspection) async throws -> Bool {
        let joined = container.networkSettings?.networks ?? [:]
        guard joined.count > 1 else { return false }
        return try await send(Request(.GET, "/networks")).decode([EngineNetworks.Summary].self).contains {
            joined[$0.name] != nil && $0.isInternal != true && !$0.isOverlay
        }
    }

    /// Disconnects a container from a network. Succeeds if it is not connected.
    func disconnect(_ container: String, from network: String) async throws {
        struct Body: Encodable {
            var container: String
            var isForced = true
            enum CodingKeys: String, CodingKey {
                case container = "Container"
                case isForced = "Force"
            }
        }
        var request = Request(.POST, "/networks/\(network)/disconnect")
        request.body = ByteBuffer(bytes: try JSONEncoder().encode(Body(container: container)))
        do {
            try await send(request)
        } catch is APIError {
            // The container or the network is gone, or they are not connected.
        }
    }

    private static let lifeEvents = ["start", "die", "rename", "destroy"]

    /// Reports each container that has started or ended, or was renamed or removed, until cancelled or until the stream ends.
    ///
    /// - Parameter begun: called once the engine has subscribed this client.
    func changes(
        since: Timestamp, begun: @Sendable () async throws -> Void,
        each: @Sendable (_ container: String, _ isRemoved: Bool) async -> Void
    ) async throws {
        try await events(since: since, filters: ["type": ["container"], "event": Self.lifeEvents], begun: begun) { message in
            guard message.kind == "container", Self.lifeEvents.contains(message.action) else { return }
            await each(message.actor.id, message.action == "destroy")
        }
    }
}
