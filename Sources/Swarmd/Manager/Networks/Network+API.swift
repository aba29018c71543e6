import DockerAPI
import IPAddresses
import Orchestration
import SwarmModel

extension Network {
    /// The network as `GET /networks` returns it.
    var apiObject: NetworkResource {
        if isLocal { return spec.localResource(id: id, created: createdAt) }
        return NetworkResource(
            name: name, id: id, created: createdAt,
            ipam: NetworkResource.IPAM(
                options: ipamOptions, config: subnets.map { IPAMPool(subnet: $0.block, range: $0.range, gateway: $0.gateway) }),
            isInternal: spec.isInternal ?? false, isAttachable: spec.isAttachable ?? false, isIngress: isIngress,
            options: (spec.driver?.options ?? [:]).merging([NetworkOption.vni: "\(vni)"]) { first, _ in first },
            labels: spec.labels)
    }

    /// The default IPAM driver has no options, but scripts store their own. Swarm mode adds one to them.
    private var ipamOptions: [String: String]? {
        spec.ipam?.driver?.options.nonEmpty?.merging(["com.docker.network.ipam.serial": "true"]) { first, _ in first }
    }

    /// Returns the network as its tasks show it.
    func attached(version: UInt64) -> SwarmNetwork {
        SwarmNetwork(
            id: id, version: ObjectVersion(index: version), createdAt: createdAt, updatedAt: updatedAt, spec: spec,
            driverState: isLocal ? spec.driver : LogDriver(name: "overlay", options: [NetworkOption.vni: "\(vni)"]),
            ipam: IPAMOptions(
                driver: LogDriver(name: "default", options: ipamOptions),
                configs: subnets.map { IPAMConfig(subnet: $0.block, range: $0.range, gateway: $0.gateway) }))
    }
}

extension Control {
    /// Returns the network with its services.
    func detailed(_ network: Network, in state: ClusterState, _ tasks: [String: Versioned<TaskRecord>]) -> NetworkResource {
        var resource = network.apiObject
        let attached = tasks.values.lazy.map(\.value).filter { $0.networks.contains { $0.networkID == network.id } }
        let tasks = Dictionary(grouping: attached, by: \.serviceID)
        var services: [String: NetworkResource.ServiceInfo] = [:]
        for service in state.services.values.map(\.value) {
            let members = (tasks[service.id] ?? []).filter { !$0.status.state.isTerminal && $0.status.state >= .assigned }
                .compactMap { task in
                    task.networks.first { $0.networkID == network.id }.map { (task, $0.addresses.first ?? "") }
                }
            let address = service.endpoint?.virtualIPs?.first { $0.networkID == network.id }?.address
            guard address != nil || !members.isEmpty else { continue }
            services[service.name] = NetworkResource.ServiceInfo(
                virtualIP: address?.withoutPrefixLength ?? "",
                ports: network.isIngress
                    ? (service.endpoint?.ports ?? []).filter { !$0.isHost }.map {
                        "Target: \($0.target ?? 0), Publish: \($0.published ?? 0)"
                    }
                    : [],
                tasks: members.sorted { $0.0.name < $1.0.name }.map { task, address in
                    NetworkResource.TaskInfo(
                        name: task.name, endpointID: task.id, address: address.withoutPrefixLength,
                        info: ["Host IP": task.nodeID.flatMap { state.nodes[$0] }?.value.address ?? ""])
                })
        }
        resource.services = services
        return resource
    }
}
