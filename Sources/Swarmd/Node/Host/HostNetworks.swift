import IPAddresses
import SwarmAgent
import SwarmModel
import SwarmSecurity

/// The IPv4 networks and single addresses that this host needs. An overlay subnet that contained one would hide it from the node.
enum HostNetworks {
    /// Returns the destinations and gateways of the host's routes, and the DNS servers of the host and of its engine.
    static func current() -> [IPv4Block] {
        // Foundation would return only the first page of a file in /proc.
        let table = (try? FileSystem.contents(of: "/proc/net/route", limit: .max)) ?? []
        let lines = String(decoding: table, as: UTF8.self).split(separator: "\n").map(String.init)
        // The engine's server may be a container in an overlay network. Unlike a single address, a block refuses no chosen subnet.
        let engineServers = EngineOptions.ofThisHost().nameservers.compactMap { IPv4Address($0) }
        return networks(inRoutes: lines) + ResolverFile.remoteServers().map { IPv4Block(containing: $0, length: 32) }
            + engineServers.map { IPv4Block(containing: $0, length: 31) }
    }

    /// Returns the host's gateways and DNS servers, and the destinations of its routes to single hosts.
    @Sendable static func singleAddresses() -> [IPv4Address] { current().filter { $0.length == 32 }.map { IPv4Address($0.base) } }

    /// Parses the lines of `/proc/net/route` (proc(5)), without default routes and those of overlay networks.
    static func networks(inRoutes lines: [String]) -> [IPv4Block] {
        lines.compactMap { KernelRoute(line: $0) }.filter { !$0.interface.hasPrefix(Network.bridgePrefix) }
            .flatMap { [$0.destination, IPv4Block(containing: $0.gateway, length: 32)] }.filter { $0.base != 0 }
    }
}
