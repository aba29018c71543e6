import Foundation
import MachineHost
import NIOCore
import NIOHTTP1
import NIOPosix

/// A local address that leads one browser to an address with a key.
///
/// The key cannot be an argument of the browser, because all users of a computer see those. It cannot be in a file either: browsers from
/// snaps read neither hidden folders nor /tmp.
public struct PageInvitation: Sendable {
    private let target: String
    private let path = "/\(PageAddress.newKey())"

    private typealias Connection = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>

    public init(to address: String) { target = address }

    /// Listens until a browser of this user has come, or the task is cancelled.
    ///
    /// - Parameter ready: receives the invitation's address.
    public func serve(ready: (String) async throws -> Void) async throws {
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).bind(host: "127.0.0.1", port: 0) {
            channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                channel.eventLoop.scheduleTask(in: .seconds(60)) { channel.close(promise: nil) }
                return try Connection(wrappingChannelSynchronously: channel)
            }
        }
        try await server.executeThenClose { connections in
            try await ready("http://127.0.0.1:\(server.channel.localAddress?.port ?? 0)\(path)")
            try await withThrowingDiscardingTaskGroup { group in
                // Browsers open connections in advance, which must not hold up the one with the request.
                for try await connection in connections {
                    group.addTask { if (try? await answer(connection)) == true { server.channel.close(promise: nil) } }
                }
                group.cancelAll()
            }
        }
    }

    /// Returns true if the invitation was used.
    private func answer(_ connection: Connection) async throws -> Bool {
        let (client, server) = (connection.channel.remoteAddress?.port ?? 0, connection.channel.localAddress?.port ?? 0)
        return try await connection.executeThenClose { inbound, outbound in
            for try await case .head(let head) in inbound {
                let sockets = String(kernelFile: "/proc/net/tcp") + String(kernelFile: "/proc/net/tcp6")
                // Under WSL, root passes on the connections of Windows.
                let isInvited = head.uri == path && [getuid(), 0].contains(Self.owner(from: client, to: server, in: sockets))
                var response = HTTPResponseHead(version: .http1_1, status: isInvited ? .seeOther : .notFound)
                response.headers = ["Content-Length": "0", "Connection": "close", "Cache-Control": "no-store"]
                if isInvited { response.headers.add(name: "Location", value: target) }
                try await outbound.write(contentsOf: [.head(response), .end(nil)])
                return isInvited
            }
            return false
        }
    }

    /// Returns the user whose socket connects two ports of 127.0.0.1.
    ///
    /// - Parameter sockets: the text of /proc/net/tcp: see proc_net(5).
    static func owner(from client: Int, to server: Int, in sockets: String) -> uid_t? {
        let ends = [client, server].map { String(format: "0100007F:%04X", $0) }
        for line in sockets.split(separator: "\n") {
            let fields = line.split(separator: " ")
            // A socket that was closed has no owner.
            guard fields.count > 7, fields[3] == "01" else { continue }
            if fields[1].hasSuffix(ends[0]), fields[2].hasSuffix(ends[1]) { return uid_t(fields[7]) }
        }
        return nil
    }
}
