import NFTables
import Netlink

/// Generates rules that forward frames between containers directly from interface to interface, without the bridge.
///
/// The bridge would deliver them to the same place, but with `net.bridge.bridge-nf-call-iptables` it prepares every frame for IP
/// filtering, which is slow. Everything without a rule still passes the bridge: broadcasts, traffic for this node, traffic to be
/// translated, and containers that have just started.
///
/// The table is `netdev swarmd-fast-path`. Equal input gives equal text.
struct FastPathRules: Sendable, Equatable {
    static let none = Table(family: "netdev", name: "swarmd-fast-path")

    /// Empty if no network has a container here.
    private(set) var table = Self.none
    /// Rules refer to a link's index. If another link takes over the name, the rules must be written again.
    private let indexes: [String: Int32]

    init(_ plan: LinkPlan, _ found: ContainerPorts) {
        // For a moment, two containers may have the same address. Leave it to the bridge.
        let heard = Dictionary(grouping: Set(found.all)) { [$0.bridge, "\($0.mac)"] }
        let ports = Dictionary(grouping: heard.values.filter { $0.count == 1 }.joined(), by: \.bridge)
        var indexes: [String: Int32] = [:]
        for overlay in plan.overlays {
            guard let ports = ports[overlay.bridge] else { continue }
            for port in ports { indexes[port.name] = port.index }
            if let tunnel = overlay.tunnel { indexes[tunnel.name] = found.tunnels[tunnel.name] }
            let local: [FilterText] = ports.map { "\($0.mac) : \"\(word: $0.name)\"" }
            let remote: [FilterText] =
                overlay.tunnel.map { tunnel in
                    overlay.remotes.filter { !overlay.isolated.contains($0.mac) }.map { "\($0.mac) : \"\(word: tunnel.name)\"" }
                } ?? []
            table.add(
                "containers-\(word: overlay.bridge)", from: ports.map(\.name),
                to: (overlay.isolated.isEmpty ? local : []) + remote)
            // Frames from another node never go back to one, because two nodes that disagree about an address would loop them
            // forever.
            if let tunnel = overlay.tunnel { table.add("tunnel-\(word: overlay.bridge)", from: [tunnel.name], to: local) }
        }
        self.indexes = indexes
    }
}

extension Table {
    /// The kernel's limit (`NFT_NETDEVICE_MAX`).
    private static let devicesPerChain = 256

    /// - Parameter elements: the interface for each MAC address: `02:42:0a:00:01:05 : "veth1"`.
    fileprivate mutating func add(_ name: FilterText, from devices: [String], to elements: [FilterText]) {
        sets.append(NamedSet(name, type: "ether_addr : iface_index", elements: elements))
        let devices: [FilterText] = Set(devices).sorted().map { "\"\(word: $0)\"" }
        for (number, start) in stride(from: 0, to: devices.count, by: Self.devicesPerChain).enumerated() {
            let some = devices[start...].prefix(Self.devicesPerChain).joined(separator: ", ")
            chains.append(
                Chain(
                    number == 0 ? name : "\(name)-\(number)",
                    hook: "filter hook ingress devices = { \(some) } priority filter",
                    rules: ["fwd to ether daddr map @\(name)"]))
        }
    }
}
