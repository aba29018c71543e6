import IPAddresses
import NFTables

/// Directs the DNS queries of a running container that was created with other DNS servers than the one it needs now.
///
/// The engine cannot change a container's servers. Its resolver asks them from the container's network namespace, so a rule there
/// changes the destination. Since version 28, it asks the node's servers from the node's namespace. So a container that needs no names of
/// the engine bypasses that resolver.
public struct NameRedirection: Sendable, Equatable {
    /// The file of the container's network namespace.
    private let namespace: String
    private var bypassesEngine = false
    private(set) var table = Table(family: "ip", name: BalancingRules.none.name)

    /// - Parameters:
    ///   - configured: the container's DNS servers; empty if it uses the node's.
    ///   - endpoints: its addresses in swarm networks.
    ///   - left: the resolver of a network that it has just left.
    ///   - upstreams: the node's DNS servers.
    ///   - needsEngine: true if the container is in a local network with names.
    init(
        namespace: String, configured: [IPv4Address], endpoints: [ContainerEndpoint], left: IPv4Address?,
        upstreams: [IPv4Address],
        needsEngine: Bool
    ) {
        self.namespace = namespace
        guard !endpoints.contains(where: { $0.resolver.map(configured.contains) == true }) else { return }
        let resolver = endpoints.lazy.compactMap(\.resolver).first
        let hasLostServer = left.map(configured.contains) == true
        bypassesEngine = resolver != nil && configured.isEmpty && !needsEngine
        let servers: [FilterText] =
            bypassesEngine ? ["127.0.0.11"] : (configured.isEmpty ? upstreams : configured).map { "\($0)" }
        guard let target = resolver ?? (hasLostServer ? upstreams.first : nil), !servers.isEmpty else { return }
        let query: FilterText = "meta l4proto { tcp, udp } th dport 53"
        table.chains = [
            Chain(
                "names", hook: "nat hook output priority -101",
                rules: ["ip daddr { \(servers.joined(separator: ", ")) } \(query) dnat to \(target)"]),
            // The resolver knows the container by its address in the same network.
            Chain("source", hook: "nat hook postrouting priority 99", rules: ["ip daddr \(target) \(query) masquerade"]),
        ]
    }

    func apply() async throws {
        // Queries to the engine's resolver come from the loopback address, which the kernel would not route.
        let routing =
            bypassesEngine ? ["sh", "-c", #"echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet && exec "$@""#, "sh"] : []
        try await NFTCommand(FilterProgram(["nsenter", "--net=\(namespace)"] + routing + ["nft"])).put(table)
    }
}
