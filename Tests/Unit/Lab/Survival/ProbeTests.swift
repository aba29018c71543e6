import LabFile
import NIOCore
import NIOPosix
import Testing

@testable import LabSurvival

@Suite struct ProbeTests {
    @Test(arguments: [
        ("8080", "|||8080|/"), (":8080/health?x=1", "|||8080|/health?x=1"),
        ("HTTPS://shop1.example.com/cart", "|https|shop1.example.com|443|/cart"),
        ("http://web2", "|http|web2|80|/"), ("tcp://:5432", "|tcp||5432|/"),
        (" db=localhost:80/orders\r", "db||localhost|80|/orders"),
    ])
    func `a probe is a port with optional parts`(text: String, parts: String) throws {
        let wish = try ProbeWish(text)
        #expect(
            [wish.service ?? "", wish.scheme?.rawValue ?? "", wish.host ?? "", "\(wish.port)", wish.path].joined(separator: "|")
                == parts)
    }

    @Test(arguments: ["", "web", "tcp://db", ":99999", "ftp://a:21", ":80/a b", ":80/a\r\nX: y"])
    func `other probes are refused`(text: String) { #expect(throws: LabError.self) { try ProbeWish(text) } }

    @Test func `labels of all versions of Traefik give a route`() {
        func route(_ labels: [String: String]) -> String? {
            TraefikRoute(labels: labels).map { "\($0.host ?? ""):\($0.port ?? 0)\($0.path)" }
        }
        let rule = "traefik.http.routers.a.rule"
        #expect(
            route([rule: "Host(`a.io`) && PathPrefix(`/api`)", "traefik.http.services.a.loadBalancer.server.port": "81"])
                == "a.io:81/api")
        #expect(route(["traefik.frontend.rule": "Host:a.io;PathPrefixStrip:/b", "traefik.port": "82"]) == "a.io:82/b")
        #expect(route([rule: "Host(`a.io`) && !PathPrefix(`/admin`)"]) == "a.io:0/")
        #expect(route([rule: "Host(`a.io`)", "traefik.enable": "false"]) == nil)
        #expect(route([rule: "HostRegexp(`.+`)"]) == nil)
    }

    @Test func `an outage lasts from the first failure to the next good answer, also if some requests pass`() {
        func outage(failing: (Int) -> Bool) -> Duration {
            Tally(
                (0..<100).map {
                    Request(probe: 0, client: .new, node: "n", sent: Double($0) / 5, failure: failing($0) ? "x" : nil)
                }
            ).outage
        }
        #expect(outage { _ in false } == .zero)
        #expect(outage { (10..<25).contains($0) } == .seconds(3))
        #expect(outage { $0 < 30 && $0 % 3 == 2 } == .milliseconds(5600))
        #expect(outage { $0 == 5 || $0 == 80 } == .milliseconds(200))
    }

    /// Sends the same bytes to each client that has sent something, and closes the connection.
    private final class Reply: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let text: String

        init(_ text: String) { self.text = text }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            context.writeAndFlush(NIOAny(ByteBuffer(string: text)), promise: nil)
            context.close(promise: nil)
        }
    }

    private func search(answering text: String, wishes: [String] = []) async throws -> String {
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { $0.pipeline.addHandler(Reply(text)) }.bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        let number = try #require(server.localAddress?.port)
        let search = ProbeSearch(
            services: try Project(web: "init: true").services, ports: [.init(owner: "shop_web", target: 80, number: number)],
            addresses: ["127.0.0.1"],
            timeout: .seconds(30), startTime: .zero)
        let found = try await search.run(wishes: wishes.map { try ProbeWish(":\(number)\($0)") })
        return (found.probes.map(\.scheme.rawValue) + found.blindSpots.map { $0.isOutage ? "outage" : "blind" }).joined()
    }

    @Test(arguments: [
        ("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", "http"), ("HTTP/1.0 404 Not Found\r\n\r\nno length", "http"),
        ("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n", "outage"), ("-ERR unknown command\r\n", "tcp"),
    ])
    func `a port is asked in the protocol that it speaks`(answer: String, result: String) async throws {
        #expect(try await search(answering: answer) == result)
    }

    @Test(arguments: ["hello", ""])
    func `a server that closes at once has answered only if it has greeted`(greeting: String) async throws {
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).childChannelInitializer { channel in
            channel.eventLoop.execute {
                channel.writeAndFlush(ByteBuffer(string: greeting)).whenComplete { _ in channel.close(promise: nil) }
            }
            return channel.eventLoop.makeSucceededVoidFuture()
        }.bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        let probe = Probe(
            service: "db", port: .init(owner: "db", target: 1, number: try #require(server.localAddress?.port)), scheme: .tcp)
        let connection = try await ProbeConnection(to: "127.0.0.1", for: probe, timeout: .seconds(30))
        // A busy host may need several checks until the connection is closed.
        var isOpen = true
        for _ in 0..<(greeting.isEmpty ? 300 : 5) where isOpen { isOpen = (try? await connection.checkOpen()) != nil }
        #expect(isOpen == !greeting.isEmpty)
    }

    @Test(.timeLimit(.minutes(5))) func `a request that is open at the end of the work counts after a wait`() async throws {
        let (clients, arrival) = AsyncStream.makeStream(of: Void.self)
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).childChannelInitializer { channel in
            arrival.yield()
            return channel.eventLoop.makeSucceededVoidFuture()
        }.bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        let probe = Probe(service: "web", port: .init(owner: "web", target: 1, number: try #require(server.localAddress?.port)))
        let traffic = Traffic([probe], nodes: [("n", "127.0.0.1")], timeout: .seconds(1))
        try await traffic.during {
            // Ten connections include slow ones, which the silent server fails only after five seconds.
            for await _ in clients.prefix(10) {}
            try await traffic.waitForOpenRequests()
        }
        #expect(traffic.requests.contains { $0.client == .slow && $0.failure != nil })
    }

    @Test func `a probe of the user has to get a good answer first`() async throws {
        let error = await #expect(throws: LabError.self) {
            try await search(answering: "HTTP/1.0 404 No\r\n\r\n", wishes: ["/helth"])
        }
        #expect(error?.description.contains("answers with 404") == true)
    }
}
