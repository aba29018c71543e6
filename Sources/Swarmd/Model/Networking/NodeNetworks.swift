import DockerAPI

/// The input of a node's data plane: the networks that the node takes part in, with all their peers, endpoints and services.
///
/// The state is complete, so nodes never exchange addresses with each other. Managers send all of it at the beginning of a
/// session, and `NetworkChanges` afterwards.
public struct NodeNetworks: Codable, Sendable, Equatable {
    /// Identifies a node, task or service within a network.
    public struct Key: Codable, Sendable, Hashable, Comparable {
        public var network: String
        public var member: String

        public init(_ network: String, _ member: String) {
            self.network = network
            self.member = member
        }

        public static func < (left: Key, right: Key) -> Bool { (left.network, left.member) < (right.network, right.member) }
    }

    /// By ID. The network of the routing mesh is present on every node.
    public var networks: [String: NetworkAssignment] = [:]
    /// All nodes in each network, including this one.
    public var peers: [Key: PeerAssignment] = [:]
    /// All tasks in each network, on any node.
    public var endpoints: [Key: EndpointAssignment] = [:]
    public var services: [Key: ServiceAssignment] = [:]

    public init() {}
}

/// A network that a node takes part in.
public struct NetworkAssignment: Codable, Sendable, Equatable {
    public var id: String
    public var name: String
    /// The VXLAN network identifier.
    public var vni: UInt32
    /// UDP port for VXLAN traffic between nodes.
    public var dataPathPort: UInt32
    /// CIDR, for example `10.0.1.0/24`.
    public var subnet: String
    /// Reserved in the subnet, so that each node can use it as the default gateway of its containers: `10.0.1.1`.
    public var gateway: String
    /// This node's own address in the network, CIDR.
    public var address: String
    /// The MTU of containers in bytes, or nil to derive it from the underlay network.
    public var mtu: Int?
    /// Isolates containers from external networks.
    public var isInternal: Bool
    public var isEncrypted: Bool
    /// True for the network of the routing mesh.
    public var isIngress: Bool
    /// Options of the network driver.
    public var options: [String: String]
    /// Nil if the assignment was saved by an older version.
    public var details: Details?

    /// Properties that the engine shows to users but the data plane ignores.
    public struct Details: Codable, Sendable, Equatable {
        public var createdAt: Timestamp
        public var labels: [String: String]?
        public var isAttachable: Bool
        /// The part of the subnet available for allocation, in CIDR notation, or nil for the whole subnet.
        public var range: String?

        public init(createdAt: Timestamp, labels: [String: String]?, isAttachable: Bool, range: String?) {
            self.createdAt = createdAt
            self.labels = labels
            self.isAttachable = isAttachable
            self.range = range
        }
    }

    public init(
        id: String, name: String, vni: UInt32, dataPathPort: UInt32, subnet: String, gateway: String, address: String,
        mtu: Int? = nil, isInternal: Bool = false, isEncrypted: Bool = false, isIngress: Bool = false,
        options: [String: String] = [:], details: Details? = nil
    ) {
        self.id = id
        self.name = name
        self.vni = vni
        self.dataPathPort = dataPathPort
        self.subnet = subnet
        self.gateway = gateway
        self.address = address
        self.mtu = mtu
        self.isInternal = isInternal
        self.isEncrypted = isEncrypted
        self.isIngress = isIngress
        self.options = options
        self.details = details
    }

    public init(_ network: Network, subnet: Network.Subnet, address: String, dataPathPort: UInt32) {
        self.init(
            id: network.id, name: network.name, vni: network.vni, dataPathPort: dataPathPort, subnet: subnet.block,
            gateway: subnet.gateway, address: address, mtu: network.mtu, isInternal: network.spec.isInternal ?? false,
            isEncrypted: network.isEncrypted, isIngress: network.isIngress, options: network.spec.driver?.options ?? [:],
            details: Details(
                createdAt: network.createdAt, labels: network.spec.labels, isAttachable: network.spec.isAttachable ?? false,
                range: subnet.range))
    }
}

/// A node that takes part in a network.
public struct PeerAssignment: Codable, Sendable, Equatable {
    public var networkID: String
    public var nodeID: String
    /// The node's address for traffic between nodes, without a port.
    public var underlay: String
    /// The node's own address in the network, CIDR.
    public var address: String
    /// True if managers receive the node's heartbeats.
    public var isReady: Bool
    /// The node's WireGuard public key, base64. Nil in unencrypted networks, and if the node has not reported a key.
    public var tunnelKey: String?

    public init(
        networkID: String, nodeID: String, underlay: String, address: String, isReady: Bool, tunnelKey: String? = nil
    ) {
        self.networkID = networkID
        self.nodeID = nodeID
        self.underlay = underlay
        self.address = address
        self.isReady = isReady
        self.tunnelKey = tunnelKey
    }
}

/// A task's endpoint in a network. It exists from the task's assignment to a node until the task has ended.
public struct EndpointAssignment: Codable, Sendable, Equatable {
    public var networkID: String
    public var taskID: String
    /// The container's name: `web.1.<id>`, or the name of a standalone container.
    public var taskName: String
    /// Empty for a standalone container.
    public var serviceID: String
    public var serviceName: String
    /// Further names, including the container's hostname and short ID. They resolve while the endpoint is ready.
    public var aliases: [String]
    /// CIDR; currently always one.
    public var addresses: [String]
    public var nodeID: String
    /// DNS servers for external names, or nil to use the node's.
    public var nameservers: [String]?
    /// True if the endpoint can receive traffic: the task is running and healthy, is not about to stop, and its node is
    /// available.
    public var isReady: Bool
    /// The ID of a standalone container, which has a task for each of its networks, or that of the task whose container
    /// the user has connected. Only its own node sets it.
    public var containerID: String?
    /// True if the container is also in a network of the engine, which may be its way out. Only its own node sets it.
    public var hasLocalNetworks: Bool?
    /// True if such a network is not internal. The engine may still route through this one. Only its own node sets it.
    public var hasLocalExit: Bool?
    /// True if the engine's resolver in the container gets the names that the swarm lacks. Only its own node sets it.
    public var relaysToEngine: Bool?
    /// The container's own names for others (`--link NAME:ALIAS`). Only its own node sets them.
    public var links: [String]?

    /// The same for all endpoints of a container on this node.
    public var owner: String { containerID ?? taskID }

    /// True for a standalone container that does not run. Another one may use its address meanwhile.
    public var isIdle: Bool { serviceID.isEmpty && !isReady }

    public init(
        networkID: String, taskID: String, taskName: String, serviceID: String, serviceName: String, aliases: [String] = [],
        addresses: [String], nodeID: String, nameservers: [String]? = nil, isReady: Bool
    ) {
        self.networkID = networkID
        self.taskID = taskID
        self.taskName = taskName
        self.serviceID = serviceID
        self.serviceName = serviceName
        self.aliases = aliases
        self.addresses = addresses
        self.nodeID = nodeID
        self.nameservers = nameservers
        self.isReady = isReady
    }

    public init(_ task: TaskRecord, _ attachment: TaskRecord.Attachment, on node: Node?) {
        self.init(task, attachment, on: node.map(NodeFacts.init), isNodeReady: node?.state == .ready)
    }

    /// - Parameters:
    ///   - node: The task's node; nil if it is unknown.
    ///   - isNodeReady: True if managers receive the node's heartbeats.
    public init(_ task: TaskRecord, _ attachment: TaskRecord.Attachment, on node: NodeFacts?, isNodeReady: Bool) {
        let isReady =
            task.status.state == .running && task.status.container?.pid != 0 && task.desiredState <= .complete && isNodeReady
        // Aliases of other endpoints do not resolve.
        let hostnames = isReady ? node.map(task.hostnames) ?? [] : []
        self.init(
            networkID: attachment.networkID, taskID: task.id, taskName: task.containerName ?? task.name,
            serviceID: task.serviceID, serviceName: task.serviceName,
            aliases: attachment.aliases + hostnames.filter { !attachment.aliases.contains($0) },
            addresses: attachment.addresses, nodeID: task.nodeID ?? "",
            nameservers: task.spec.container?.dns?.nameservers.nonEmpty,
            isReady: isReady)
    }
}

/// A service's endpoint in a network.
public struct ServiceAssignment: Codable, Sendable, Equatable {
    public var networkID: String
    public var id: String
    public var name: String
    public var aliases: [String]
    /// `vip` or `dnsrr`.
    public var mode: String
    /// CIDR, or nil without a virtual IP, as with `dnsrr`.
    public var virtualIP: String?
    /// All published ports. Ports with `publishMode` `ingress` are open on every node, those with `host` on nodes that run a
    /// task.
    public var ports: [PortConfig]
    /// True if tasks see the client's address on published ports, whichever node receives the request.
    public var keepsClientAddress: Bool?

    public init(
        networkID: String, id: String, name: String, aliases: [String] = [], mode: String, virtualIP: String? = nil,
        ports: [PortConfig] = [], keepsClientAddress: Bool? = nil
    ) {
        self.networkID = networkID
        self.id = id
        self.name = name
        self.aliases = aliases
        self.mode = mode
        self.virtualIP = virtualIP
        self.ports = ports
        self.keepsClientAddress = keepsClientAddress
    }

    public init(_ service: Service, in network: Network) {
        self.init(
            networkID: network.id, id: service.id, name: service.name,
            aliases: service.spec.taskTemplate.networks?.first { $0.target == network.id }?.aliases ?? [],
            mode: service.spec.endpoint?.mode ?? "vip",
            virtualIP: service.endpoint?.virtualIPs?.first { $0.networkID == network.id }?.address,
            ports: service.endpoint?.ports ?? [],
            keepsClientAddress: service.spec.labels?[ServiceLabel.clientAddress] == "keep" ? true : nil)
    }
}

/// The difference between two states of `NodeNetworks`.
public struct NetworkChanges: Codable, Sendable, Equatable {
    public var networks: [NetworkAssignment] = []
    public var peers: [PeerAssignment] = []
    public var endpoints: [EndpointAssignment] = []
    public var services: [ServiceAssignment] = []
    public var removedNetworks: [String] = []
    public var removedPeers: [NodeNetworks.Key] = []
    public var removedEndpoints: [NodeNetworks.Key] = []
    public var removedServices: [NodeNetworks.Key] = []

    public init() {}

    public init(from old: NodeNetworks, to new: NodeNetworks) {
        (networks, removedNetworks) = Self.difference(old.networks, new.networks)
        (peers, removedPeers) = Self.difference(old.peers, new.peers)
        (endpoints, removedEndpoints) = Self.difference(old.endpoints, new.endpoints)
        (services, removedServices) = Self.difference(old.services, new.services)
    }

    public var isEmpty: Bool { self == NetworkChanges() }

    private static func difference<Key: Comparable & Hashable, Value: Equatable>(
        _ old: [Key: Value], _ new: [Key: Value]
    ) -> ([Value], [Key]) {
        var changed: [(Key, Value)] = []
        for (key, value) in new where old[key] != value { changed.append((key, value)) }
        let removed = old.keys.filter { new[$0] == nil }
        return (changed.sorted { $0.0 < $1.0 }.map(\.1), removed.sorted())
    }
}

extension NodeNetworks {
    /// Without the encrypted networks and everything in them.
    public var unencrypted: NodeNetworks { without(\.isEncrypted) }

    /// Returns these networks without some of them, and everything in those.
    public func without(_ isExcluded: (NetworkAssignment) -> Bool) -> NodeNetworks {
        var left = self
        for network in networks.values where isExcluded(network) {
            left.networks[network.id] = nil
            left.peers = left.peers.filter { $0.key.network != network.id }
            left.endpoints = left.endpoints.filter { $0.key.network != network.id }
            left.services = left.services.filter { $0.key.network != network.id }
        }
        return left
    }

    public mutating func apply(_ changes: NetworkChanges) {
        for id in changes.removedNetworks { networks[id] = nil }
        for key in changes.removedPeers { peers[key] = nil }
        for key in changes.removedEndpoints { endpoints[key] = nil }
        for key in changes.removedServices { services[key] = nil }
        for network in changes.networks { networks[network.id] = network }
        for peer in changes.peers { peers[Key(peer.networkID, peer.nodeID)] = peer }
        for endpoint in changes.endpoints { endpoints[Key(endpoint.networkID, endpoint.taskID)] = endpoint }
        for service in changes.services { services[Key(service.networkID, service.id)] = service }
    }
}
