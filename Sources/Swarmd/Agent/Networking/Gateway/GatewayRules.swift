import IPAddresses
import NFTables

/// The rules that take the connections of containers to the router of `GatewayLayer`, and the replies back.
///
/// `dup` sends a packet through a link whatever its destination is. Routing would deliver packets for the node itself at once.
struct GatewayRules: Sendable, Equatable {
    static let none = Table(family: "ip", name: "swarmd-gateway")
    /// The node's end of the link to the router.
    static let overlayLink = "swg-overlay"
    /// The router's port in `docker_gwbridge`.
    static let bridgeLink = "swg-bridge"

    private(set) var table = Self.none

    init(_ input: RuleInput) {
        let link: FilterText = "\"\(word: Self.overlayLink)\""
        table.sets = input.sets.filter { ["subnets", "bridges", "internal", "connected"].contains($0.name) }
        table.chains = [
            // The link has no ARP, so any next hop will do.
            Chain("router", rules: ["dup to 169.254.0.1 device \(link)", "drop"]),
            Chain("container", rules: ["ip daddr @subnets dup to ip daddr", "drop"]),
            // After connection tracking, which therefore never records these connections. Replies to clients have their own way.
            Chain(
                "outward", hook: "filter hook prerouting priority -198",
                rules: [
                    "iifname @internal ip saddr != @connected accept",
                    "iifname \(BalancingRules.ours) ct state new,invalid ether daddr @bridges ip saddr @subnets ip daddr != @subnets goto router",
                ]),
            // Before newer engines drop packets for containers that arrive at another interface.
            Chain("inward", hook: "filter hook prerouting priority raw - 10", rules: ["iifname \(link) goto container"]),
        ]
    }
}
