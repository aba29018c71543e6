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
    public var versions: SupportedVersions
    /// The reason why the node can run no tasks, or empty if it can.
    public var failure: String
    /// See `Node.isIsolated`.
    public var isIsolated = false

    public init(
        description: SwarmNode.Description, address: HostPort? = nil, isServing: Bool, dataPath: IPAddress? = nil,
        tunnelKey: [UInt8] = [], versions: SupportedVersions = .ofThisRelease, failure: String = ""
    ) {
        self.description = description
        self.address = address
        self.isServing = isServing
        self.dataPath = dataPath
        self.tunnelKey = tunnelKey
        self.versions = versions
        self.failure = failure
    }

    public init(_ wire: WireNodeReport) throws(MalformedMessage) {
        guard [0, 32].contains(wire.tunnelKey.count) else {
            throw MalformedMessage("the length of a WireGuard key", wire.tunnelKey.count)
        }
        address = HostPort(wire.address)
        dataPath = IPAddress(wire.dataPath)
        // Workers of the first release report their address without a port.
        let hostOnly = wire.format == .json ? wire.address : ""
        guard wire.address.isEmpty || IPAddress(address?.host ?? hostOnly) != nil, wire.dataPath.isEmpty || dataPath != nil
        else {
            throw MalformedMessage("an address of a node", "no IP address")
        }
        do {
            description = SwarmNode.Description(try MessageFormat.decode(wire.encodedDescription, WireNodeDescription.init(_:)))
        } catch {
            throw MalformedMessage("the description of a node", "unreadable")
        }
        isServing = wire.serving
        tunnelKey = Array(wire.tunnelKey)
        versions = SupportedVersions(wire.versions)
        failure = wire.failure.bounded(to: 1024)
        isIsolated = wire.isolated
    }

    /// The WireGuard public key in base64, or nil if the node has none.
    public var tunnelKeyText: String? { tunnelKey.isEmpty ? nil : Data(tunnelKey).base64EncodedString() }

    public func wire(_ format: MessageFormat = .typed) throws -> WireNodeReport {
        let encodedDescription = try format.encode(description, as: WireNodeDescription(description))
        return .with {
            $0.encodedDescription = encodedDescription
            $0.address = address?.description ?? ""
            $0.serving = isServing
            $0.dataPath = dataPath?.description ?? ""
            $0.tunnelKey = Data(tunnelKey)
            $0.versions = versions.wire
            $0.failure = failure
            $0.isolated = isIsolated
        }
    }
}
