import DockerAPI
import IPAddresses
import SwarmModel

/// AddressAllocator assigns IPv4 addresses in overlay networks to services, tasks and nodes.
///
/// The `put` methods register existing allocations, for example after a change of leader. The `allocate`, `attach` and `join`
/// methods make new ones, which the caller has to save.
///
/// An address is released when its task ends, when its service leaves the network, and when a node's last task in the network has
/// ended. Standalone containers can share an address, because only one of them has to run at a time.
struct AddressAllocator {
    private struct Entry {
        var network: Network
        var pool: AddressPool
        /// Creation time of the newest task with an address in the network.
        var newest: Timestamp?
        var peers: [String: IPv4Address] = [:]
        /// Tasks with an address, by node.
        var members: [String: Set<String>] = [:]
        /// The tasks of standalone containers, by address.
        var containers: [IPv4Address: Set<String>] = [:]
    }

    struct Failure: Error, Equatable {
        var reason: String
    }

    func contains(network: String) -> Bool { networks[network] != nil || localNetworks[network] != nil }

    /// Returns the networks that a task has to join.
    private func networkIDs(of task: TaskRecord) -> [String] { task.spec.networkIDs + ingress(for: task.endpoint) }

    private var networks: [String: Entry] = [:]
    /// Networks in which each node's engine chooses the addresses.
    private var localNetworks: [String: NetworkSpec] = [:]
    /// Addresses by task and network.
    private var tasks: [String: [String: IPv4Address]] = [:]
    private var services: [String: [String: IPv4Address]] = [:]
    /// Pairs of network and node ID. These nodes may have no task left in the network.
    private var vacated: Set<[String]> = []
    /// Removals of nodes from networks, not yet returned by `removeUnusedPeers`.
    private var removals: [Change] = []
    /// True if an address was released, so that a failed allocation may now succeed.
    var hasReleased = false

    /// The network of the routing mesh.
    private(set) var ingress: String?

    // MARK: - Existing allocations

    mutating func put(_ network: Network) {
        if network.isIngress { ingress = network.id }
        if network.isLocal {
            (localNetworks[network.id], hasReleased) = (network.spec, true)
            return
        }
        if networks[network.id] != nil {
            networks[network.id]?.network = network
            return
        }
        guard let subnet = network.subnets.first, let block = IPv4Block(subnet.block) else { return }
        var pool = AddressPool(block, range: subnet.range.flatMap { IPv4Block($0) })
        if let gateway = IPv4Address(subnet.gateway) { pool.reserve(gateway) }
        networks[network.id] = Entry(network: network, pool: pool)
        hasReleased = true
    }

    mutating func removeNetwork(_ id: String) {
        if ingress == id { ingress = nil }
        localNetworks[id] = nil
        guard let entry = networks.removeValue(forKey: id) else { return }
        for node in entry.peers.keys.sorted() { removals.append(.removePeer(network: id, node: node)) }
    }

    /// Registers a node that already is in a network.
    mutating func put(_ peer: NetworkPeer) {
        guard networks[peer.networkID] != nil else {
            return removals.append(.removePeer(network: peer.networkID, node: peer.nodeID))
        }
        guard let address = IPv4Address(cidr: peer.address), networks[peer.networkID]?.pool.reserve(address) == true else {
            return
        }
        networks[peer.networkID]?.peers[peer.nodeID] = address
        vacated.insert([peer.networkID, peer.nodeID])
    }

    mutating func removeNode(_ id: String) {
        for network in networks.keys.sorted() { removePeer(id, from: network) }
    }

    private mutating func removePeer(_ node: String, from network: String) {
        guard let address = networks[network]?.peers.removeValue(forKey: node) else { return }
        release(address, in: network)
        removals.append(.removePeer(network: network, node: node))
    }

    private mutating func release(_ address: IPv4Address, in network: String) {
        networks[network]?.pool.release(address)
        hasReleased = true
    }

    mutating func put(_ task: TaskRecord) {
        guard !task.status.state.isTerminal else { return removeTask(task.id, on: task.nodeID) }
        for attachment in task.networks where networks[attachment.networkID] != nil {
            let id = attachment.networkID
            if tasks[task.id]?[id] == nil {
                guard let text = attachment.addresses.first, let address = IPv4Address(cidr: text),
                    networks[id]?.pool.reserve(address) == true || task.isAttachment && networks[id]?.containers[address] != nil
                else { continue }
                tasks[task.id, default: [:]][id] = address
                if networks[id]?.newest.map({ $0 < task.createdAt }) ?? true {
                    networks[id]?.newest = task.createdAt
                    networks[id]?.pool.resume(after: address)
                }
            }
            if task.isAttachment, let address = tasks[task.id]?[id] {
                networks[id]?.containers[address, default: []].insert(task.id)
            }
            if let node = task.nodeID { networks[id]?.members[node, default: []].insert(task.id) }
        }
    }

    mutating func removeTask(_ id: String, on node: String?) {
        for (network, address) in tasks.removeValue(forKey: id) ?? [:] {
            networks[network]?.containers[address]?.remove(id)
            if networks[network]?.containers[address]?.isEmpty ?? true {
                networks[network]?.containers[address] = nil
                release(address, in: network)
            }
            guard let node else { continue }
            networks[network]?.members[node]?.remove(id)
            vacated.insert([network, node])
        }
    }

    mutating func put(_ service: Service) {
        var kept: [String: IPv4Address] = [:]
        for virtual in service.endpoint?.virtualIPs ?? [] {
            guard let text = virtual.address, let address = IPv4Address(cidr: text) else { continue }
            if services[service.id]?[virtual.networkID] == address || networks[virtual.networkID]?.pool.reserve(address) == true {
                kept[virtual.networkID] = address
            }
        }
        for (network, address) in services[service.id] ?? [:] where kept[network] != address { release(address, in: network) }
        services[service.id] = kept
    }

    mutating func removeService(_ id: String) {
        for (network, address) in services.removeValue(forKey: id) ?? [:] { release(address, in: network) }
    }

    // MARK: - New allocations

    private mutating func allocate(in id: String) throws(Failure) -> (IPv4Address, text: String) {
        guard let entry = networks[id] else { throw Failure(reason: "network \(id) not found") }
        guard let address = networks[id]?.pool.allocate() else {
            throw Failure(
                reason: "could not find an available IP in network \(entry.network.name) (\(entry.pool.block)): "
                    + "use a network with a larger subnet")
        }
        return (address, entry.pool.block.text(of: address))
    }

    /// Reserves a requested address. Standalone containers may share one.
    private mutating func reserve(_ address: IPv4Address, in id: String) throws(Failure) -> (
        IPv4Address, text: String
    ) {
        guard let entry = networks[id] else { throw Failure(reason: "network \(id) not found") }
        let (name, block) = (entry.network.name, entry.pool.block)
        guard block.hosts.contains(address.number) else {
            throw Failure(reason: "invalid address \(address): not a host address in subnet \(block) of network \(name)")
        }
        guard entry.containers[address] != nil || networks[id]?.pool.reserve(address) == true else {
            throw Failure(reason: "Address already in use: \(address) in network \(name)")
        }
        return (address, block.text(of: address))
    }

    /// Allocates the service's missing virtual IPs. Returns nil if nothing has changed.
    mutating func allocateVirtualIPs(for service: Service) -> Service? {
        guard !service.isRemoved else { return nil }
        let isVirtual = service.spec.endpoint?.mode != "dnsrr"
        let wanted = isVirtual ? service.spec.taskTemplate.networkIDs + ingress(for: service.spec.endpoint) : []
        var service = service
        let old = service
        var addresses: [SwarmService.VirtualIP] = []
        service.allocationError = nil
        for network in wanted where localNetworks[network] == nil {
            // The endpoint may be older than the last update, so existing allocations are looked up here.
            if let present = services[service.id]?[network], let block = networks[network]?.pool.block {
                addresses.append(SwarmService.VirtualIP(networkID: network, address: block.text(of: present)))
                continue
            }
            do throws(Failure) {
                let (address, text) = try allocate(in: network)
                services[service.id, default: [:]][network] = address
                addresses.append(SwarmService.VirtualIP(networkID: network, address: text))
            } catch {
                service.allocationError = error.reason
            }
        }
        if addresses != old.endpoint?.virtualIPs ?? [] {
            service.endpoint = service.endpoint ?? SwarmService.Endpoint(spec: service.spec.endpoint ?? EndpointSpec())
            service.endpoint?.virtualIPs = addresses.isEmpty ? nil : addresses
            put(service)
        }
        return service == old ? nil : service
    }

    private func ingress(for endpoint: EndpointSpec?) -> [String] {
        guard endpoint?.hasIngressPorts ?? false, endpoint?.mode != "dnsrr", let ingress else { return [] }
        return [ingress]
    }

    /// Allocates an address in each of the task's networks, and one for its node where it has none.
    ///
    /// - Parameters:
    ///   - requested: Addresses to use, by network; any address in the others.
    ///   - withNode: False leaves the node's addresses to a later call.
    /// - Throws: If a network is full or a requested address is not available. Then nothing stays allocated.
    mutating func attach(
        _ task: TaskRecord, requested: [String: IPv4Address] = [:], withNode: Bool = true
    ) throws(Failure) -> (TaskRecord, [NetworkPeer]) {
        var (task, peers) = (task, [NetworkPeer]())
        var allocated: [(network: String, address: IPv4Address)] = []
        do throws(Failure) {
            for id in networkIDs(of: task) where !task.networks.contains(where: { $0.networkID == id }) {
                let aliases = task.spec.networks?.first { $0.target == id }?.aliases ?? []
                if let spec = localNetworks[id] {
                    task.networks.append(TaskRecord.Attachment(networkID: id, addresses: [], aliases: aliases, localSpec: spec))
                    continue
                }
                let (address, text) =
                    if let wanted = requested[id] { try reserve(wanted, in: id) } else { try allocate(in: id) }
                allocated.append((id, address))
                task.networks.append(TaskRecord.Attachment(networkID: id, addresses: [text], aliases: aliases))
            }
            for attachment in task.networks where withNode {
                if let node = task.nodeID, let peer = try addPeer(node, in: attachment.networkID) { peers.append(peer) }
            }
        } catch {
            // Skip `release`: it would announce these addresses as newly available.
            for (id, address) in allocated where networks[id]?.containers[address] == nil { networks[id]?.pool.release(address) }
            for peer in peers {
                guard let address = networks[peer.networkID]?.peers.removeValue(forKey: peer.nodeID) else { continue }
                networks[peer.networkID]?.pool.release(address)
            }
            throw error
        }
        for (id, address) in allocated { tasks[task.id, default: [:]][id] = address }
        put(task)
        return (task, peers)
    }

    private mutating func addPeer(_ node: String, in network: String) throws(Failure) -> NetworkPeer? {
        guard networks[network] != nil, networks[network]?.peers[node] == nil else { return nil }
        let (address, text) = try allocate(in: network)
        networks[network]?.peers[node] = address
        return NetworkPeer(networkID: network, nodeID: node, address: text)
    }

    /// Adds all nodes to the network of the routing mesh, as far as it has addresses.
    mutating func joinIngress(_ nodes: some Collection<String>) -> [NetworkPeer] {
        guard let ingress, let entry = networks[ingress], entry.peers.count < nodes.count else { return [] }
        var peers: [NetworkPeer] = []
        for node in nodes.sorted() where entry.peers[node] == nil {
            guard let peer = try? addPeer(node, in: ingress) else { break }
            peers.append(peer)
        }
        return peers
    }

    /// Removes nodes from networks in which they have no task left.
    mutating func removeUnusedPeers() -> [Change] {
        for pair in vacated.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            let (network, node) = (pair[0], pair[1])
            guard network != ingress, networks[network]?.members[node]?.isEmpty ?? true else { continue }
            networks[network]?.members[node] = nil
            removePeer(node, from: network)
        }
        vacated = []
        defer { removals = [] }
        // Skip nodes that have joined again.
        return removals.filter {
            guard case .removePeer(let network, let node) = $0 else { return true }
            return networks[network]?.peers[node] == nil
        }
    }
}
