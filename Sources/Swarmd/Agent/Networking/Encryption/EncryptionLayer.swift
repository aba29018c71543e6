import Glibc
import Logging
import Netlink
import SwarmModel
import SwarmSecurity

/// Connects nodes with WireGuard while this node is in an encrypted network.
///
/// Docker uses IPsec instead, so nodes between which a firewall blocks ESP stay apart.
actor EncryptionLayer: NetworkLayer {
    private let links: LinkLayer
    /// Nil if the node has none.
    private let key: TunnelKey?
    private let logger: Logger
    private var networks = NodeNetworks()
    private var probe = ESPProbe()
    /// The nodes that the kernel's plan leaves out.
    private var omitted: Set<String> = []

    init(links: LinkLayer, key: TunnelKey?, logger: Logger) {
        self.links = links
        self.key = key
        self.logger = logger
    }

    /// - Throws: `EncryptionError`.
    func apply(_ networks: NodeNetworks) async throws {
        self.networks = networks
        omitted = probe.blocked
        guard networks.networks.values.contains(where: \.isEncrypted) else { return await removeDevice() }
        guard let key else { throw EncryptionError("this node has no encryption key") }
        guard let plan = EncryptionPlan(networks, node: links.nodeID, key: key, without: omitted) else {
            throw EncryptionError("the data path port leaves no UDP port for WireGuard")
        }
        let hasWireGuard: Bool
        do throws(NetlinkError) {
            hasWireGuard = try await links.table.apply(plan)
        } catch {
            throw EncryptionError(error, port: plan.port)
        }
        guard hasWireGuard else { throw EncryptionError.noWireGuard }
    }

    func run() async {
        while (try? await Task.sleep(for: probe.pause)) != nil {
            let former = probe.blocked
            probe.record(await ESPProbe.ask(ESPProbe.targets(in: networks, of: links.nodeID)))
            for node in probe.blocked.subtracting(former) {
                logger.warning(
                    "encrypted networks do not reach a node: if it is up, let its firewall accept ESP (IP protocol 50)",
                    metadata: ["node": "\(node)"])
            }
        }
    }

    func poll() -> Bool { probe.blocked != omitted }

    func removeAll() async {
        networks = NodeNetworks()
        await removeDevice()
    }

    private func removeDevice() async {
        do {
            try await links.table.removeEncryption()
        } catch {
            logger.warning("cannot remove the WireGuard device", metadata: ["error": "\(error)"])
        }
    }
}

/// The reason why this node cannot take part in encrypted networks.
struct EncryptionError: Error, Equatable, CustomStringConvertible {
    let description: String
    /// True if a retry is pointless. Encrypted networks are removed from this node then.
    let isLasting: Bool

    static let noWireGuard = EncryptionError("this node's kernel has no WireGuard", isLasting: true)

    init(_ description: String, isLasting: Bool = false) {
        self.description = description
        self.isLasting = isLasting
    }

    /// - Parameter port: the UDP port of WireGuard.
    init(_ error: NetlinkError, port: UInt16) {
        self.init(
            error.code == EADDRINUSE
                ? "UDP port \(port) is in use by another program, but WireGuard needs it"
                : "cannot set up WireGuard on this node: \(error)")
    }
}
