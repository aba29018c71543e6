import Glibc
import Netlink
import SwarmModel

/// Compares the kernel's links with a plan once, and applies the differences.
struct LinkReconciler {
    let route: RouteConnection
    let plan: LinkPlan
    private(set) var outcome = LinkOutcome()

    init(route: RouteConnection, plan: LinkPlan) {
        self.route = route
        self.plan = plan
    }

    mutating func run() -> LinkOutcome {
        do throws(NetlinkError) {
            let links = Dictionary(try route.links().map { ($0.name, $0) }) { first, _ in first }
            // Remove old links first: the kernel refuses two tunnels with the same VNI.
            removeForeign(links)
            var made: [(overlay: LinkPlan.Overlay, bridge: Int32, tunnel: Int32?)] = []
            for overlay in plan.overlays {
                attempt(overlay) { reconciler throws(NetlinkError) in
                    let bridge = try reconciler.makeBridge(overlay, links[overlay.bridge])
                    made.append((overlay, bridge.index, nil))
                    try reconciler.reflect(links.values.filter { $0.master == bridge.index && $0.vxlan == nil })
                    guard let tunnel = overlay.tunnel else { return }
                    made[made.count - 1].tunnel = try reconciler.makeTunnel(tunnel, mtu: overlay.mtu, bridge, links[tunnel.name])
                        .index
                }
            }
            guard !made.isEmpty else { return outcome }
            let entries = KernelEntries(
                addresses: try route.addresses(), neighbours: try route.neighbours(), forwarding: try route.forwardingEntries())
            for (overlay, bridge, tunnel) in made {
                makeAddresses(overlay, bridge, entries.addresses[bridge] ?? [])
                makeNeighbours(overlay, bridge, entries.neighbours[bridge] ?? [])
                if let tunnel { makeForwarding(overlay, tunnel, entries.forwarding[tunnel] ?? []) }
            }
        } catch {
            outcome.problems.append(LinkOutcome.Problem(bridge: nil, error: error))
        }
        return outcome
    }

    /// Runs a step for a network and records its error, so that other networks are not affected.
    mutating func attempt(_ overlay: LinkPlan.Overlay?, _ body: (inout LinkReconciler) throws(NetlinkError) -> Void) {
        do throws(NetlinkError) {
            try body(&self)
        } catch {
            outcome.problems.append(LinkOutcome.Problem(bridge: overlay?.bridge, error: error))
        }
    }

    /// Changes the kernel and counts the change.
    mutating func change(_ body: (RouteConnection) throws(NetlinkError) -> Void) throws(NetlinkError) {
        try body(route)
        outcome.changes += 1
    }

    /// Removes managed links that are not in the plan, tunnels before their bridges.
    private mutating func removeForeign(_ links: [String: Link]) {
        let planned = Set(plan.overlays.flatMap { [$0.bridge, $0.tunnel?.name].compactMap { $0 } })
        for link in links.values.filter({ LinkPlan.isManaged($0.name) && !planned.contains($0.name) }).sorted(by: {
            $0.name > $1.name
        }) {
            attempt(nil) { reconciler throws(NetlinkError) in
                try reconciler.change { route throws(NetlinkError) in try route.remove(link) }
            }
        }
    }

    private mutating func makeBridge(_ overlay: LinkPlan.Overlay, _ found: Link?) throws(NetlinkError) -> Link {
        let bridge = try ensure(overlay.bridge, found, matches: { $0.kind == "bridge" }) { route throws(NetlinkError) in
            try route.makeBridge(overlay.bridge, LinkSettings(mac: overlay.mac))
        }
        // The strict filter would drop this node's own traffic to virtual addresses, which returns by another path. If the engine
        // has enabled loopback routing (it does without its port proxy), leave it enabled.
        let routesLoopback = overlay.routesLoopback || bridge.ipv4?.routesLoopback ?? false
        let ipv4 = IPv4Settings(
            reversePathFilter: .loose, routesLoopback: routesLoopback, acceptsOwnAddresses: overlay.acceptsOwnAddresses)
        try configure(bridge, mac: overlay.mac, mtu: overlay.mtu, master: nil, ipv4: ipv4)
        try activate(bridge)
        return bridge
    }

    /// Turns on the hairpin mode of containers' ports, because a connection to a container's own service may be balanced to itself.
    private mutating func reflect(_ ports: [Link]) throws(NetlinkError) {
        for port in ports {
            guard var settings = port.bridgePort, !settings.reflects else { continue }
            settings.reflects = true
            do throws(NetlinkError) {
                try change { [settings] route throws(NetlinkError) in try route.set(port: port, settings) }
            } catch {
                // The container may have ended meanwhile.
                guard try route.link(named: port.name)?.master != port.master else { throw error }
            }
        }
    }

    private mutating func makeTunnel(
        _ tunnel: LinkPlan.Tunnel, mtu: Int, _ bridge: Link, _ found: Link?
    ) throws(NetlinkError) -> Link {
        // The kernel cannot change a tunnel's VNI or port, so the tunnel is replaced. The bridge and its containers stay.
        let link = try ensure(tunnel.name, found, matches: { $0.vxlan == tunnel.vxlan }) { route throws(NetlinkError) in
            try route.makeVXLAN(tunnel.name, tunnel.vxlan, LinkSettings(mac: tunnel.mac, mtu: mtu))
        }
        try configure(link, mac: tunnel.mac, mtu: mtu, master: bridge.index, ipv4: nil)
        // Set this before the tunnel is up, so that no frame is ever flooded to other nodes. A new master resets the port's
        // settings.
        if link.master != bridge.index || link.bridgePort != .onlyKnown {
            try change { route throws(NetlinkError) in try route.set(port: link, .onlyKnown) }
        }
        try activate(link)
        return link
    }

    /// Returns the link with this name, and creates or replaces it if needed.
    private mutating func ensure(
        _ name: String, _ found: Link?, matches: (Link) -> Bool, make: (RouteConnection) throws(NetlinkError) -> Void
    ) throws(NetlinkError) -> Link {
        if let found {
            if matches(found) { return found }
            try change { route throws(NetlinkError) in try route.remove(found) }
        }
        do throws(NetlinkError) {
            try change(make)
        } catch  where error.code == EEXIST {
            // The engine created it in the meantime, or another link conflicts.
            guard let made = try route.link(named: name), matches(made) else { throw error }
            return made
        }
        guard let made = try route.link(named: name) else { throw NetlinkError(code: ENODEV, doing: "find the link \(name)") }
        return made
    }

    /// Applies settings that differ. The link is activated later.
    private mutating func configure(
        _ link: Link, mac: MACAddress, mtu: Int, master: Int32?, ipv4: IPv4Settings?
    ) throws(NetlinkError) {
        var settings = LinkSettings()
        if link.mac != mac { settings.mac = mac }
        if link.mtu != mtu { settings.mtu = mtu }
        if let master, link.master != master { settings.master = master }
        if let ipv4, link.ipv4 != ipv4 { settings.ipv4 = ipv4 }
        // Overlay networks are IPv4 only. Nil if the kernel has no IPv6.
        if let generation = link.ipv6AddressGeneration, generation != .none {
            settings.ipv6AddressGeneration = IPv6AddressGeneration.none
        }
        guard !settings.isEmpty else { return }
        try change { route throws(NetlinkError) in try route.set(link, settings) }
    }

    private mutating func activate(_ link: Link) throws(NetlinkError) {
        guard !link.isUp else { return }
        try change { route throws(NetlinkError) in try route.set(link, LinkSettings(isUp: true)) }
    }
}

/// The kernel's addresses, neighbours and forwarding entries, by link index.
struct KernelEntries {
    let addresses: [Int32: [InterfaceAddress]]
    let neighbours: [Int32: [Neighbour]]
    let forwarding: [Int32: [ForwardingEntry]]

    init(addresses: [InterfaceAddress], neighbours: [Neighbour], forwarding: [ForwardingEntry]) {
        self.addresses = Dictionary(grouping: addresses, by: \.link)
        self.neighbours = Dictionary(grouping: neighbours, by: \.link)
        self.forwarding = Dictionary(grouping: forwarding, by: \.link)
    }
}

extension LinkReconciler {
    /// Sets a bridge's addresses, the node's own first: when the engine starts, it takes the first address of the subnet for the
    /// gateway, and replaces it if it differs.
    private mutating func makeAddresses(_ overlay: LinkPlan.Overlay, _ bridge: Int32, _ found: [InterfaceAddress]) {
        let wanted = overlay.addresses.map { InterfaceAddress(link: bridge, prefix: $0) }
        let isWanted = Set(wanted)
        let right = found.filter { isWanted.contains($0) }
        let misplaced = Set(right.prefix { $0 != wanted.first })
        for address in found where !isWanted.contains(address) || misplaced.contains(address) {
            make(overlay) { route throws(NetlinkError) in try route.remove(address) }
        }
        let kept = Set(right).subtracting(misplaced)
        for address in wanted where !kept.contains(address) {
            make(overlay) { route throws(NetlinkError) in try route.add(address) }
        }
    }

    private mutating func makeNeighbours(_ overlay: LinkPlan.Overlay, _ bridge: Int32, _ found: [Neighbour]) {
        let wanted = overlay.remotes.map { Neighbour(link: bridge, address: $0.address, mac: $0.router ?? $0.mac) }
        let addresses = Set(wanted.map(\.address))
        // Learnt entries belong to local containers and stay.
        let fixed = Set(found.filter(\.isPermanent))
        for neighbour in wanted where !fixed.contains(neighbour) {
            make(overlay) { route throws(NetlinkError) in try route.replace(neighbour) }
        }
        for neighbour in fixed where !addresses.contains(neighbour.address) {
            make(overlay) { route throws(NetlinkError) in try route.remove(neighbour) }
        }
    }

    /// Sets the forwarding entries of a tunnel. The tunnel's table selects the node, the bridge's table selects the tunnel.
    private mutating func makeForwarding(_ overlay: LinkPlan.Overlay, _ tunnel: Int32, _ found: [ForwardingEntry]) {
        var ends: [MACAddress: Set<ForwardingEntry>] = [:]
        var behind: [MACAddress: ForwardingEntry] = [:]
        for entry in found where entry.lifetime != .own {
            if entry.table == .bridge { behind[entry.mac] = entry } else { ends[entry.mac, default: []].insert(entry) }
        }
        for remote in overlay.remotes {
            let end = ForwardingEntry(link: tunnel, mac: remote.mac, table: .tunnel(remote.underlay))
            let others = ends.removeValue(forKey: remote.mac) ?? []
            if others != [end] {
                // Replacing a single entry leaves no gap. With several entries, frames would be sent to all of them.
                for other in others where others.count > 1 && other != end {
                    make(overlay) { route throws(NetlinkError) in try route.remove(other) }
                }
                make(overlay) { route throws(NetlinkError) in try route.replace(end) }
            }
            let inBridge = ForwardingEntry(link: tunnel, mac: remote.mac, table: .bridge)
            if behind.removeValue(forKey: remote.mac) != inBridge {
                make(overlay) { route throws(NetlinkError) in try route.replace(inBridge) }
            }
        }
        for entry in ends.values.flatMap({ $0 }) + behind.values {
            make(overlay) { route throws(NetlinkError) in try route.remove(entry) }
        }
    }

    private mutating func make(_ overlay: LinkPlan.Overlay, _ body: (RouteConnection) throws(NetlinkError) -> Void) {
        attempt(overlay) { reconciler throws(NetlinkError) in try reconciler.change(body) }
    }
}
