import Foundation
import Glibc
import NIOCore
import NIOPosix
import Testing

@testable import DockerAPIServer
@testable import SwarmGateway

/// The gateway's socket and its timeouts.
@Suite(.timeLimit(.minutes(5)))
struct ListenerTests {
    private static func mode(_ path: String) -> mode_t? {
        var status = stat()
        return lstat(path, &status) == 0 ? status.st_mode : nil
    }

    @Test func `the socket has mode 0660 and is removed at the end`() async throws {
        let path = try await GatewayFixture.with { gateway in
            let mode = try #require(Self.mode(gateway.socket))
            #expect(mode & S_IFMT == S_IFSOCK)
            #expect(mode & 0o777 == 0o660)
            return gateway.socket
        }
        #expect(Self.mode(path) == nil)
    }

    @Test func `only a stale socket or an empty folder is replaced`() throws {
        let folder = "/tmp/listener-\(getpid())-\(UInt32.random(in: 0 ... .max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let path = folder + "/s"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
        try SocketFile.removeStale(path)
        #expect(Self.mode(path) == nil)
        let other = try FakeEngine(path: path) { _ in }
        #expect(throws: IOError.self) { try SocketFile.removeStale(path) }
        other.stop()
        let file = try SocketFile(opening: path)
        try SocketFile.removeStale(path)
        #expect(Self.mode(path) == nil)
        // The gateway does not remove a file that replaced its socket.
        #expect(FileManager.default.createFile(atPath: path, contents: nil))
        #expect(throws: IOError.self) { try SocketFile.removeStale(path) }
        try FileManager.default.removeItem(atPath: path)
        let next = try FakeEngine(path: path) { _ in }
        defer { next.stop() }
        _ = file
        #expect(Self.mode(path) != nil)
    }

    /// Containers mount the socket, and would not see a new one.
    @Test func `a socket of the service manager outlives the gateway`() async throws {
        let path = "/tmp/listener-\(getpid())-\(UInt32.random(in: 0 ... .max))"
        let address = try SocketAddress(unixDomainSocketPath: path)
        let held = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
        defer {
            close(held)
            unlink(path)
        }
        try #require(address.withSockAddr { bind(held, $0, socklen_t($1)) } == 0 && listen(held, 8) == 0)
        for _ in 1...2 {
            // A client may come before the gateway.
            let client = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
            defer { close(client) }
            try #require(address.withSockAddr { connect(client, $0, socklen_t($1)) } == 0)
            let (connections, accepted) = AsyncStream<Listener.Accepted>.makeStream()
            let listener = try await Listener.unix(
                path: path, group: .singletonMultiThreadedEventLoopGroup, accepted: accepted, inherited: [0, dup(held)])
            for await connection in connections {
                connection.connection.close()
                break
            }
            listener.close()
            try await listener.channel.closeFuture.get()
            #expect(Self.mode(path) != nil)
        }
    }

    @Test func `an incomplete request head times out`() async throws {
        var limits = GatewayLimits()
        limits.headTimeout = .milliseconds(50)
        try await GatewayFixture.with(limits: limits) { gateway in
            try await blocking {
                let client = try gateway.connect()
                // An idle connection stays open.
                usleep(100_000)
                #expect(try client.ask("GET", "/nodes")?.status == 200)
                usleep(100_000)
                try client.send("GET /nodes HTTP/1.1\r\n")
                #expect(try client.receiveMessage(answering: "GET")?.status == 408)
                #expect(try client.isAtEnd())
            }
        }
    }

    @Test func `a missing request body times out`() async throws {
        var limits = GatewayLimits()
        limits.bodyTimeout = .milliseconds(50)
        try await GatewayFixture.with(limits: limits) { gateway in
            try await blocking {
                let client = try gateway.connect()
                try client.send("POST /swarm/init HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\n{")
                #expect(try client.receiveMessage(answering: "POST")?.status == 408)
                #expect(try client.isAtEnd())
            }
        }
    }

    @Test func `engine connections close with their clients`() async throws {
        let (ended, engineSawEnd) = AsyncStream<Void>.makeStream()
        try await GatewayFixture.with(engine: { socket in
            guard let request = try socket.receiveMessage() else { return }
            if request.target.hasPrefix("/exec") {
                // A container without output that ignores its input.
                try socket.send("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n")
                _ = try socket.receiveToEnd()
                engineSawEnd.yield()
                // The engine's side stays open until the client closes.
                while send(socket.descriptor, "x", 1, Int32(MSG_NOSIGNAL)) > 0 { usleep(1000) }
                engineSawEnd.yield()
            } else {
                try socket.send(FakeEngine.answer("{}"))
            }
        }) { gateway in
            try await blocking {
                let client = try gateway.connect()
                _ = try client.ask("POST", "/exec/x/start", fields: ["Connection: Upgrade", "Upgrade: tcp"])
            }
            var iterator = ended.makeAsyncIterator()
            await iterator.next()
            await iterator.next()
        }
    }
}
