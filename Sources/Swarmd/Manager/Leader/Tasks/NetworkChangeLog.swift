import SwarmModel

/// Records the members of every network and the order of their changes.
///
/// - Input: the assignment table adds tasks and nodes' own addresses; `apply` adds node states, services and encryption keys.
/// - Output: `changes(for:since:in:)` returns what one node's session has not sent yet. Its cost depends on the number of
///   changes, not on the size of the networks.
///
/// Invariants:
/// - All networks share one counter, and every difference increments it. A session's cursor holds the last number sent for each
///   network.
/// - A member that changed several times is sent once, in its newest form.
/// - Only a limited number of removed members are remembered. A session whose cursor is older gets nil and has to start over.
/// - A node receives the members of its own networks only.
struct NetworkChangeLog {
    /// Position of one session in the log.
    struct Cursor {
        fileprivate var numbers: [String: UInt64] = [:]
        fileprivate var sent: [String: NetworkAssignment] = [:]
    }

    private var members: [String: NetworkMembers] = [:]
    /// Nodes' own addresses, by network and node.
    private var peers: [String: [String: NetworkPeer]] = [:]
    /// Number of the newest change.
    private var number: UInt64 = 0

    // The rest of the swarm, as of `topology`.
    private var topology: UInt64?
    private var hosts: [String: Host] = [:]
    private var services: [String: UInt64] = [:]
    private var networks: [String: UInt64] = [:]
    private var encrypted: Set<String> = []

    /// The properties of a node that others depend on.
    private struct Host: Equatable {
        var underlay: String
        var tunnelKey: String?
        var isReady: Bool
        var isSilent: Bool
        var facts: NodeFacts
    }

    // MARK: - Members

    mutating func put(_ peer: NetworkPeer) {
        peers[peer.networkID, default: [:]][peer.nodeID] = peer
        update(peer)
    }

    mutating func removePeer(_ network: String, _ node: String) {
        peers[network]?[node] = nil
        members[network]?.set(\.peers, node, to: nil, .peer(node), &number)
        dropIfEmpty(network)
    }

    private mutating func update(_ peer: NetworkPeer) {
        let host = hosts[peer.nodeID]
        let value = PeerAssignment(
            networkID: peer.networkID, nodeID: peer.nodeID, underlay: host?.underlay ?? "", address: peer.address,
            isReady: host?.isReady ?? false, tunnelKey: encrypted.contains(peer.networkID) ? host?.tunnelKey : nil)
        members[peer.networkID, default: NetworkMembers()].set(\.peers, peer.nodeID, to: value, .peer(peer.nodeID), &number)
    }

    /// - Returns: the networks in which other nodes see a difference.
    mutating func put(_ task: TaskRecord) -> [String] {
        guard task.status.state >= .assigned, !task.status.state.isTerminal else { return remove(task) }
        let host = task.nodeID.flatMap { hosts[$0] }
        return task.networks.compactMap { attachment in
            let value = EndpointAssignment(
                task, attachment, on: host?.facts, isNodeReady: host.map { $0.isReady && !$0.isSilent } ?? false)
            let isChanged = members[attachment.networkID, default: NetworkMembers()]
                .set(\.endpoints, task.id, to: value, .endpoint(task.id), &number)
            return isChanged ? attachment.networkID : nil
        }
    }

    /// - Returns: the networks that the task was in.
    mutating func remove(_ task: TaskRecord) -> [String] {
        task.networks.map(\.networkID).filter { network in
            let isChanged = members[network]?.set(\.endpoints, task.id, to: nil, .endpoint(task.id), &number) ?? false
            if isChanged { dropIfEmpty(network) }
            return isChanged
        }
    }

    /// Returns the nodes in a network.
    func nodes(in network: String) -> some Sequence<String> { (peers[network] ?? [:]).keys }

    /// Nodes' own addresses in all networks.
    var allPeers: [NetworkPeer] { peers.values.flatMap(\.values) }

    /// Applies changes of nodes, services and networks.
    ///
    /// - Parameter tasks: returns a node's tasks.
    /// - Returns: the nodes in networks that have changed.
    mutating func apply(_ state: ClusterState, tasks: (String) -> [TaskRecord]) -> Set<String> {
        // Several sessions call this, and some of them with an older state.
        if let topology, state.topology <= topology { return [] }
        topology = state.topology
        let (before, formerNetworks) = (number, networks)
        let former = encrypted
        encrypted = Set(state.networks.values.filter(\.value.isEncrypted).map(\.value.id))
        for network in encrypted.subtracting(former) { for peer in peers[network, default: [:]].values { update(peer) } }
        var changed = hosts.keys.filter { state.nodes[$0] == nil }
        for id in changed { hosts[id] = nil }
        for (id, node) in state.nodes {
            let host = Host(
                underlay: node.value.underlay, tunnelKey: node.value.tunnelKey, isReady: node.value.state == .ready,
                isSilent: node.value.isSilent == true, facts: NodeFacts(node.value))
            if hosts.updateValue(host, forKey: id) != host { changed.append(id) }
        }
        for id in changed {
            for peersByNode in peers.values { if let peer = peersByNode[id] { update(peer) } }
            for task in tasks(id) { _ = put(task) }
        }
        applyServices(state)
        let affected = peers.keys.filter { networks[$0] != formerNetworks[$0] || members[$0]?.hasChanged(since: before) == true }
        return Set(affected.flatMap(nodes))
    }

    private mutating func applyServices(_ state: ClusterState) {
        let former = networks
        networks = state.networks.mapValues(\.version)
        for id in services.keys where state.services[id] == nil {
            services[id] = nil
            for network in members.keys { members[network]?.set(\.services, id, to: nil, .service(id), &number) }
        }
        for (id, service) in state.services where networks != former || services[id] != service.version {
            services[id] = service.version
            for (network, value) in state.networks {
                let isIn = service.value.isIn(value.value)
                guard isIn || members[network]?.services[id] != nil else { continue }
                members[network, default: NetworkMembers()].set(
                    \.services, id, to: isIn ? ServiceAssignment(service.value, in: value.value) : nil, .service(id), &number)
            }
        }
        for network in members.keys { dropIfEmpty(network) }
    }

    /// Drops a network that was removed, once its last member has gone.
    private mutating func dropIfEmpty(_ network: String) {
        guard networks[network] == nil, topology != nil, peers[network]?.isEmpty ?? true,
            members[network]?.endpoints.isEmpty ?? true
        else { return }
        members[network] = nil
        peers[network] = nil
    }

    // MARK: - Changes for nodes

    /// Returns what has changed for a node's data plane, and advances the cursor.
    ///
    /// - Parameter state: the state that was applied last.
    /// - Returns: nil if the cursor is too old; the node then needs a new session.
    func changes(for node: String, since cursor: inout Cursor, in state: ClusterState) -> NetworkChanges? {
        var changes = NetworkChanges()
        for (id, peersByNode) in peers {
            guard let own = peersByNode[node], let network = state.networks[id]?.value, let subnet = network.subnets.first else {
                continue
            }
            let assignment = NetworkAssignment(
                network, subnet: subnet, address: own.address, dataPathPort: state.cluster?.dataPathPort ?? 4789)
            if cursor.sent.updateValue(assignment, forKey: id) != assignment { changes.networks.append(assignment) }
            guard members[id]?.add(to: &changes, id, since: cursor.numbers[id]) ?? true else { return nil }
            cursor.numbers[id] = number
        }
        for id in cursor.sent.keys where peers[id]?[node] == nil || state.networks[id]?.value.subnets.first == nil {
            changes.removedNetworks.append(id)
            members[id]?.addLeaving(to: &changes, id, since: cursor.numbers[id] ?? 0)
            cursor.sent[id] = nil
            cursor.numbers[id] = nil
        }
        changes.sort()
        return changes
    }
}

extension NetworkChanges {
    fileprivate mutating func sort() {
        networks.sort { $0.id < $1.id }
        peers.sort { ($0.networkID, $0.nodeID) < ($1.networkID, $1.nodeID) }
        endpoints.sort { ($0.networkID, $0.taskID) < ($1.networkID, $1.taskID) }
        services.sort { ($0.networkID, $0.id) < ($1.networkID, $1.id) }
        removedNetworks.sort()
        removedPeers.sort()
        removedEndpoints.sort()
        removedServices.sort()
    }
}

extension Service {
    /// Returns true if the service names the network or publishes a port through it.
    fileprivate func isIn(_ network: Network) -> Bool {
        if network.isIngress { return spec.endpoint?.hasIngressPorts ?? false }
        return spec.taskTemplate.networkIDs.contains(network.id)
    }
}
