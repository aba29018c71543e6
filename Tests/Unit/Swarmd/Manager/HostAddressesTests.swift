import DockerAPI
import Foundation
import IPAddresses
import Netlink
import SwarmAgent
import Testing

@testable import SwarmNodeRuntime
@testable import SwarmRPC

@Suite struct HostAddressesTests {
    private let one = HostAddresses([.test("eth0", "192.168.99.101"), .test("lo", "127.0.0.1", "::1")])
    private let everywhere = HostPort(host: "0.0.0.0", port: 2377)

    private func refusal(_ body: () throws -> Void) -> String? {
        do {
            try body()
            return nil
        } catch {
            return (error as? APIError)?.message
        }
    }

    /// Returns the address that a node of this host advertises by default, or the refusal.
    private func choice(_ interfaces: HostAddresses.Interface...) -> String {
        var choice: String?
        let refusal = refusal { choice = try HostAddresses(interfaces).advertise("", listen: everywhere).host }
        return choice ?? refusal ?? ""
    }

    @Test func `addresses and interfaces are accepted with or without port`() throws {
        #expect(try one.listen("0.0.0.0:2377") == everywhere)
        #expect(try one.listen("eth0") == HostPort(host: "192.168.99.101", port: 2377))
        #expect(try one.listen(":2377") == everywhere)
        #expect(try one.listen("tcp://0.0.0.0") == everywhere)
        for text in ["10.0.0.1", "tcp://10.0.0.1:2377"] {
            #expect(try HostAddresses.remote(text).description == "10.0.0.1:2377")
        }
        #expect(try one.advertise("eth0:4000", listen: everywhere).description == "192.168.99.101:4000")
        #expect(try one.advertise("lo", listen: everywhere).host == "127.0.0.1")
        #expect(try one.advertise("[FD00::1]:4000", listen: HostPort(host: "::", port: 2377)).description == "[fd00::1]:4000")
        #expect(try one.dataPath("", advertise: HostPort(host: "10.1.1.1", port: 1)) == "10.1.1.1")
    }

    @Test func `an interface has several names`() throws {
        let host = HostAddresses([.init("eth0", [try #require(IPAddress("10.0.0.1"))], alternativeNames: ["enp1s0", "eth1"])])
        #expect(try host.advertise("eth1", listen: everywhere).description == "10.0.0.1:2377")
        #expect(try host.listen("eth1:4000").description == "10.0.0.1:4000")
        #expect(try host.dataPath("enp1s0", advertise: everywhere) == "10.0.0.1")
        #expect(host.interface(of: "10.0.0.1") == "eth0")
    }

    @Test func `the address that other hosts reach is the default`() throws {
        let card = HostAddresses.Interface.test("eth0", "192.168.99.101", "fd00::1")
        #expect(choice(card) == "192.168.99.101")
        // Bridges may have any name.
        #expect(choice(.test("app0", kind: .isolated, "172.18.0.1"), card) == "192.168.99.101")
        #expect(choice(.test("wg0", kind: .virtual, "10.8.0.1"), .test("lo", "127.0.0.1", "10.9.9.9"), card) == "192.168.99.101")
        #expect(choice(.test("eth1", "169.254.3.4"), .test("eth2", "fd01::1"), card) == "192.168.99.101")
        // The network card of a container.
        #expect(choice(.test("docker0", kind: .isolated, "172.17.0.1"), .test("eth0", kind: .virtual, "10.0.0.1")) == "10.0.0.1")
        #expect(choice(.test("eth0", "fe80::1", "fd00::1"), .test("lo", "127.0.0.1")) == "fd00::1")
        #expect(choice(.test("eth0", "fe80::1"), .test("lo", "127.0.0.1", "10.9.9.9")) == "10.9.9.9")
        #expect(choice(.test("eth0", "fe80::1", "169.254.3.4")) == "could not find the system's IP address")
        #expect(
            try one.advertise("", listen: HostPort(host: "10.0.0.1", port: 4000)) == HostPort(host: "10.0.0.1", port: 4000))
    }

    @Test func `several addresses require a choice`() {
        let text = "could not choose an IP address to advertise since this system has multiple addresses on"
        #expect(
            choice(.test("eth0", "192.168.99.101"), .test("eth1", "10.0.0.1"))
                == "\(text) different interfaces (192.168.99.101 on eth0 and 10.0.0.1 on eth1)")
        #expect(
            choice(.test("eth0", "192.168.99.101", "10.0.0.1"))
                == "\(text) interface eth0 (192.168.99.101 and 10.0.0.1)")
    }

    @Test func `the engine's option chooses the default`() throws {
        func option(_ arguments: String..., json: String = "") -> String? {
            EngineOptions(arguments: arguments) { Data(($0 == "/etc/docker/daemon.json" ? json : "").utf8) }
                .defaultAdvertiseAddress
        }
        #expect(option("dockerd", "--swarm-default-advertise-addr=eth1") == "eth1")
        #expect(option("dockerd", "--swarm-default-advertise-addr", "eth1", "--debug") == "eth1")
        #expect(option("dockerd", json: #"{"labels": ["a=b"], "swarm-default-advertise-addr": "10.0.0.1"}"#) == "10.0.0.1")
        #expect(option("dockerd", "--config-file=/other", json: #"{"swarm-default-advertise-addr": "10.0.0.1"}"#) == nil)
        #expect(option("dockerd", "--debug", json: "{") == nil)
        let two = HostAddresses([.test("eth0", "192.168.99.101"), .test("eth1", "10.0.0.1")])
        #expect(try two.advertise("", listen: everywhere, else: "eth1").host == "10.0.0.1")
        #expect(try two.advertise("eth0", listen: everywhere, else: "eth1").host == "192.168.99.101")
    }

    @Test func `the engine's DNS servers come from its flags or its file`() {
        let flags = ["dockerd", "--dns", "10.0.0.1", "--dns-search=a.b", "--dns=10.0.0.2,::1"]
        #expect(EngineOptions(arguments: flags) { _ in Data() }.nameservers == ["10.0.0.1", "10.0.0.2", "::1"])
        #expect(EngineOptions(arguments: []) { _ in Data(#"{"dns": ["10.0.0.3"]}"#.utf8) }.nameservers == ["10.0.0.3"])
    }

    @Test func `invalid addresses are refused`() {
        #expect(refusal { _ = try one.listen("") } == "invalid ListenAddr \"\": invalid empty address")
        for text in ["eth9", "300.1.1.1", "1.2.3.4:99999", "a b", "[::1", "1.2.3.4:"] {
            #expect(refusal { _ = try one.listen(text) }?.hasPrefix("listen address must be an IP address") == true, "\(text)")
        }
        for text in ["0.0.0.0", "::", "eth9:1"] {
            #expect(
                refusal { _ = try one.advertise(text, listen: everywhere) }?
                    .hasPrefix("advertise address must be a non-zero IP address") == true, "\(text)")
        }
        #expect(
            refusal { _ = try one.dataPath("eth0:1", advertise: HostPort(host: "10.1.1.1", port: 1)) }?
                .hasPrefix("data path address must be a non-zero IP address") == true)
    }

    @Test func `the refusal of an unknown interface names the known ones`() {
        #expect(
            refusal { _ = try one.advertise("eth1", listen: everywhere) }
                == "advertise address must be a non-zero IP address or network interface (with optional port number): "
                + "this node has eth0 (192.168.99.101), lo (127.0.0.1)")
        #expect(
            refusal { _ = try HostAddresses([.test("eth1")]).advertise("eth1", listen: everywhere) }
                == "interface eth1 has no usable IPv4 or IPv6 address")
    }

    @Test func `bridges with a network card are part of the host's network`() throws {
        let links = [
            Link(index: 1, name: "lo", isUp: true), Link(index: 2, name: "eth0", master: 3, isUp: true),
            Link(index: 3, name: "br0", kind: "bridge", isUp: true), Link(index: 4, name: "app0", kind: "bridge", isUp: true),
            Link(index: 5, name: "veth1", kind: "veth", master: 4, isUp: true), Link(index: 6, name: "eth1", isUp: false),
        ]
        let texts: [(Int32, String)] = [
            (1, "127.0.0.1/8"), (3, "10.0.0.1/24"), (4, "172.18.0.1/16"), (6, "10.1.0.1/24"), (3, "fe80::1/64"),
        ]
        let addresses = texts.compactMap { link, text in IPPrefix(text).map { InterfaceAddress(link: link, prefix: $0) } }
        let host = HostAddresses(links: links, addresses: addresses)
        #expect(host.interfaces.map(\.kind) == [.loopback, .hardware, .virtual, .isolated, .virtual])
        #expect(try host.advertise("", listen: everywhere).host == "10.0.0.1")
    }
}

extension HostAddresses.Interface {
    /// An interface of a test's host.
    static func test(_ name: String, kind: Kind? = nil, _ addresses: String...) -> HostAddresses.Interface {
        HostAddresses.Interface(
            name, addresses.compactMap { IPAddress($0) }, kind: kind ?? (name == "lo" ? .loopback : .hardware))
    }
}
