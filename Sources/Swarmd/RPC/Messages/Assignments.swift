import DockerAPI
import FoundationEssentials
import SwarmModel
import SwiftProtobuf

/// The tasks assigned to a node, with the secrets, configs and networks that they need. Contains either the complete state or the
/// changes since the last message.
public struct Assignments: Sendable, Equatable {
    /// True if everything missing here must be removed from the node.
    public var isComplete: Bool
    public var tasks: [TaskRecord] = []
    /// Secrets and configs used by the tasks.
    public var data: [TaskData] = []
    /// IDs of tasks whose containers must be removed.
    public var removedTasks: [String] = []
    public var removedSecrets: [String] = []
    public var removedConfigs: [String] = []
    /// Changes for the node's data plane.
    public var network = NetworkChanges()

    public init(isComplete: Bool) { self.isComplete = isComplete }

    public var isEmpty: Bool {
        !isComplete && tasks.isEmpty && data.isEmpty && removedTasks.isEmpty && removedSecrets.isEmpty && removedConfigs.isEmpty
            && network.isEmpty
    }

    /// Encodes the assignments as one or more messages.
    public func wire() throws -> [WireAssignments] {
        var splitter = MessageSplitter(isComplete: isComplete)
        splitter.message.removedTasks = removedTasks
        splitter.message.removedSecrets = removedSecrets
        splitter.message.removedConfigs = removedConfigs
        splitter.message.removedNetworks = network.removedNetworks
        splitter.message.removedPeers = network.removedPeers.map(WireNetworkMember.init)
        splitter.message.removedEndpoints = network.removedEndpoints.map(WireNetworkMember.init)
        splitter.message.removedNetworkServices = network.removedServices.map(WireNetworkMember.init)
        let encoder = JSONEncoder()
        for item in data { splitter.append(try encoder.encode(item), to: item.kind == .secret ? \.secrets : \.configs) }
        for item in network.networks { try splitter.append(WireNetworkAssignment(item), to: \.networks) }
        for item in network.peers { try splitter.append(WirePeerAssignment(item), to: \.peers) }
        for item in network.services { try splitter.append(WireServiceAssignment(item), to: \.networkServices) }
        for item in network.endpoints { try splitter.append(WireEndpointAssignment(item), to: \.endpoints) }
        for task in tasks { splitter.append(try encoder.encode(task), to: \.tasks) }
        return splitter.messages
    }

    /// Adds the contents of a message. The assignments are complete when a message has `more` set to false.
    ///
    /// - Throws: `MalformedMessage` or a `DecodingError`.
    public mutating func append(_ wire: WireAssignments) throws {
        let decoder = JSONDecoder()
        isComplete = wire.complete
        tasks += try wire.tasks.map { try decoder.decode(TaskRecord.self, from: $0) }
        data += try (wire.secrets + wire.configs).map { try decoder.decode(TaskData.self, from: $0) }
        removedTasks += wire.removedTasks
        removedSecrets += wire.removedSecrets
        removedConfigs += wire.removedConfigs
        network.networks += try wire.networks.map(NetworkAssignment.init)
        network.peers += wire.peers.map(PeerAssignment.init)
        network.endpoints += wire.endpoints.map(EndpointAssignment.init)
        network.services += try wire.networkServices.map(ServiceAssignment.init)
        network.removedNetworks += wire.removedNetworks
        network.removedPeers += wire.removedPeers.map(NodeNetworks.Key.init)
        network.removedEndpoints += wire.removedEndpoints.map(NodeNetworks.Key.init)
        network.removedServices += wire.removedNetworkServices.map(NodeNetworks.Key.init)
    }
}

/// Distributes items over messages of about 1 MiB, because gRPC accepts at most 4 MiB.
private struct MessageSplitter {
    private static let sizeLimit = 1 << 20

    /// The last message, which is not full yet.
    var message: WireAssignments
    private var full: [WireAssignments] = []
    private var size = 0

    init(isComplete: Bool) { message = .with { $0.complete = isComplete } }

    var messages: [WireAssignments] { full + [message] }

    mutating func append(_ item: Data, to list: WritableKeyPath<WireAssignments, [Data]>) {
        makeRoom(for: item.count)
        message[keyPath: list].append(item)
    }

    mutating func append<Item: SwiftProtobuf.Message>(_ item: Item, to list: WritableKeyPath<WireAssignments, [Item]>) throws {
        let bytes: Data = try item.serializedBytes()
        makeRoom(for: bytes.count)
        message[keyPath: list].append(item)
    }

    private mutating func makeRoom(for count: Int) {
        if size + count > Self.sizeLimit, size > 0 {
            message.more = true
            full.append(message)
            message = .with { $0.complete = message.complete }
            size = 0
        }
        size += count
    }
}
