import DockerAPI
import FoundationEssentials
import IPAddresses
import SwarmModel

/// A node's description of itself, sent to the leader.
public struct NodeReport: Sendable, Equatable {
    public var description: SwarmNode.Description
    /// For managers: the IP address and management port for other nodes. Ignored for workers.
    public var address: HostPort?
    /// True for managers whose etcd member serves requests.
    public var isServing: Bool
    /// The address for overlay traffic, or nil to use the node's address.
    public var dataPath: IPAddress?
    /// The WireGuard public key, 32 bytes, or empty if the node has none.
    public var tunnelKey: [UInt8]
    /// The reason why the node can run no tasks, or empty if it can.
    public var failure: String
    /// See `Node.isIsolated`.
    public var isIsolated = false
    /// The time since the node would have joined Docker's gossip: a manager with its engine, a worker with its first session.
    public var gossipAge = Duration.zero

    public init(
        description: SwarmNode.Description, address: HostPort? = nil, isServing: Bool, dataPath: IPAddress? = nil,
        tunnelKey: [UInt8] = [], failure: String = ""
    ) {
        self.description = description
        self.address = address
        self.isServing = isServing
        self.dataPath = dataPath
        self.tunnelKey = tunnelKey
        self.failure = failure
    }

    public init(_ wire: WireNodeReport) throws(MalformedMessage) {
        guard [0, 32].contains(wire.tunnelKey.count) else {
            throw MalformedMessage("the length of a WireGuard key", wire.tunnelKey.count)
        }
        address = HostPort(wire.address)
        dataPath = IPAddress(wire.dataPath)
        guard wire.address.isEmpty || IPAddress(address?.host ?? "") != nil, wire.dataPath.isEmpty || dataPath != nil else {
            throw MalformedMessage("an address of a node", "no IP address")
        }
        description = SwarmNode.Description(wire.node)
        isServing = wire.serving
        tunnelKey = Array(wire.tunnelKey)
        failure = wire.failure.bounded(to: 1024)
        isIsolated = wire.isolated
        gossipAge = .milliseconds(min(wire.gossipMilliseconds, UInt64(UInt32.max)))
    }

    /// The WireGuard public key in base64, or nil if the node has none.
    public var tunnelKeyText: String? { tunnelKey.isEmpty ? nil : Data(tunnelKey).base64EncodedString() }

    public var wire: WireNodeReport {
        .with {
            $0.node = WireNodeDescription(description)
            $0.address = address?.description ?? ""
            $0.serving = isServing
            $0.dataPath = dataPath?.description ?? ""
            $0.tunnelKey = Data(tunnelKey)
            $0.versions = .current
            $0.failure = failure
            $0.isolated = isIsolated
            $0.gossipMilliseconds = UInt64(max(0, gossipAge / .milliseconds(1)))
        }
    }
}
