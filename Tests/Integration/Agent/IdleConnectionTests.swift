import Glibc
import Logging
import Netlink
import NetworkNamespaces
import SwarmModel
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// Tests/EndToEnd/DockerParity/test_connections.py waits the real time, and compares with Docker.
@Suite(.needsRoot)
struct IdleConnectionTests {
    /// Returns two nodes, and a service whose only task is on the second.
    private func fixture() async throws -> MeshFixture {
        let fixture = try await MeshFixture(hosts: 2)
        try fixture.publish("web", keepsClientAddress: false)
        fixture.networks.services[.init("mesh", "web")]?.ports.append(
            .init(transport: "tcp", target: 9, published: 9000, publishMode: "ingress"))
        try await fixture.apply()
        try await fixture.task("w1", of: "web", on: 2, in: [("mesh", "10.0.0.11")])
        try await fixture.apply()
        return fixture
    }

    @Test(arguments: [(900, true), (600, false)])
    func `a connection is reset after 15 idle minutes`(idle: Int, resets: Bool) async throws {
        let fixture = try await fixture()
        let (client, server) = try Connection.established(in: fixture)
        let (flows, timeout) = try fixture[1].namespace.run {
            (try ConntrackConnection(), try IdleConnectionLayer.kernelTimeout())
        }
        // With a longer timeout, the connection seems to have used up that much of it.
        let layer = IdleConnectionLayer(
            flows: flows, establishedTimeout: { timeout + .seconds(idle) },
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        await layer.apply(fixture.networks)
        let pause = try await layer.sweep()
        #expect(idle < 900 ? pause <= .seconds(900 - idle) : pause == .seconds(900))
        #expect(client.send(to: server) == (resets ? .reset : .delivered))
    }
}

/// One end of a TCP connection.
private final class Connection {
    enum Outcome { case delivered, reset, silence }

    private let descriptor: Int32

    private init(_ descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    /// Returns both ends of a connection through the first node to the task.
    static func established(in fixture: MeshFixture) throws -> (client: Connection, server: Connection) {
        let listener = Connection(try fixture.container("w1").socket(SOCK_STREAM))
        defer { withExtendedLifetime(listener) {} }
        guard withAddress("0.0.0.0", 9, { bind(listener.descriptor, $0, $1) }) == 0, listen(listener.descriptor, 1) == 0 else {
            throw FixtureError("listen: \(errno)")
        }
        let client = Connection(try fixture.client.socket(SOCK_STREAM))
        guard withAddress(fixture[1].underlay, 9000, { connect(client.descriptor, $0, $1) }) == 0 else {
            throw FixtureError("connect: \(errno)")
        }
        return (client, Connection(accept(listener.descriptor, nil, nil)))
    }

    func send(to peer: Connection) -> Outcome {
        _ = Glibc.send(descriptor, "?", 1, Int32(MSG_NOSIGNAL))
        var events = [descriptor, peer.descriptor].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        guard poll(&events, 2, 20_000) > 0 else { return .silence }
        return events[0].revents & Int16(POLLERR) != 0 ? .reset : .delivered
    }
}
