import DockerAPI
import IPAddresses
import SwarmModel

/// Describes networks on worker nodes, which know only the networks they are in.
extension NodeNetworks {
    /// Returns a network in the form of `GET /networks`.
    ///
    /// - Parameter verbose: includes services.
    func resource(_ network: NetworkAssignment, verbose: Bool) -> NetworkResource {
        let vni = [NetworkOption.vni: "\(network.vni)"]
        var resource = NetworkResource(
            name: network.name, id: network.id, created: network.details?.createdAt,
            ipam: NetworkResource.IPAM(
                config: [IPAMPool(subnet: network.subnet, range: network.details?.range, gateway: network.gateway)]),
            isInternal: network.isInternal, isAttachable: network.details?.isAttachable ?? false, isIngress: network.isIngress,
            options: network.options.merging(vni) { first, _ in first }, labels: network.details?.labels)
        if verbose { resource.services = services(in: network) }
        return resource
    }

    /// Returns a network in the form of `GET /networks/{id}`, with its nodes.
    fileprivate func inspection(of network: NetworkAssignment, verbose: Bool) -> NetworkResource {
        var resource = resource(network, verbose: verbose)
        resource.peers = peers.filter { $0.key.network == network.id }.sorted { $0.key < $1.key }
            .map { NetworkResource.Peer(name: $0.key.member, address: $0.value.underlay) }
        return resource
    }

    private func services(in network: NetworkAssignment) -> [String: NetworkResource.ServiceInfo] {
        var infos: [String: NetworkResource.ServiceInfo] = [:]
        for (key, service) in services where key.network == network.id {
            let members = endpoints.values.filter { $0.networkID == network.id && $0.serviceID == service.id }
            infos[service.name] = NetworkResource.ServiceInfo(
                virtualIP: service.virtualIP?.withoutPrefixLength ?? "",
                ports: network.isIngress
                    ? service.ports.filter { $0.publishMode != "host" }.map {
                        "Target: \($0.target ?? 0), Publish: \($0.published ?? 0)"
                    }
                    : [],
                tasks: members.sorted { $0.taskName < $1.taskName }.map { member in
                    let host = peers[Key(network.id, member.nodeID)]?.underlay ?? ""
                    return NetworkResource.TaskInfo(
                        name: member.taskName, endpointID: member.taskID,
                        address: member.addresses.first?.withoutPrefixLength ?? "", info: ["Host IP": host])
                })
        }
        return infos
    }
}

extension Worker {
    /// Returns the swarm networks of this node, sorted by name.
    public func networkResources(verbose: Bool) -> [NetworkResource] {
        let overlays = nodeNetworks.networks.values.map { nodeNetworks.resource($0, verbose: verbose) }
        return (overlays + localSpecs.map { $1.localResource(id: $0, created: nil) }).sorted { $0.name < $1.name }
    }

    /// - Parameter name: an ID, a name, or a prefix of an ID, tried in this order.
    /// - Throws: status 404 if there is no match, 400 if there are several.
    public func networkResource(_ name: String, verbose: Bool) throws(APIError) -> NetworkResource {
        let all = networkResources(verbose: false)
        let matches = [all.filter { $0.id == name }, all.filter { $0.name == name }, all.filter { $0.id.hasPrefix(name) }]
        guard !name.isEmpty, let found = matches.first(where: { !$0.isEmpty }) else {
            throw APIError(404, "network \(name) not found")
        }
        guard found.count == 1 else { throw APIError(400, "network \(name) is ambiguous (\(found.count) matches found)") }
        return nodeNetworks.networks[found[0].id].map { nodeNetworks.inspection(of: $0, verbose: verbose) } ?? found[0]
    }
}
