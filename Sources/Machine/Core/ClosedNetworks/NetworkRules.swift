import Crypto
import DockerAPI
import Foundation
import IPAddresses
import MachineHost
import MachineModel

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
    var mark: Data { Data(SHA256.hash(data: Data(chains.utf8)).prefix(8)) }

    /// The input for `nft -f`, which replaces all rules at once. The refused destinations stay.
    var text: String {
        """
        table inet \(site.table)
        flush table inet \(site.table)
        table inet \(site.table) {
        \(chains)
        chain mark_in_force {
            type filter hook output priority -400
            ip daddr \(site.gateway) udp dport \(Self.namePort) @th,64,64 0x\(mark.hexadecimal) drop
        }
        }
        """
    }

    private var chains: String { [filters, refusal, redirections].joined(separator: "\n") }

    private var filters: String {
        let (bridge, gateway) = (site.bridge, site.gateway)
        return """
            chain to_host {
                type filter hook input priority -10
                \(site.privateBridges.map { "iif \($0) drop" }.joined(separator: "; "))
                iif != \(bridge) accept
                ip daddr { \(gateway), 255.255.255.255 } udp dport 67 accept
                jump from_machine
                \(mirrors(hops: 0).joined(separator: "; "))
                ip daddr \(gateway) udp dport 53 accept
                ip daddr \(gateway) tcp dport { 53, \(site.registryPorts.map(String.init).joined(separator: ", ")) } accept
                ip daddr \(gateway) icmp type echo-request accept
                goto refuse
            }
            chain beyond_host {
                type filter hook forward priority -10
                \(site.privateBridges.map { "iif \($0) oif != \($0) drop" }.joined(separator: "; "))
                iif != \(bridge) accept
                oif \(bridge) accept
                jump from_machine
                \((mirrors(hops: 1) + internet).joined(separator: "; "))
                goto refuse
            }
            chain internet {
                \(nonPublicBlocks.map { "ip daddr \($0) goto refuse" }.joined(separator: "; "))
                accept
            }
            chain from_machine {
                meta nfproto != ipv4 drop
                ip saddr != \(site.subnet) drop
                ct direction reply accept
                \(ports.joined(separator: "; "))
            }
            """
    }

    private var ports: [String] {
        policy.allowed.flatMap { allowance -> [String] in
            guard case .port(let host, let number) = allowance else { return [] }
            return addresses(of: host).map { Self.accept($0, port: number) }
        }
    }

    /// Compares the destination as the machine has named it, before a Docker on the host translates a published port.
    private static func accept(_ address: String, port: Int?) -> String {
        "meta l4proto { tcp, udp } ct original ip daddr \(address)\(port.map { " ct original proto-dst \($0)" } ?? "") accept"
    }

    /// Returns each permit with the condition that matches its packets.
    ///
    /// A machine routes the packets of its containers, so they arrive with a lower TTL than Linux's default.
    /// - Parameter hops: 1 for packets that the host forwards, whose TTL it has already decremented.
    private func permits(hops: Int) -> [(condition: String, permit: ProvisioningPermit)] {
        provisioning.sorted { $0.key < $1.key }.map { address, permit in
            ("ip saddr \(address)" + (permit.coversContainers ? "" : " ip ttl \(64 - hops)"), permit)
        }
    }

    private func mirrors(hops: Int) -> [String] {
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

    private var internet: [String] {
        policy.allowed.contains(.internet) ? ["goto internet"] : permits(hops: 1).map { "\($0.condition) goto internet" }
    }

    /// An office may have public addresses. Routes that are wider than /8 are a VPN's default route.
    private var nonPublicBlocks: [IPv4Block] {
        let connected = Set(routes.filter { $0.length >= 8 })
            .filter { route in !Self.privateBlocks.contains { $0.contains(route) } }
        return Self.privateBlocks + connected.sorted()
    }

    /// Connections end at once. The kernel limits its errors for UDP and ping to one a second.
    private var refusal: String {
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
    private var redirections: String {
        let (bridge, gateway, port) = (site.bridge, site.gateway, Self.namePort)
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
                iif \(bridge) ip daddr \(RegistryAddresses.redirected) meta l4proto tcp dnat ip to \(gateway):\(ImageOrder.publicFirst.port)
            }
            """
    }
}
