import IPAddresses
import NIOCore
import NameService
import SwarmModel

/// Serves DNS on this node's address in each overlay network.
actor NameLayer: NetworkLayer {
    /// The server's port. `BalancingRules` redirects queries from port 53 to it, so that services and other programs can use port
    /// 53 of the node. The number is reserved by IANA and never chosen by the kernel.
    static let port: UInt16 = 253

    private let nodeID: String
    private let server: NameServer
    private let path: String
    private let engineServers: @Sendable () -> [String]
    private var table: NameTable?
    private var own: Set<IPv4Address> = []

    /// - Parameters:
    ///   - path: the file that lists the host's DNS servers.
    ///   - engineServers: returns those of the engine's option `dns`, which replace the host's.
    init(
        nodeID: String, server: NameServer, path: String = "/etc/resolv.conf",
        engineServers: @escaping @Sendable () -> [String]
    ) {
        self.nodeID = nodeID
        self.server = server
        self.path = path
        self.engineServers = engineServers
    }

    /// Updates the names first, then the listening addresses. The networks need not exist on the node yet.
    func apply(_ networks: NodeNetworks) async {
        own = Set(networks.networks.values.compactMap { IPv4Address(cidr: $0.address) })
        let listening = networks.networks.values.filter { !$0.isIngress }.compactMap { IPv4Address(cidr: $0.address) }
        let table = NameTable(networks, nodeID: nodeID, upstreams: upstreams())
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
