import IPAddresses
import NFTables
import SwarmModel

/// Directs the DNS queries of a running container to the server that it needs.
///
/// The engine cannot change a container's servers. Its resolver asks those of `--dns` from the container's network namespace, so a rule
/// there changes the destination. It may ask the node's servers from the node's namespace, where no rule can tell containers apart. A
/// container without `--dns` therefore asks swarmd first, which relays other names to the `EngineResolver`.
public struct NameRedirection: Sendable, Equatable {
    /// Keeps neighbours from the loopback interface, which `route_localnet` would open to them (as in CVE-2020-8558).
    private static let loopbackGuard = Chain(
        "loopback", hook: "filter hook prerouting priority raw",
        rules: [#"iifname != "lo" ip daddr 127.0.0.0/8 drop"#, #"iifname != "lo" ip saddr 127.0.0.0/8 drop"#])

    /// The file of the container's network namespace.
    private let namespace: String
    private var bypassesEngine = false
    private(set) var table = Table(family: "ip", name: BalancingRules.none.name)

    /// - Parameters:
    ///   - configured: the container's DNS servers; empty if it uses the node's.
    ///   - endpoints: its addresses in swarm networks.
    ///   - left: the subnet of a network that it has left.
    ///   - upstreams: the DNS servers for other names: the user's, or the node's.
    ///   - engine: the resolver to relay to, if the container has no DNS servers.
    init(
        namespace: String, configured: [IPv4Address], endpoints: [ContainerEndpoint], left: IPv4Block?,
        upstreams: [IPv4Address], engine: EngineResolver?
    ) {
        self.namespace = namespace
        let resolvers = endpoints.compactMap(\.resolver)
        guard !resolvers.contains(where: configured.contains) else { return }
        let hasLostServer = configured.contains { left?.contains($0) == true }
        guard let target = resolvers.first ?? (hasLostServer ? upstreams.first : nil) else { return }
        bypassesEngine = configured.isEmpty
        redirect(bypassesEngine ? [EngineResolver.address] : configured, to: target)
        if let engine { table.chains.append(engine.relayChain(from: resolvers)) }
    }

    /// Bypasses the engine for a task that is in the ingress network and in other overlay networks. Returns nil for other tasks.
    ///
    /// To the engine, ingress is a network like any other. It would answer for the names of this node's tasks with their addresses there,
    /// at which tasks do not reach each other.
    init?(namespace: String, task: TaskRecord, endpoints: [ContainerEndpoint]) {
        guard let resolver = endpoints.lazy.compactMap(\.resolver).first, endpoints.contains(where: { $0.resolver == nil }),
            !task.hasLocalNetworks, task.spec.predefinedNetwork == nil,
            Nameservers(task.spec.container?.dns?.nameservers).fallbacks.isEmpty
        else { return nil }
        self.namespace = namespace
        bypassesEngine = true
        redirect([EngineResolver.address], to: resolver)
    }

    /// The rules that remain once queries go to the engine again. `route_localnet` stays on, so its guard does, too.
    var ended: Self {
        var ended = self
        ended.table.chains = [Self.loopbackGuard]
        return ended
    }

    private mutating func redirect(_ addresses: [IPv4Address], to target: IPv4Address) {
        let servers: [FilterText] = addresses.map { "\($0)" }
        let query: FilterText = "meta l4proto { tcp, udp } th dport 53"
        table.chains = [
            Chain(
                "names", hook: "nat hook output priority -101",
                rules: ["ip daddr { \(servers.joined(separator: ", ")) } \(query) dnat to \(target)"]),
            // The resolver knows the container by its address in the same network.
            Chain("source", hook: "nat hook postrouting priority 99", rules: ["ip daddr \(target) \(query) masquerade"]),
            Self.loopbackGuard,
        ]
    }

    func apply() async throws {
        // Queries to the engine's resolver come from the loopback address, which the kernel would not route.
        let routing =
            bypassesEngine ? ["sh", "-c", #"echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet && exec "$@""#, "sh"] : []
        try await NFTCommand(FilterProgram(["nsenter", "--net=\(namespace)"] + routing + ["nft"])).put(table)
    }
}
