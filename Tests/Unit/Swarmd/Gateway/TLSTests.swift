import Foundation
import NIOCore
import NIOPosix
import NIOSSL
import Testing

@testable import DockerAPIServer
@testable import SwarmGateway

/// Remote clients.
@Suite(.timeLimit(.minutes(5)), .serialized)
struct TLSTests {
    private static func connect(_ gateway: GatewayFixture, certificate: Bool = true) async throws -> HTTPConnection {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMBytes(Array(TestCertificates.authority.utf8)))
        if certificate {
            configuration.certificateChain = try NIOSSLCertificate.fromPEMBytes(Array(TestCertificates.client.utf8))
                .map { .certificate($0) }
            configuration.privateKey = .privateKey(
                try NIOSSLPrivateKey(bytes: Array(TestCertificates.clientKey.utf8), format: .pem))
        }
        let context = try NIOSSLContext(configuration: configuration)
        return try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelOption(.allowRemoteHalfClosure, value: true)
            .channelOption(.autoRead, value: false)
            .connect(host: "127.0.0.1", port: try #require(gateway.port)) { channel in
                HTTPConnection.prepare(channel).flatMapThrowing { connection in
                    try channel.pipeline.syncOperations.addHandler(
                        try NIOSSLClientHandler(context: context, serverHostname: nil), position: .first)
                    return connection
                }
            }
    }

    private static func text(_ connection: HTTPConnection, atLeast count: Int = .max) async throws -> String {
        var result = ""
        while result.utf8.count < count, let bytes = try await connection.read() { result += String(buffer: bytes) }
        return result
    }

    private static func with(
        engine: @escaping FakeEngine.Script = FakeEngine.ordinary, files: Bool = true,
        _ body: @Sendable (GatewayFixture, _ folder: String) async throws -> Void
    ) async throws {
        let folder = "/tmp/tls-\(getpid())-\(UInt32.random(in: 0 ... .max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        if files { try write(folder) }
        let endpoint = TLSEndpoint(
            address: "127.0.0.1", port: 0, authority: folder + "/ca.pem", certificate: folder + "/cert.pem",
            key: folder + "/key.pem")
        try await GatewayFixture.with(engine: engine, endpoint: endpoint) { try await body($0, folder) }
    }

    private static func write(_ folder: String) throws {
        for (name, text) in [
            ("ca", TestCertificates.authority), ("cert", TestCertificates.server), ("key", TestCertificates.serverKey),
        ] {
            try text.write(toFile: "\(folder)/\(name).pem", atomically: true, encoding: .utf8)
        }
    }

    @Test func `a client with a certificate is served`() async throws {
        try await Self.with { gateway, _ in
            let client = try await Self.connect(gateway)
            try await client.write(ByteBuffer(string: "GET /nodes/beta HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"))
            let text = try await Self.text(client)
            #expect(text.hasPrefix("HTTP/1.1 200 OK\r\n"))
            #expect(text.contains("n2abd"))
            client.close()
        }
    }

    @Test func `a client without a certificate is rejected`() async throws {
        try await Self.with { gateway, _ in
            let client = try await Self.connect(gateway, certificate: false)
            try? await client.write(ByteBuffer(string: "GET /nodes HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"))
            #expect(try await Self.text(client) == "")
            #expect(await gateway.backend.calls.isEmpty)
            client.close()
        }
    }

    @Test func `plain HTTP on the TLS port gets an explanation`() async throws {
        try await Self.with { gateway, _ in
            try await blocking {
                let client = try StreamSocket(connectingTo: try #require(gateway.port))
                try client.send("GET /_ping HTTP/1.1\r\nHost: a\r\n\r\n")
                #expect(
                    try client.receiveToEnd()
                        == "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n")
            }
        }
    }

    @Test func `changed certificate files are reloaded`() async throws {
        try await Self.with(files: false) { gateway, folder in
            let early = try await Self.connect(gateway)
            #expect(try await Self.text(early) == "")
            early.close()
            try Self.write(folder)
            for replaced in [false, true] {
                if replaced {
                    // This CA has not signed the client's certificate.
                    try TestCertificates.server.write(toFile: folder + "/ca.pem", atomically: true, encoding: .utf8)
                }
                let client = try await Self.connect(gateway)
                try? await client.write(ByteBuffer(string: "GET /nodes HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"))
                #expect(try await Self.text(client).isEmpty == replaced)
                client.close()
            }
        }
    }

    @Test func `each direction of a TLS connection closes separately`() async throws {
        try await Self.with(engine: { socket in
            guard try socket.receiveMessage() != nil else { return }
            try socket.send("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n")
            let input = try socket.receiveToEnd()
            usleep(50_000)
            try socket.send("got \(input.utf8.count)")
        }) { gateway, _ in
            let client = try await Self.connect(gateway)
            try await client.write(
                ByteBuffer(string: "POST /exec/x/start HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"))
            #expect(try await client.readHead() != nil)
            try await client.write(ByteBuffer(repeating: 65, count: 3_000_000))
            await client.closeWrite()
            #expect(try await Self.text(client) == "got 3000000")
            client.close()
        }
    }
}
