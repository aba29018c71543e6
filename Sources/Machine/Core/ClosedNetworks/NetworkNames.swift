import IPAddresses
import MachineModel
import MachineRegistry
import NIOCore
import NameService

/// Answers the DNS questions of a closed network's machines. A question leaves the host only if the rules let its asker out.
struct NetworkNames {
    let rules: NetworkRules

    func answer(_ question: Question, from client: IPv4Address) -> NameAnswer {
        guard let name = question.name.key else { return .noSuchName }
        let permit = rules.provisioning[client.description]
        let isLetOut = rules.policy.allowed.contains(.internet) || permit != nil
        if let machine = machine(withReverseName: name) {
            return .records(question.type == .ptr ? [Record(question.name, .ptr(machine), timeToLive: 0)] : [])
        }
        var addresses = rules.site.machines[name].map { [$0] } ?? rules.addresses(of: name)
        if addresses.isEmpty { addresses = permit?.servers.first { $0.host == name }?.addresses ?? [] }
        // Images from a private registry come through the host even during provisioning, and so do those of a running stack.
        let isDirect = permit?.coversContainers == true && ForeignRegistry.wellKnown.contains(name)
        if addresses.isEmpty, !isDirect, !rules.policy.allowed.contains(.internet), rules.policy.registryNames.contains(name) {
            addresses = RegistryAddresses.all
        }
        guard addresses.isEmpty else {
            let records = addresses.compactMap { IPv4Address($0) }.map { Record(question.name, .a($0), timeToLive: 0) }
            return .records(question.type == .a ? records : [])
        }
        guard isLetOut, let dnsmasq = try? SocketAddress(ipAddress: rules.site.gateway, port: 53) else { return .noSuchName }
        return .forward([dnsmasq])
    }

    private func machine(withReverseName name: String) -> DomainName? {
        guard name.hasSuffix(".in-addr.arpa") else { return nil }
        let address = name.split(separator: ".").dropLast(2).reversed().joined(separator: ".")
        return rules.site.machines.first { $0.value == address }.flatMap { DomainName($0.key) }
    }
}
