import Crypto
import DockerAPI
import Foundation
import IPAddresses
import MachineHost
import MachineModel
import NFTables

/// The table of nftables that closes a network. It is on the host and knows the network by its bridge, so no machine can evade it.
///
/// A packet has to pass all tables, so libvirt and the host's firewall can refuse more, but allow nothing that this one refuses.
struct NetworkRules: Sendable {
    let site: NetworkSite
    let policy: NetworkPolicy
    /// The permits of the machines that are being provisioned, by their addresses.
    var provisioning: [String: ProvisioningPermit] = [:]
    /// The destinations to which the host has a route of their own.
    var routes: [IPv4Block] = []

    /// The port of the guard's name server, which takes the place of port 53.
    static let namePort = 27353
    /// The seconds for which the set `refused` remembers a destination.
    static let memory = 86400

    private static let privateBlocks = [
        "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
        "192.168.0.0/16",
        "198.18.0.0/15", "224.0.0.0/3",
    ].compactMap { IPv4Block($0) }

    /// The content of a datagram that only these very rules drop. It shows without privileges whether they are in force.
    var mark: Data { Data(SHA256.hash(data: Data(chains.description.utf8)).prefix(8)) }

    /// The input for `nft -f`, which replaces all rules at once. The refused destinations stay.
    var text: FilterText {
        """
        table inet \(word: site.table)
        flush table inet \(word: site.table)
        table inet \(word: site.table) {
        \(chains)
        chain mark_in_force {
            type filter hook output priority -400
            ip daddr \(gateway) udp dport \(Self.namePort) @th,64,64 0x\(word: mark.hexadecimal) drop
        }
        }
        """
    }

    private var gateway: FilterText { "\(word: site.gateway)" }

    private var registryPorts: FilterText { site.registryPorts.map { port -> FilterText in "\(port)" }.joined(separator: ", ") }

    private static func rules(_ rules: [FilterText]) -> FilterText { rules.joined(separator: "; ") }

    private var chains: FilterText { [filters, refusal, redirections].joined(separator: "\n") }

    private var filters: FilterText {
        let bridge = site.bridge
        return """
            chain to_host {
                type filter hook input priority -10
                \(Self.rules(site.privateBridges.map { "iif \($0) drop" }))
                iif != \(bridge) accept
                ip daddr { \(gateway), 255.255.255.255 } udp dport 67 accept
                jump from_machine
                \(Self.rules(mirrors(hops: 0)))
                ip daddr \(gateway) udp dport 53 accept
                ip daddr \(gateway) tcp dport { 53, \(registryPorts) } accept
                ip daddr \(gateway) icmp type echo-request accept
                goto refuse
            }
            chain beyond_host {
                type filter hook forward priority -10
                \(Self.rules(site.privateBridges.map { "iif \($0) oif != \($0) drop" }))
                iif != \(bridge) accept
                oif \(bridge) accept
                jump from_machine
                \(Self.rules(mirrors(hops: 1) + internet))
                goto refuse
            }
            chain internet {
                \(Self.rules(nonPublicBlocks.map { "ip daddr \(word: $0.description) goto refuse" }))
                accept
            }
            chain from_machine {
                meta nfproto != ipv4 drop
                ip saddr != \(word: site.subnet) drop
                ct direction reply accept
                \(Self.rules(ports))
            }
            """
    }

    private var ports: [FilterText] {
        policy.allowed.flatMap { allowance -> [FilterText] in
            guard case .port(let host, let number) = allowance else { return [] }
            return addresses(of: host).map { Self.accept($0, port: number) }
        }
    }

    /// Compares the destination as the machine has named it, before a Docker on the host translates a published port.
    private static func accept(_ address: String, port: Int?) -> FilterText {
        let destination: FilterText = "meta l4proto { tcp, udp } ct original ip daddr \(word: address)"
        guard let port else { return "\(destination) accept" }
        return "\(destination) ct original proto-dst \(port) accept"
    }

    /// Returns each permit with the condition that matches its packets.
    ///
    /// A machine routes the packets of its containers, so they arrive with a lower TTL than Linux's default.
    /// - Parameter hops: 1 for packets that the host forwards, whose TTL it has already decremented.
    private func permits(hops: Int) -> [(condition: FilterText, permit: ProvisioningPermit)] {
        provisioning.sorted { $0.key < $1.key }.map { address, permit in
            let source: FilterText = "ip saddr \(word: address)"
            return (permit.coversContainers ? source : "\(source) ip ttl \(64 - hops)", permit)
        }
    }

    private func mirrors(hops: Int) -> [FilterText] {
        permits(hops: hops).flatMap { condition, permit in
            permit.servers.flatMap { server in
                (server.addresses + addresses(of: server.host)).map { "\(condition) \(Self.accept($0, port: server.port))" }
            }
        }
    }

    func addresses(of host: String) -> [String] {
        if host == Allowance.hostName { return [site.gateway] }
        return policy.addresses[host] ?? (IPv4Address(host) == nil ? [] : [host])
    }

    private var internet: [FilterText] {
        policy.allowed.contains(.internet) ? ["goto internet"] : permits(hops: 1).map { "\($0.condition) goto internet" }
    }

    /// An office may have public addresses. Routes that are wider than /8 are a VPN's default route.
    private var nonPublicBlocks: [IPv4Block] {
        let connected = Set(routes.filter { $0.length >= 8 })
            .filter { route in !Self.privateBlocks.contains { $0.contains(route) } }
        return Self.privateBlocks + connected.sorted()
    }

    /// Connections end at once. The kernel limits its errors for UDP and ping to one a second.
    private var refusal: FilterText {
        """
        set refused {
            type ipv4_addr . inet_service; flags dynamic, timeout; timeout \(Self.memory)s; size 4096
        }
        chain refuse {
            meta pkttype != host drop
            tcp flags & (syn | ack) == syn update @refused { ct original ip daddr . ct original proto-dst }
            meta l4proto udp update @refused { ct original ip daddr . ct original proto-dst }
            meta l4proto tcp reject with tcp reset
            reject with icmp type port-unreachable
        }
        """
    }

    /// The port of DNS changes after the host's firewall and its connection tracking, so that these still see port 53.
    private var redirections: FilterText {
        let bridge = site.bridge
        let port = Self.namePort
        return """
            chain questions {
                type filter hook input priority 300
                iif \(bridge) ip daddr \(gateway) udp dport 53 udp dport set \(port)
                iif \(bridge) ip daddr \(gateway) tcp dport 53 tcp dport set \(port)
            }
            chain answers {
                type filter hook output priority -400
                oif \(bridge) udp sport \(port) udp sport set 53
                oif \(bridge) tcp sport \(port) tcp sport set 53
            }
            chain images {
                type nat hook prerouting priority -110
                iif \(bridge) ip daddr \(word: RegistryAddresses.redirected.description) meta l4proto tcp dnat ip to \(gateway):\(ImageOrder.publicFirst.port)
            }
            """
    }
}
