import Foundation
import MachineHost
import MachineModel
import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization

/// The process behind an ``ImageRegistry``: listens at the host's address of one lab network.
public final class RegistryServer: Sendable {
    /// Everything that a running server cannot change.
    struct Configuration: Codable, Equatable {
        var address: String
        var store: String
        var cache: String
        var standInDigests: [String]
        /// True while the network has machines that know only ``ImageRegistry/formerPort``.
        var servesFormerPort: Bool
        /// Identifies the build of `machine`.
        var program: String
    }

    private typealias Connection = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>

    private let configuration: Configuration
    private let sources: ImageSources
    private let log: Log
    /// The number of open connections of each machine.
    private let connections = Mutex<[String: Int]>([:])

    private static let connectionsPerMachine = 64

    /// - Parameter file: the configuration that ``ImageRegistry`` has written.
    public init(configuration file: URL, log: @escaping Log) throws {
        do { configuration = try JSONDecoder().decode(Configuration.self, from: Data(contentsOf: file)) } catch {
            throw MachineError.failed(
                "\(file.path) is not the configuration of a registry: use \"\(Program.name) registry start\"")
        }
        sources = ImageSources(
            store: MachineStore(root: URL(filePath: configuration.store), cache: URL(filePath: configuration.cache)),
            standInDigests: Set(configuration.standInDigests.compactMap { ContentDigest($0) }), log: log)
        self.log = log
    }

    /// Serves until the task is cancelled.
    ///
    /// - Parameter ready: called when all ports are open.
    /// - Throws: `MachineError.failed` if another program has one of them.
    public func run(ready: () -> Void) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            for order in ImageOrder.allCases {
                let listener = try await listen(on: order.port)
                group.addTask { try await self.serve(listener, order: order) }
            }
            if configuration.servesFormerPort {
                // New machines do not need this port. The start of a former one reports it.
                do {
                    let listener = try await listen(on: ImageRegistry.formerPort)
                    group.addTask { try await self.serve(listener, order: .standInsFirst) }
                } catch { log("\(error)") }
            }
            group.addTask { try await self.sources.hub.watch() }
            ready()
        }
    }

    private func listen(on port: Int) async throws -> NIOAsyncChannel<Connection, Never> {
        do {
            return try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .childChannelOption(.socketOption(.so_keepalive), value: 1)
                .bind(host: configuration.address, port: port) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.configureHTTPServerPipeline(withPipeliningAssistance: false)
                        return try Connection(wrappingChannelSynchronously: channel)
                    }
                }
        } catch let error as IOError where error.errnoCode == EADDRINUSE {
            throw MachineError.failed(
                "another program listens on port \(port) of \(configuration.address). End it, or let it listen on 127.0.0.1 only; "
                    + "\"sudo ss -ltnp sport = :\(port)\" names it")
        }
    }

    private func serve(_ listener: NIOAsyncChannel<Connection, Never>, order: ImageOrder) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            try await listener.executeThenClose { accepted in
                var isFirst = true
                for try await connection in accepted {
                    // A new machine connects once. If Docker Hub is silent, that is known before its first pull.
                    if isFirst, order == .publicFirst { group.addTask { _ = await self.sources.hub.obstacle() } }
                    isFirst = false
                    group.addTask { await self.answer(connection, order: order) }
                }
            }
        }
    }

    private func answer(_ connection: Connection, order: ImageOrder) async {
        let channel = connection.channel
        let machine = channel.remoteAddress?.ipAddress ?? ""
        let count = connections.withLock { counts in
            counts[machine, default: 0] += 1
            return counts[machine, default: 0]
        }
        defer { connections.withLock { $0[machine] = $0[machine].flatMap { $0 > 1 ? $0 - 1 : nil } } }
        let timeout = channel.eventLoop.scheduleTask(in: .seconds(60)) { channel.close(promise: nil) }
        defer { timeout.cancel() }
        do {
            try await connection.executeThenClose { inbound, outbound in
                var parts = inbound.makeAsyncIterator()
                guard count <= Self.connectionsPerMachine, case .head(let head) = try? await parts.next() else { return }
                timeout.cancel()
                let foreign = await ForeignRegistry(
                    named: head.headers.first(name: "Host") ?? "", byClient: machine, in: sources.hub.store)
                try await RegistryResponse(
                    request: head, sources: sources.forClient(machine).forRegistry(foreign), order: order, writer: outbound,
                    log: log
                ).send()
                // Closing would discard what is not sent yet, so the machine closes first.
                let linger = channel.eventLoop.scheduleTask(in: .seconds(300)) { channel.close(promise: nil) }
                defer { linger.cancel() }
                while try await parts.next() != nil {}
            }
        } catch is ChannelError, is IOError, is NIOAsyncWriterError, is CancellationError {
            // The machine has left.
        } catch { log("\(machine): \(error)") }
    }
}
