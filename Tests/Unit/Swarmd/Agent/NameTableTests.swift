import DockerAPI
import IPAddresses
import NIOCore
import NameService
import SwarmModel
import Testing

@testable import SwarmAgent

@Suite struct NameTableTests {
    /// Two user networks and the ingress network. This node, n1, has web.1 in all three, db.1 in back and lone.1 in front.
    private static var networks: NodeNetworks {
        var all = NodeNetworks()
        all.add(network: "front", 1)
        all.add(network: "back", 2, isInternal: true)
        all.add(network: "mesh", 0, isIngress: true)
        all.add(service: "web", in: "front", "10.0.1.2", aliases: ["WWW", "site.example"])
        all.add(service: "web", in: "back", "10.0.2.2")
        all.add(service: "web", in: "mesh", "10.0.0.2")
        all.add(service: "db", in: "back", "10.0.2.3")
        all.add(service: "peers", in: "back", nil)
        all.add(service: "empty", in: "front", nil)
        all.add(service: "down", in: "front", "10.0.1.9")
        all.add(service: "lone", in: "front", "10.0.1.8")
        all.add(task: "t1", of: "web", on: "n1", in: "front", "10.0.1.11")
        all.add(task: "t1", of: "web", on: "n1", in: "back", "10.0.2.11")
        all.add(task: "t1", of: "web", on: "n1", in: "mesh", "10.0.0.11")
        all.add(task: "t2", of: "web", on: "n2", in: "front", "10.0.1.12", aliases: ["WWW", "blue"])
        all.add(task: "t3", of: "web", on: "n2", in: "front", "10.0.1.13", isReady: false, aliases: ["WWW", "blue"])
        all.add(task: "d1", of: "db", on: "n1", in: "back", "10.0.2.12")
        all.add(task: "l1", of: "lone", on: "n1", in: "front", "10.0.1.14", isReady: false)
        all.endpoints[NodeNetworks.Key("front", "l1")]?.nameservers = ["192.0.2.7", "nonsense", "192.0.2.8"]
        for index in 1...5 { all.add(task: "p\(index)", of: "peers", on: "n2", in: "back", "10.0.2.2\(index)") }
        return all
    }

    private static func servers(_ addresses: String...) throws -> [SocketAddress] {
        try addresses.map { try SocketAddress(ipAddress: $0, port: 53) }
    }

    private static func table() throws -> NameTable {
        NameTable(networks, nodeID: "n1", upstreams: try servers("192.0.2.1"))
    }

    private static func ask(_ name: String, _ type: RecordType = .a, from asker: String, _ table: NameTable? = nil) throws
        -> NameAnswer
    {
        let question = Question(try #require(DomainName(name)), type)
        return try (table ?? Self.table()).answer(question, from: try #require(IPv4Address(asker)))
    }

    /// Returns the sorted addresses of an answer, or a description if it has none.
    private static func addresses(_ name: String, from asker: String, _ table: NameTable? = nil) throws -> [String] {
        switch try ask(name, from: asker, table) {
        case .records(let records):
            records.map { record in
                guard case .a(let address) = record.data else { return "\(record)" }
                return "\(address)"
            }.sorted()
        case .noSuchName: ["no such name"]
        case .forward(let servers): servers.isEmpty ? ["nobody to ask"] : servers.map { "forward to \($0.ipAddress ?? "")" }
        case .refused: ["refused"]
        }
    }

    @Test(arguments: [
        ("web", "10.0.1.2"), ("WEB", "10.0.1.2"), ("web.", "10.0.1.2"), ("www", "10.0.1.2"), ("site.example", "10.0.1.2"),
        ("web.front", "10.0.1.2"), ("Site.Example.Front", "10.0.1.2"), ("web.back", "10.0.2.2"), ("db", "10.0.2.3"),
        ("tasks.web", "10.0.1.11 10.0.1.12"), ("tasks.www", "10.0.1.11 10.0.1.12"), ("TASKS.web.front", "10.0.1.11 10.0.1.12"),
        ("tasks.web.back", "10.0.2.11"), ("web.1.t1", "10.0.1.11"), ("web.1.t1.back", "10.0.2.11"),
        ("blue", "10.0.1.12"), ("tasks.peers", "10.0.2.21 10.0.2.22 10.0.2.23 10.0.2.24 10.0.2.25"),
        ("peers", "10.0.2.21 10.0.2.22 10.0.2.23 10.0.2.24 10.0.2.25"),
        // Container names do not depend on readiness.
        ("web.1.t3", "10.0.1.13"),
        // The virtual address exists even without ready tasks.
        ("down", "no such name"),
        ("tasks.down", "no such name"), ("empty", "no such name"), ("tasks.empty", "no such name"),
        ("empty.front", "no such name"),
        ("web.mesh", "forward to 192.0.2.1"), ("example.org", "forward to 192.0.2.1"), ("nothing", "forward to 192.0.2.1"),
        ("tasks.nothing", "forward to 192.0.2.1"), ("tasks.blue", "forward to 192.0.2.1"), ("front", "forward to 192.0.2.1"),
        ("tasks", "forward to 192.0.2.1"), ("webfront", "forward to 192.0.2.1"), ("web.front.front", "forward to 192.0.2.1"),
    ])
    func `containers resolve the names of their networks`(_ name: String, _ expected: String) throws {
        #expect(try Self.addresses(name, from: "10.0.1.11").joined(separator: " ") == expected)
    }

    @Test func `a name in two networks stands for the address in the one that is not internal`() throws {
        #expect(try Self.addresses("web", from: "10.0.1.11") == ["10.0.1.2"])
        #expect(try Self.addresses("web", from: "10.0.2.11") == ["10.0.1.2"])
        #expect(try Self.addresses("web.back", from: "10.0.1.11") == ["10.0.2.2"])
    }

    @Test func `names of other networks are hidden`() throws {
        for name in ["db", "peers", "tasks.db", "db.1.d1", "db.back", "web.back"] {
            #expect(try Self.addresses(name, from: "10.0.1.14") == ["forward to 192.0.2.7", "forward to 192.0.2.8"])
        }
        // All networks of db.1 are internal.
        for name in ["down", "lone.1.l1", "web.front", "example.org"] {
            #expect(try Self.addresses(name, from: "10.0.2.12") == ["nobody to ask"])
        }
        #expect(try Self.addresses("web", from: "10.0.2.12") == ["10.0.2.2"])
    }

    @Test(arguments: [
        // Another node's container, the ingress network, this node, an unknown host.
        "10.0.1.12", "10.0.0.11", "10.0.1.3", "192.0.2.99",
    ])
    func `unknown clients are refused`(_ asker: String) throws {
        for name in ["web", "nothing", "11.1.0.10.in-addr.arpa"] {
            #expect(try Self.ask(name, from: asker) == .refused)
        }
    }

    @Test func `existing names have no IPv6 address or mail server, and other types are forwarded`() throws {
        for name in ["web", "tasks.web", "web.1.t1", "blue", "peers"] {
            #expect(try Self.ask(name, .aaaa, from: "10.0.1.11") == .records([]))
            #expect(try Self.ask(name, .mx, from: "10.0.1.11") == .records([]))
            // TXT
            #expect(try Self.ask(name, RecordType(rawValue: 16), from: "10.0.1.11") == .forward(try Self.servers("192.0.2.1")))
        }
        #expect(try Self.ask("empty", .aaaa, from: "10.0.1.11") == .noSuchName)
        #expect(try Self.ask("nothing", .aaaa, from: "10.0.1.11") == .forward(try Self.servers("192.0.2.1")))
        guard case .records(let records) = try Self.ask("web", .any, from: "10.0.1.11") else {
            Issue.record("no records")
            return
        }
        #expect(records.count == 1)
        let chaos = Question(try #require(DomainName("web")), .a, RecordClass(rawValue: 3))
        #expect(try Self.table().answer(chaos, from: try #require(IPv4Address("10.0.1.11"))) == .refused)
    }

    @Test(arguments: [
        ("11.1.0.10.in-addr.arpa", "web.1.t1.front"), ("12.1.0.10.In-Addr.Arpa.", "web.1.t2.front"),
        ("12.2.0.10.in-addr.arpa", "db.1.d1.back"), ("2.1.0.10.in-addr.arpa", "web.front"),
    ])
    func `addresses resolve to names`(_ reverse: String, _ expected: String) throws {
        guard case .records(let records) = try Self.ask(reverse, .ptr, from: "10.0.1.11"), let record = records.first else {
            Issue.record("no records")
            return
        }
        #expect(records.count == 1)
        #expect(record.data == .ptr(try #require(DomainName(expected))))
        #expect(try Self.ask(reverse, .a, from: "10.0.1.11") == .records([]))
    }

    @Test func `reverse lookups of overlay addresses are not forwarded`() throws {
        let upstream = NameAnswer.forward(try Self.servers("192.0.2.1"))
        #expect(try Self.ask("200.1.0.10.in-addr.arpa", .ptr, from: "10.0.1.11") == .noSuchName)
        #expect(try Self.ask("11.0.0.10.in-addr.arpa", .ptr, from: "10.0.1.11") == upstream)
        #expect(try Self.ask("1.0.10.in-addr.arpa", .ptr, from: "10.0.1.11") == upstream)
        #expect(try Self.ask("1.2.3.4.5.in-addr.arpa", .ptr, from: "10.0.1.11") == upstream)
        // The client is not in that network.
        #expect(
            try Self.ask("12.2.0.10.in-addr.arpa", .ptr, from: "10.0.1.14") == .forward(Self.servers("192.0.2.7", "192.0.2.8")))
    }

    @Test func `services may share an alias`() throws {
        var networks = Self.networks
        networks.add(service: "blue", in: "front", "10.0.1.20", aliases: ["www"])
        // Without a ready task, a service is no part of the answer.
        let alone = try Self.ask("www", from: "10.0.1.11", NameTable(networks, nodeID: "n1"))
        #expect(alone == (try Self.ask("www", from: "10.0.1.11")))
        networks.endpoints[.init("front", "b1")] = EndpointAssignment(
            networkID: "front", taskID: "b1", taskName: "blue.1.b1",
            serviceID: try #require(networks.services.values.first { $0.name == "blue" }).id, serviceName: "blue",
            addresses: ["10.0.1.21/24"], nodeID: "n2", isReady: true)
        let table = NameTable(networks, nodeID: "n1")
        guard case .records(let records) = try Self.ask("www", from: "10.0.1.11", table) else {
            Issue.record("no records")
            return
        }
        #expect(Set(records.map(\.data)) == [.a(IPv4Address(0x0A00_0102)), .a(IPv4Address(0x0A00_0114))])
        // Service names take precedence over task aliases.
        guard case .records(let named) = try Self.ask("blue", from: "10.0.1.11", table) else {
            Issue.record("no records")
            return
        }
        #expect(named.map(\.data) == [.a(IPv4Address(0x0A00_0114))])
    }

    @Test(arguments: [("down", ["10.0.1.40"]), ("www", ["10.0.1.2", "10.0.1.40"])])
    func `a standalone container may share a name with a service`(name: String, expected: [String]) throws {
        var networks = Self.networks
        networks.endpoints[.init("front", "c1")] = EndpointAssignment(
            networkID: "front", taskID: "c1", taskName: "down", serviceID: "", serviceName: "", aliases: ["down", "www"],
            addresses: ["10.0.1.40/24"], nodeID: "n2", isReady: true)
        #expect(try Self.addresses(name, from: "10.0.1.11", NameTable(networks, nodeID: "n1")) == expected)
    }

    @Test(arguments: ["web:Site", "/web:/own/site"])
    func `a link is a name for one container only`(link: String) throws {
        var networks = Self.networks
        networks.add(task: "x1", of: "x", on: "n1", in: "front", "10.0.1.31")
        networks.endpoints[.init("front", "x1")]?.links = ["", ":", link]
        let table = NameTable(networks, nodeID: "n1")
        #expect(try Self.addresses("site", from: "10.0.1.31", table) == ["10.0.1.2"])
        #expect(try Self.addresses("site", from: "10.0.1.11", table) == Self.addresses("unknown", from: "10.0.1.11", table))
    }

    @Test func `a container's name takes precedence over another one's hostname`() throws {
        var networks = Self.networks
        networks.add(task: "x1", of: "x", on: "n2", in: "front", "10.0.1.31", aliases: ["Box", "box", "lone.1.l1", "web"])
        let table = NameTable(networks, nodeID: "n1")
        for (name, address) in [("box", 0x0A00_011F), ("lone.1.l1", 0x0A00_010E), ("web", 0x0A00_0102)] as [(String, UInt32)] {
            guard case .records(let records) = try Self.ask(name, from: "10.0.1.11", table) else {
                Issue.record("no records for \(name)")
                continue
            }
            #expect(records.map(\.data) == [.a(IPv4Address(address))], "\(name)")
        }
    }

    @Test func `the order of addresses is random`() throws {
        let table = try Self.table()
        var first: Set<RecordData> = []
        for _ in 0..<200 {
            guard case .records(let records) = try Self.ask("peers", from: "10.0.2.12", table) else { continue }
            #expect(Set(records.map(\.data)).count == 5)
            records.first.map { _ = first.insert($0.data) }
        }
        #expect(first.count == 5)
    }

    @Test func `removed services and tasks have no names`() throws {
        var networks = Self.networks
        networks.services[NodeNetworks.Key("front", "web")] = nil
        networks.endpoints[NodeNetworks.Key("front", "t2")] = nil
        let table = NameTable(networks, nodeID: "n1")
        #expect(try Self.ask("tasks.web.front", from: "10.0.1.11", table) == .forward([]))
        #expect(try Self.ask("web.1.t2", from: "10.0.1.11", table) == .forward([]))
        networks.endpoints[NodeNetworks.Key("front", "t1")] = nil
        #expect(try Self.ask("down", from: "10.0.1.11", NameTable(networks, nodeID: "n1")) == .refused)
    }

    @Test func `a service without a ready task has no name`() throws {
        let table = NameTable(Self.networks, nodeID: "n1")
        #expect(try Self.ask("down", from: "10.0.1.11", table) == .noSuchName)
        guard case .records(let records) = try Self.ask("web", from: "10.0.1.11", table) else { throw CancellationError() }
        #expect(records.map(\.timeToLive) == [600])
    }

    @Test func `servers from the first one on the loopback interface are left to the engine`() throws {
        var networks = Self.networks
        for (chosen, asked) in [
            (["127.0.0.1", "192.0.2.8"], []), (["192.0.2.7", "::1", "192.0.2.8"], try Self.servers("192.0.2.7")),
        ] {
            networks.endpoints[NodeNetworks.Key("front", "l1")]?.nameservers = chosen
            let table = NameTable(networks, nodeID: "n1", upstreams: try Self.servers("192.0.2.1"))
            #expect(try Self.ask("example.org", from: "10.0.1.14", table) == .forward(asked))
        }
    }

    @Test func `the tasks of a silent leader get no connections, unless they are the only ones`() {
        let ready = Self.networks.avoiding(node: "n2").endpoints.values.filter(\.isReady)
        #expect(Set(ready.map(\.taskID)) == ["t1", "d1", "p1", "p2", "p3", "p4", "p5"])
    }
}
