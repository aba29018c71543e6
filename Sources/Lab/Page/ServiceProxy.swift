import Foundation
import LabClasses
import LabCore
import NIOCore
import NIOPosix
import NIOSSL

/// Leads browsers to the published ports of machines, whose addresses are private to the host.
///
/// It has a port of its own, so that a service is another origin than the page and cannot use the page's key. The address
/// `/.lab/KEY/MACHINE/PORT/PATH` chooses the target in a cookie, and leads to `/PATH`: services expect to be at the root.
actor ServiceProxy {
    struct Destination: Sendable {
        let address: String
        let speaksTLS: Bool
    }

    /// Finds a port of one of a lab's machines.
    typealias Route = @Sendable (_ machine: String, _ port: Int) async -> Destination?
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    /// Nil until it listens.
    private(set) var port: Int?
    private var routes: [String: Route] = [:]

    /// - Returns: the key that opens the machines of this lab.
    func add(_ route: @escaping Route) -> String {
        let key = PageAddress.newKey()
        routes[key] = route
        return key
    }

    func remove(_ key: String) { routes[key] = nil }

    /// Listens until the task is cancelled: 1000 above the page's port, so that a firewall can open it, or else at any port.
    nonisolated func run(
        host: String, beside pagePort: Int?, tls: NIOSSLContext?, ready: @Sendable (Int) async -> Void = { _ in }
    ) async throws {
        let limit = ConnectionLimit(limit: 400)
        func listen(on port: Int) async throws -> NIOAsyncChannel<Connection, Never> {
            try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).serverChannelOption(
                .socketOption(.so_reuseaddr), value: 1
            )
            .bind(host: host, port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try limit.add(channel)
                    if let tls { try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls)) }
                    return try Connection(wrappingChannelSynchronously: channel)
                }
            }
        }
        let server: NIOAsyncChannel<Connection, Never>
        do { server = try await listen(on: pagePort.flatMap(ClassPlan.Host.servicePort) ?? 0) } catch {
            server = try await listen(on: 0)
        }
        let port = server.channel.localAddress?.port ?? 0
        await announce(port)
        await ready(port)
        try await withThrowingDiscardingTaskGroup { group in
            try await server.executeThenClose { clients in
                for try await client in clients { group.addTask { try? await self.serve(client, isSecure: tls != nil) } }
            }
        }
    }

    private func announce(_ port: Int) { self.port = port }

    private func destination(of target: ServiceRequest.Target) async -> Destination? {
        await routes.first { ClassKey.areEqual($0.key, target.key) }?.value(target.machine, target.port)
    }

    private nonisolated func serve(_ client: Connection, isSecure: Bool) async throws {
        let timer = client.channel.eventLoop.scheduleTask(in: PageServer.handshakeTimeout) { client.channel.close(promise: nil) }
        try await client.executeThenClose { inbound, toClient in
            var (parts, start) = (inbound.makeAsyncIterator(), [UInt8]())
            while ServiceRequest.needsMore(start), let bytes = try await parts.next() { start += bytes.readableBytesView }
            timer.cancel()
            func answer(_ status: String, _ text: String = "", headers: [String] = []) async throws {
                let lines = [
                    "HTTP/1.1 \(status)", "Content-Type: text/plain; charset=utf-8", "Content-Length: \(text.utf8.count)",
                ]
                let head = (lines + headers + ["Cache-Control: no-store", "Connection: close"]).joined(separator: "\r\n")
                try await toClient.write(ByteBuffer(string: "\(head)\r\n\r\n\(text)"))
            }
            guard let request = ServiceRequest(start), let destination = await destination(of: request.target) else {
                return try await answer("403 Forbidden", "Open the service from the page of your lab. Its machine has to run.\n")
            }
            if let path = request.redirection {
                let cookie =
                    "\(ServiceRequest.cookie)=\(request.target); Path=/; HttpOnly; SameSite=Lax\(isSecure ? "; Secure" : "")"
                return try await answer("303 See Other", headers: ["Set-Cookie: \(cookie)", "Location: \(path)"])
            }
            let bootstrap = ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connectTimeout(.seconds(5))
            let server = try? await bootstrap.connect(host: destination.address, port: request.target.port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    if destination.speaksTLS { try PortWatch.addTLS(to: channel) }
                    return try Connection(wrappingChannelSynchronously: channel)
                }
            }
            guard let server else {
                return try await answer(
                    "502 Bad Gateway", "Nothing answers at port \(request.target.port) of \(request.target.machine).\n")
            }
            try await server.executeThenClose { responses, toServer in
                async let _: Void = {
                    defer { client.channel.close(promise: nil) }
                    for try await bytes in responses { try await toClient.write(bytes) }
                    // Closing discards what is not sent yet.
                    try await client.channel.writeAndFlush(ByteBuffer())
                }()
                try await toServer.write(ByteBuffer(bytes: request.forwarded))
                while let bytes = try await parts.next() { try await toServer.write(bytes) }
            }
        }
    }
}
