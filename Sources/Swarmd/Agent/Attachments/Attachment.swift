import DockerAPI
import IPAddresses
import SwarmModel

/// An address reservation for a standalone container of this node in an overlay network.
///
/// The leader allocates it before the engine creates the container, and frees it once the container is gone. Other containers may
/// request the same address, but only one of them can run.
struct Attachment: Sendable {
    /// The task that stands for the reservation in the store. Its status names the container, once there is one.
    var task: TaskRecord
    /// The time at which this process learnt of the reservation.
    var since: ContinuousClock.Instant
    /// True once managers have assigned the task. If an assigned task is missing from a later assignment, it has been deleted.
    var isAssigned: Bool
    /// True if the container is also in a network that is no overlay network.
    var hasLocalNetworks = false
    /// See `EndpointAssignment.hasLocalExit`.
    var hasLocalExit = false
    /// True if the container asks swarmd before the `EngineResolver`.
    var relaysToEngine = false
    /// The task of a service, if the container belongs to one.
    var serviceTaskID: String?
    /// See `EndpointAssignment.links`.
    var links: [String]?

    var containerID: String? { task.status.container?.id }
    var isReleased: Bool { task.status.state.isTerminal }

    /// Without the prefix length.
    var address: String? { task.networks.first?.addresses.first?.withoutPrefixLength }
    var subnet: IPv4Block? { task.networks.first?.addresses.first.flatMap { IPv4Block($0) } }
    var networkID: String? { task.networks.first?.networkID }
    /// The DNS servers that the user has requested.
    var nameservers: [String]? { task.spec.container?.dns?.nameservers.nonEmpty }

    /// Returns true if the engine should have created the container by now.
    func isOverdue(at now: ContinuousClock.Instant) -> Bool { containerID == nil && since + Self.creationTimeout <= now }

    /// The time the engine has to create a container.
    static let creationTimeout: Duration = .seconds(90)
}

/// The network and address to pass to the engine for a standalone container.
public struct AttachedEndpoint: Sendable, Equatable {
    /// The ID of the attachment.
    public var id: String
    /// The name of the engine's network.
    public var networkName: String
    public var endpoint: ContainerEndpoint
}

extension Attachment {
    /// Returns true if a container uses this reservation's address.
    func isHeld(by container: AttachableContainer) -> Bool {
        address.map(container.addresses.contains) ?? container.networks.contains(task.networks.first?.localSpec?.name ?? "")
    }
}

/// The part of a `GET /containers/json` entry that shows which networks a container is in.
struct AttachableContainer: Decodable, Sendable {
    var id: String
    var state: String
    /// The addresses requested at creation (`IPAMConfig`), not those the engine chose.
    var addresses: Set<String>
    /// The names of its networks.
    var networks: Set<String>

    private enum CodingKeys: String, CodingKey {
        case id = "Id"
        case state = "State"
        case settings = "NetworkSettings"
    }

    private struct Settings: Decodable {
        var networks: [String: ContainerInspection.Endpoint]?
        enum CodingKeys: String, CodingKey { case networks = "Networks" }
    }

    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        id = try values.decode(String.self, forKey: .id)
        state = try values.decodeIfPresent(String.self, forKey: .state) ?? ""
        let networks = try values.decodeIfPresent(Settings.self, forKey: .settings)?.networks ?? [:]
        self.networks = Set(networks.keys)
        addresses = Set(networks.values.compactMap { $0.requested?.address })
    }
}

extension Attachment {
    /// Resumes a reservation that an earlier process has saved.
    init(saved task: TaskRecord) { self.init(task: task, since: .now, isAssigned: true) }
}
