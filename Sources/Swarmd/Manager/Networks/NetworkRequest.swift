import DockerAPI
import IPAddresses
import SwarmModel

/// Validation of new networks, with Swarm mode's messages where it has some.
extension NetworkCreateRequest {
    /// - Throws: if the request itself is invalid.
    func spec() throws(APIError) -> NetworkSpec {
        let name = name ?? ""
        guard !["bridge", "host", "none", "default"].contains(name) else {
            throw APIError(403, "\(name) is a pre-defined network and cannot be created")
        }
        try ServiceValidation.checkName(name)
        let driver = driver.nonEmpty ?? "overlay"
        guard driver == "overlay" else {
            if isIngress == true { throw APIError(403, "Ingress network can only be global scope network") }
            return try localSpec(name: name, driver: driver)
        }
        if isIngress == true, isAttachable == true { throw .remote(.invalidArgument, "ingress network cannot be attachable") }
        if isIPv6Enabled == true { throw .remote(.unimplemented, "swarm networks do not support IPv6") }
        if configFrom?.network.nonEmpty != nil {
            throw .remote(
                .unimplemented, "overlay networks do not support --config-from: give the subnet and the options directly")
        }
        if let driver = ipam?.driver, !["", "default"].contains(driver) {
            throw .remote(
                .unimplemented,
                "IPAM driver \(driver) is not supported: swarm networks use the default driver")
        }
        if let mtu = options?[NetworkOption.mtu], Int(mtu).map((68...65_535).contains) != true {
            throw ServiceValidation.refusal("invalid MTU \"\(mtu)\": use 68 to 65535 bytes")
        }
        let configs = try pools()
        return NetworkSpec(
            name: name, labels: labels.nonEmpty, driver: LogDriver(name: driver, options: options.nonEmpty),
            isInternal: isInternal == true ? true : nil, isAttachable: isAttachable == true ? true : nil,
            isIngress: isIngress == true ? true : nil,
            ipam: IPAMOptions(
                driver: LogDriver(name: "default", options: ipam?.options.nonEmpty), configs: configs.isEmpty ? nil : configs),
            scope: "swarm")
    }

    /// Returns the spec of a network that each node creates for itself. Its engine checks the options then.
    private func localSpec(name: String, driver: String) throws(APIError) -> NetworkSpec {
        guard NetworkSpec.localDrivers.contains(driver) else {
            throw .remote(
                .unimplemented,
                "services cannot use \(driver) networks: the drivers are overlay, \(NetworkSpec.localDrivers.joined(separator: ", "))"
            )
        }
        let configs = (ipam?.config ?? []).filter { $0 != IPAMPool() }.map {
            IPAMConfig(subnet: $0.subnet.nonEmpty, range: $0.range.nonEmpty, gateway: $0.gateway.nonEmpty)
        }
        var spec = NetworkSpec(
            name: name, labels: labels.nonEmpty, driver: LogDriver(name: driver, options: options.nonEmpty),
            isIPv6Enabled: isIPv6Enabled == true ? true : nil, isInternal: isInternal == true ? true : nil,
            isAttachable: isAttachable == true ? true : nil,
            ipam: IPAMOptions(
                driver: LogDriver(name: (ipam?.driver).nonEmpty ?? "default", options: ipam?.options.nonEmpty),
                configs: configs.isEmpty ? nil : configs), scope: "swarm")
        if configFrom?.network.nonEmpty != nil { spec.configFrom = configFrom }
        return spec
    }

    private func pools() throws(APIError) -> [IPAMConfig] {
        let pools = (ipam?.config ?? []).filter { $0 != IPAMPool() }
        guard pools.count <= 1 else { throw .remote(.unimplemented, "swarm networks have exactly one subnet") }
        guard let pool = pools.first else { return [] }
        func refusal(_ text: String) -> APIError { APIError(400, "invalid network config:\n\(text)") }
        let subnet = pool.subnet ?? ""
        guard let block = IPv4Block(subnet) else {
            if subnet.contains(":") { throw .remote(.unimplemented, "swarm networks do not support IPv6") }
            throw refusal("invalid subnet \(subnet): invalid CIDR block notation")
        }
        guard IPv4Block.isExact(subnet) else { throw refusal("invalid subnet \(subnet): it should be \(block)") }
        // At least the gateway, one node and one task.
        guard block.length <= 29, block.length >= 8 else {
            throw refusal("invalid subnet \(subnet): the prefix must have 8 to 29 bits")
        }
        guard block.base != 0 || (pool.range.nonEmpty ?? pool.gateway.nonEmpty) == nil else {
            throw refusal("invalid subnet \(subnet): an ip-range or a gateway needs the subnet's address")
        }
        if let range = pool.range.nonEmpty {
            guard let part = IPv4Block(range) else { throw refusal("invalid ip-range \(range): invalid CIDR block notation") }
            guard IPv4Block.isExact(range) else { throw refusal("invalid ip-range \(range): it should be \(part)") }
            guard block.contains(part) else { throw refusal("invalid ip-range \(range): it is not in the subnet \(subnet)") }
        }
        if let gateway = pool.gateway.nonEmpty {
            guard let address = IPv4Address(gateway) else { throw refusal("invalid gateway address: \(gateway)") }
            guard block.hosts.contains(address.number) else {
                throw refusal("invalid gateway \(gateway): not a host address of subnet \(subnet)")
            }
        }
        for (name, text) in (pool.auxiliaryAddresses ?? [:]).sorted(by: <) {
            guard let address = IPv4Address(text) else { throw refusal("invalid auxiliary address \(name): invalid address") }
            guard block.contains(address) else {
                throw refusal("invalid auxiliary address \(name): parent subnet \(subnet) doesn't contain this address")
            }
        }
        return [IPAMConfig(subnet: block.description, range: pool.range.nonEmpty, gateway: pool.gateway.nonEmpty)]
    }
}
