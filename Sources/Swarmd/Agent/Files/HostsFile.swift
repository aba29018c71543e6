import DockerAPI
import IPAddresses
import SwarmModel

/// The `/etc/hosts` of a task with published ports that is in other networks, too.
///
/// The engine would list the container's address in the ingress network as well, but programs such as `hostname -i` expect the
/// address that other tasks can reach, and only that one.
struct HostsFile: Sendable, Equatable {
    static let target = "/etc/hosts"

    private let addresses: [IPv4Address]
    /// Nil if the container is called after its ID.
    private let hostname: String?
    /// `NAME:ADDRESS`
    private let extraHosts: [String]

    /// Returns nil if the engine's own file is right, or if swarmd cannot replace it.
    init?(_ task: TaskRecord, _ configuration: ContainerConfiguration) {
        let networks = Set(task.spec.networkIDs)
        let own = task.networks.filter { networks.contains($0.networkID) }
        addresses = own.compactMap { $0.addresses.first.flatMap(IPv4Address.init(cidr:)) }
        hostname = configuration.hostname
        extraHosts = configuration.host.extraHosts ?? []
        guard !own.isEmpty, own.count < task.networks.count,
            // Only the engine knows the addresses in node-local networks.
            addresses.count == own.count,
            // The task has a file of its own.
            !(configuration.host.mounts ?? []).contains(where: { $0.target == Self.target }),
            // Only the engine knows this address.
            !extraHosts.contains(where: { $0.hasSuffix(":host-gateway") })
        else { return nil }
    }

    /// - Parameter container: the container's ID.
    func text(container: String) -> String {
        let name = hostname ?? String(container.prefix(12))
        let short = name.prefix { $0 != "." }
        var lines = ["127.0.0.1\tlocalhost"]
        if FileStatus.exists("/proc/sys/net/ipv6") {
            lines += [
                "::1\tlocalhost ip6-localhost ip6-loopback", "fe00::0\tip6-localnet", "ff00::0\tip6-mcastprefix",
                "ff02::1\tip6-allnodes", "ff02::2\tip6-allrouters",
            ]
        }
        lines += extraHosts.map { entry in
            let parts = entry.split(separator: ":", maxSplits: 1)
            return "\(parts.last ?? "")\t\(parts.first ?? "")"
        }
        lines += addresses.map { "\($0)\t\(name)" + (short == name ? "" : " \(short)") }
        return lines.joined(separator: "\n") + "\n"
    }
}
