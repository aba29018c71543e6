import DockerAPI
import FoundationEssentials
import IPAddresses
import Testing

@testable import SwarmNodeRuntime

/// A node's membership after its host has changed its address.
@Suite struct MovedMembershipTests {
    private let before = Membership(
        listenAddress: "0.0.0.0:2377", advertiseAddress: "10.0.0.1:2377", dataPathAddress: "10.0.0.1",
        managers: ["own": "10.0.0.1:2377", "other": "10.0.0.2:2377"], hasStore: true, interface: "eth1")

    private func host(_ entries: (String, String)...) -> HostAddresses {
        HostAddresses(
            Dictionary(grouping: entries) { $0.0 }.map { name, all in .init(name, all.compactMap { IPAddress($0.1) }) })
    }

    @Test func `a node follows its interface's new address`() throws {
        let moved = try #require(before.moved(to: host(("eth0", "192.168.1.1"), ("eth1", "10.0.0.9"))))
        #expect(moved.advertiseAddress == "10.0.0.9:2377" && moved.dataPathAddress == "10.0.0.9")
        #expect(moved.listenAddress == "0.0.0.0:2377" && moved.interface == "eth1" && moved.hasStore)
        #expect(moved.managers == ["own": "10.0.0.9:2377", "other": "10.0.0.2:2377"])
        #expect(moved.moved(to: host(("eth1", "10.0.0.9"))) == nil)
    }

    @Test func `a node listens on its new address`() {
        var bound = before
        (bound.listenAddress, bound.advertiseAddress, bound.dataPathAddress) = ("10.0.0.1:4000", "10.0.0.1:5000", "192.168.1.1")
        let moved = bound.moved(to: host(("eth1", "10.0.0.9")))
        #expect(moved?.listenAddress == "10.0.0.9:4000" && moved?.advertiseAddress == "10.0.0.9:5000")
        #expect(moved?.dataPathAddress == "192.168.1.1")
    }

    @Test(arguments: [(false, "10.0.0.9", false), (false, "10.0.0.1", true), (true, "10.0.0.9", true)])
    func `a worker of Docker takes only the address at its engine's start, and only if it has named none`(
        isFixed: Bool, atStart: String, keeps: Bool
    ) throws {
        var worker = before
        (worker.hasStore, worker.hasFixedAddress) = (false, isFixed)
        let moved = try #require(worker.moved(to: host(("eth1", "10.0.0.9"))))
        #expect(worker.keepsFormerAddress(after: moved, atEngineStart: host(("eth1", atStart))) == keeps)
    }

    @Test(arguments: [("", false), ("192.168.1.1", false), ("10.0.0.1", true)])
    func `a data path fixes the address only if it is that address`(dataPath: String, isFixed: Bool) throws {
        var worker = before
        (worker.dataPathAddress, worker.hasFixedAddress) = (dataPath, false)
        worker.use(try #require(IPAddress("10.0.0.1")), of: host(("eth0", "192.168.1.1"), ("eth1", "10.0.0.1")))
        #expect(worker.hasFixedAddress == isFixed)
    }

    @Test func `the address stays unless a better one is known`() {
        // The old address still exists, next to another one or on another interface.
        #expect(before.moved(to: host(("eth1", "10.0.0.9"), ("eth1", "10.0.0.1"))) == nil)
        #expect(before.moved(to: host(("bond0", "10.0.0.1"), ("eth1", "10.0.0.9"))) == nil)
        // The network is not up yet, or only another interface is.
        #expect(before.moved(to: host()) == nil)
        #expect(before.moved(to: host(("eth0", "192.168.1.1"))) == nil)
        // An address translated by NAT.
        var translated = before
        translated.interface = nil
        #expect(translated.moved(to: host(("eth1", "10.0.0.9"))) == nil)
        var newer = before
        newer.advertiseAddress = "[fd00::1]:2377"
        #expect(newer.moved(to: host(("eth1", "10.0.0.9"))) == nil)
        // An address that the host gave itself, because the network's server does not answer.
        #expect(before.moved(to: host(("eth1", "169.254.1.1"))) == nil)
    }

    @Test func `a forced new cluster keeps the addresses that nobody chooses`() throws {
        let host = host(("eth0", "192.168.1.1"), ("eth1", "10.0.0.1"))
        func changed(_ listen: String, _ advertise: String, _ dataPath: String) throws -> [String?] {
            var request = SwarmInitRequest()
            (request.listenAddress, request.advertiseAddress, request.dataPathAddress) = (listen, advertise, dataPath)
            let new = try before.changed(by: request, on: host)
            return [new.listenAddress, new.advertiseAddress, new.dataPathAddress, new.interface]
        }
        // The client's default.
        #expect(try changed("0.0.0.0:2377", "", "") == ["0.0.0.0:2377", "10.0.0.1:2377", "10.0.0.1", "eth1"])
        #expect(try changed("0.0.0.0:2377", "eth0", "") == ["0.0.0.0:2377", "192.168.1.1:2377", "192.168.1.1", "eth0"])
        #expect(try changed("0.0.0.0:2377", "", "eth0") == ["0.0.0.0:2377", "10.0.0.1:2377", "192.168.1.1", "eth1"])
        #expect(try changed("0.0.0.0:4000", "", "") == ["0.0.0.0:4000", "10.0.0.1:4000", "10.0.0.1", "eth1"])
        #expect(try changed("eth0:4000", "", "") == ["192.168.1.1:4000", "192.168.1.1:4000", "192.168.1.1", "eth0"])
        #expect(throws: APIError.self) { try changed("0.0.0.0:2377", "eth9", "") }
    }

    @Test func `a manager reaches itself where it listens`() {
        var node = before
        #expect(node.ownManager?.description == "127.0.0.1:2377", "this host does not have the advertised address")
        node.advertiseAddress = "127.0.0.1:2376"
        #expect(node.ownManager?.description == "127.0.0.1:2377")
        // Behind NAT.
        (node.advertiseAddress, node.interface) = ("203.0.113.5:2377", nil)
        #expect(node.ownManager?.description == "127.0.0.1:2377")
        node.listenAddress = "10.0.0.1:4000"
        #expect(node.ownManager?.description == "10.0.0.1:4000")
        node.hasStore = false
        #expect(node.ownManager == nil)
    }

    @Test func `files from older versions can be read`() throws {
        let text = """
            {"listenAddress":"0.0.0.0:2377","advertiseAddress":"10.0.0.1:2377","dataPathAddress":"10.0.0.1","managers":{},"hasStore":true}
            """
        let old = try JSONDecoder().decode(Membership.self, from: Data(text.utf8))
        #expect(old.interface == nil && old.advertiseAddress == "10.0.0.1:2377")
    }
}
