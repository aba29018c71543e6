import IPAddresses
import Logging
import NIOCore
import NameService
import SwarmModel
import Synchronization

/// Serves DNS on this node's address in each overlay network.
actor NameLayer: NetworkLayer {
    /// The server's port. `BalancingRules` redirects queries from port 53 to it, so that services and other programs can use port
    /// 53 of the node. The number is reserved by IANA and never chosen by the kernel.
    static let port: UInt16 = 253

    private let nodeID: String
    private let server: NameServer
    private let path: String
    private let engineServers: @Sendable () -> [String]
    private let logger: Logger?
    private let hasLoggedKindness = Atomic(false)
    private var table: NameTable?
    private var own: Set<IPv4Address> = []

    /// - Parameters:
    ///   - path: the file that lists the host's DNS servers.
    ///   - engineServers: returns those of the engine's option `dns`, which replace the host's.
    init(
        nodeID: String, server: NameServer, path: String = "/etc/resolv.conf", logger: Logger? = nil,
        engineServers: @escaping @Sendable () -> [String]
    ) {
        self.logger = logger
        self.nodeID = nodeID
        self.server = server
        self.path = path
        self.engineServers = engineServers
    }

    /// Updates the names first, then the listening addresses. The networks need not exist on the node yet.
    func apply(_ networks: NodeNetworks) async {
        own = Set(networks.networks.values.compactMap { IPv4Address(cidr: $0.address) })
        let listening = networks.networks.values.filter { !$0.isIngress }.compactMap { IPv4Address(cidr: $0.address) }
        var table = NameTable(networks, nodeID: nodeID, upstreams: upstreams())
        table.onKindness = { self.logKindness() }
        self.table = table
        server.use(table)
        await server.listen(on: Set(listening))
    }

    /// Checks the upstream servers every 10 seconds until cancelled, then closes the sockets.
    func run() async {
        while (try? await Task.sleep(for: .seconds(10))) != nil { refresh() }
        await server.stop()
    }

    func removeAll() async { await server.stop() }

    /// Logs only the first answer, because a client may ask many times a second.
    private nonisolated func logKindness() {
        if !hasLoggedKindness.exchange(true, ordering: .relaxed) { logger?.notice("\(Kindness.nameWithoutTask)") }
    }

    private func upstreams() -> [SocketAddress] {
        ResolverFile.servers(at: engineServers(), except: own).nonEmpty ?? ResolverFile.servers(path: path, except: own)
    }

    func refresh() {
        let upstreams = upstreams()
        guard var table, table.upstreams != upstreams else { return }
        table.upstreams = upstreams
        self.table = table
        server.use(table)
    }
}
