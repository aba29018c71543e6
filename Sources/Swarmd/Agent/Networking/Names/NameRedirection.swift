import IPAddresses
import NFTables

/// Directs the DNS queries of a running container that was created with other DNS servers than the one it needs now.
///
/// The engine cannot change a container's servers. Its resolver asks them from the container's network namespace, so a rule there
/// changes the destination.
public struct NameRedirection: Sendable, Equatable {
    /// The file of the container's network namespace.
    private let namespace: String
    private(set) var table = Table(family: "ip", name: BalancingRules.none.name)

    /// - Parameters:
    ///   - configured: the container's DNS servers; empty if it uses the node's.
    ///   - endpoints: its addresses in swarm networks.
    ///   - left: the resolver of a network that it has just left.
    ///   - upstreams: the node's DNS servers.
    init(
        namespace: String, configured: [IPv4Address], endpoints: [ContainerEndpoint], left: IPv4Address?, upstreams: [IPv4Address]
    ) {
        self.namespace = namespace
        guard !endpoints.contains(where: { $0.resolver.map(configured.contains) == true }) else { return }
        let resolver = endpoints.lazy.compactMap(\.resolver).first
        let hasLostServer = left.map(configured.contains) == true
        let servers: [FilterText] = (configured.isEmpty ? upstreams : configured).map { "\($0)" }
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

    func apply() async throws { try await NFTCommand(FilterProgram(["nsenter", "--net=\(namespace)", "nft"])).put(table) }
}
