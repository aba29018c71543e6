import Foundation
import IPAddresses
import Netlink
import NetworkNamespaces
import SwarmModel
import TestRequirements
import Testing

/// Connection tracking in a temporary network namespace.
@Suite(.needsRoot)
struct ConntrackTests {
    private let host: NetworkNamespace

    init() throws { host = try NetworkNamespace() }

    /// The client keeps its port, and the server's address translation changes. The next packet uses the new translation only
    /// after the tracked connection was deleted.
    @Test func `a deleted connection is translated again`() throws {
        try host.sh("ip addr add 10.9.9.1/32 dev lo; ip addr add 10.9.9.2/32 dev lo; ip addr add 10.9.9.9/32 dev lo")
        func translate(to backend: String) throws {
            try host.sh(
                "nft 'add table ip t; delete table ip t; table ip t { chain o { type nat hook output priority -100; "
                    + "ip daddr 10.9.9.9 dnat to \(backend); }; }'")
        }
        let servers = try ["10.9.9.1", "10.9.9.2"].map { address in try host.run { try Datagrams(at: address, port: 700) } }
        let client = try host.run { try Datagrams(at: "127.0.0.1", port: 701, bound: false) }
        let conntrack = try host.run { try ConntrackConnection() }
        try translate(to: "10.9.9.1")
        client.send("one", to: "10.9.9.9", port: 700)
        #expect(servers[0].receive() == "one")
        try translate(to: "10.9.9.2")
        client.send("two", to: "10.9.9.9", port: 700)
        #expect(servers[0].receive() == "two")

        let backend = try #require(IPAddress("10.9.9.1"))
        let virtual = try #require(IPAddress("10.9.9.9"))
        let connection = try #require(try conntrack.connections().first { $0.reply.source == backend })
        #expect(connection.original.destination == virtual && connection.original.destinationPort == 700)
        #expect(connection.original.transport == UInt8(IPPROTO_UDP))
        var filtered = try #require(try conntrack.connections(transport: UInt8(IPPROTO_UDP)).first { $0.reply.source == backend })
        // The entry's timeout runs down between two listings.
        filtered.timeout = connection.timeout
        #expect(filtered == connection)
        #expect(try conntrack.connections(transport: UInt8(IPPROTO_TCP)).isEmpty)
        #expect(try conntrack.forget(connection))
        #expect(try !conntrack.forget(connection))
        client.send("three", to: "10.9.9.9", port: 700)
        #expect(servers[1].receive() == "three")
    }
}
