import Basics
import IPAddresses
import Logging
import NFTables
import Netlink
import Processes
import SwarmModel
import SwarmSupport

/// Lets the connections of containers to their node and to the outside arrive through `docker_gwbridge`, where firewalls and access
/// lists expect them.
///
/// Docker connects each container to that bridge. Here, the engine would not make it the default route, and would mix its addresses
/// into names. One router, in a network namespace of its own, therefore masquerades all containers of the node:
///
/// ```
/// container ── swb-… ──GatewayRules──▶ swg-overlay ── router ── swg-bridge ── docker_gwbridge ──▶ node, outside
/// ```
///
/// Without the bridge, or if a step fails, the node routes these connections itself.
actor GatewayLayer: NetworkLayer {
    private let nodeID: String
    private let namespace: String
    private let links: LinkTable
    private let nft: NFTCommand
    private let logger: Logger
    private var input: RuleInput?
    /// The rules in the kernel; nil if unknown.
    private var applied: Table?
    /// The router's routes to overlay networks, with their MTUs; nil if unknown.
    private var routes: [IPv4Block: Int]?
    private var failure: String?
    private let updates = OperationLock()

    /// - Parameters:
    ///   - namespace: the path for the router's network namespace.
    ///   - links: must not be shared.
    init(nodeID: String, namespace: String, links: LinkTable, nft: NFTCommand, logger: Logger) {
        self.nodeID = nodeID
        self.namespace = namespace
        self.links = links
        self.nft = nft
        self.logger = logger
    }

    func apply(_ networks: NodeNetworks) async {
        input = RuleInput(networks, nodeID: nodeID)
        await engineNetworksChanged()
    }

    func engineNetworksChanged() async { try? await updates.withoutInterruption { await self.update() } }

    func removeAll() async { await apply(NodeNetworks()) }

    /// Returns the router's address: a high one, because the engine gives out the lowest, but within the first 256.
    static func address(in subnet: IPv4Block, besides gateway: IPv4Address) -> IPv4Address {
        let number = min(subnet.base + 254, subnet.hosts.upperBound)
        return IPv4Address(number == gateway.number ? number - 1 : number)
    }

    private func update() async {
        guard let input else { return }
        do {
            guard !input.networks.isEmpty, let bridge = try await link(EngineNetworks.gatewayBridgeName) else {
                return try await removeRouter()
            }
            let port = try await link(GatewayRules.bridgeLink)
            if try await link(GatewayRules.overlayLink)?.isUp != true || port?.isUp != true || port?.master != bridge.index {
                try await put(GatewayRules.none)
                guard try await createRouter(at: bridge) else { return }
            }
            try await updateRoutes(input)
            try await put(GatewayRules(input).table)
            failure = nil
        } catch {
            if failure != "\(error)" {
                logger.error("containers bypass docker_gwbridge, and its firewall rules", metadata: ["error": "\(error)"])
            }
            failure = "\(error)"
            try? await put(GatewayRules.none)
        }
    }

    /// - Returns: false if the bridge has no address yet.
    private func createRouter(at bridge: Link) async throws -> Bool {
        let addresses = try await links.onThread { [route = links.route] in Result { try route.addresses() } }.get()
        guard let prefix = addresses.first(where: { $0.link == bridge.index })?.prefix,
            let gateway = IPv4Address("\(prefix.address)")
        else { return false }
        let subnet = IPv4Block(containing: gateway, length: prefix.length)
        routes = nil
        try await runScript([subnet.text(of: Self.address(in: subnet, besides: gateway)), "\(gateway)", "\(bridge.mtu)"])
        return true
    }

    private func removeRouter() async throws {
        try await put(GatewayRules.none)
        if try await link(GatewayRules.overlayLink) != nil { try await runScript([]) }
    }

    /// Routes replies with the MTU of their network, because `dup` forbids the node to fragment them.
    private func updateRoutes(_ input: RuleInput) async throws {
        var wanted: [IPv4Block: Int] = [:]
        for network in input.networks { wanted[network.subnet] = try await link(network.assignment.bridge)?.mtu }
        guard wanted != routes else { return }
        let outdated = (routes ?? [:]).keys.filter { wanted[$0] == nil }
        let commands = outdated.map { "route delete \($0)\n" } + wanted.map { "route replace \($0) dev inner mtu \($1)\n" }
        routes = nil
        try await run(["nsenter", "--net=\(namespace)", "ip", "-batch", "-"], input: commands.joined())
        routes = wanted
    }

    private func put(_ table: Table) async throws {
        let earlier = applied
        applied = nil
        try await nft.put(table, after: earlier)
        applied = table
    }

    private func link(_ name: String) async throws -> Link? {
        try await links.onThread { [route = links.route] in Result { try route.link(named: name) } }.get()
    }

    private func runScript(_ arguments: [String]) async throws {
        try await run(["sh"], input: ShellScript(PackageResources.gateway_router_sh).text(with: [namespace] + arguments))
    }

    private func run(_ command: [String], input: String) async throws {
        let result = try await FilterProgram(command).run([], input: input)
        guard result.succeeded else {
            throw CommandError.failed(command: command[0], status: result.status, message: result.errorText)
        }
    }
}
