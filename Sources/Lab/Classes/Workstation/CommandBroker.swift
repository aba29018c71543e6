import Foundation
import LabCore
import LabFile
import NIOCore
import NIOPosix
import Processes

/// Runs the commands that a student's workstation sends, on the host. `workstation.py` is its client.
///
/// A request is one line of JSON. The response is frames: a byte for the stream, four for the length, and the data. Stream 0 is the
/// exit status.
struct CommandBroker: Sendable {
    private struct Request: Decodable {
        var key: String
        var program: StudentCommand.Program
        var arguments: [String]
        /// The engine that the student's shell talks to.
        var dockerHost: String?
    }

    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    let lab: Workspace
    /// The machine that lists leave out.
    let workstation: String
    /// Returns the language of the student.
    let language: @Sendable () async -> String
    /// Other users of the host can connect, too.
    let key = UUID().uuidString

    /// The folder that takes the place of the store on the workstation.
    static let store = "/home/docker/.docker/machine"
    private static let maxRequestSize = 16 << 10
    private static let maxClients = 8

    /// Listens on localhost until the task is cancelled.
    ///
    /// - Parameter connect: leads the workstation to the port, for as long as it runs.
    func run(connect: @escaping @Sendable (Int) async throws -> Void) async throws {
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).bind(host: "127.0.0.1", port: 0) {
            channel in
            channel.eventLoop.makeCompletedFuture { try Connection(wrappingChannelSynchronously: channel) }
        }
        let port = server.channel.localAddress?.port ?? 0
        async let _: Void = connect(port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            var clients = 0
            try await server.executeThenClose { connections in
                for try await connection in connections {
                    clients += 1
                    if clients > Self.maxClients { try await group.next() }
                    group.addTask { try? await serve(connection) }
                }
            }
        }
    }

    private func serve(_ connection: Connection) async throws {
        let timer = connection.channel.eventLoop.scheduleTask(in: .seconds(20)) { connection.channel.close(promise: nil) }
        try await connection.executeThenClose { inbound, outbound in
            var line = Data()
            for try await bytes in inbound {
                line += bytes.readableBytesView
                if line.last == UInt8(ascii: "\n") || line.count > Self.maxRequestSize { break }
            }
            timer.cancel()
            guard line.count <= Self.maxRequestSize, let request = try? JSONDecoder().decode(Request.self, from: line),
                ClassKey.areEqual(request.key, key)
            else { return }
            let (frames, sink) = AsyncStream<(UInt8, Data)>.makeStream()
            async let _: Void = {
                let status = await perform(request) { sink.yield(($0 == .standardOutput ? 1 : 2, $1)) }
                sink.yield((0, Data([UInt8(truncatingIfNeeded: status)])))
                sink.finish()
            }()
            for await (stream, data) in frames {
                var frame = ByteBuffer(integer: stream)
                frame.writeInteger(UInt32(data.count))
                frame.writeBytes(data)
                try await outbound.write(frame)
            }
        }
    }

    private func perform(_ request: Request, output: @escaping OutputHandler) async -> Int32 {
        do {
            let command = try StudentCommand(request.program, request.arguments, in: lab.topology, language: await language())
            var variables = ["SHELL": "/bin/bash"]
            variables["DOCKER_HOST"] = request.dockerHost?.wholeMatch(of: #/tcp:\/\/[0-9.]+:[0-9]+/#).map { String($0.0) }
            let program = command.program == .lab ? ShippedFiles.program.path : "docker-machine"
            let showsProgress = ["create", "upgrade"].contains(command.arguments[0])
            let result = try await lab.fleet.shells.runOnHost(
                ShellWord.quote(all: ["exec", program] + command.arguments), directory: URL(filePath: "/"),
                environment: lab.environment.adding(variables),
                input: Data(), timeout: .seconds(1200), output: { if showsProgress { output($0, $1) } })
            guard !showsProgress else { return result.status }
            output(.standardOutput, Data(translated(result.text).utf8))
            output(.standardError, Data(translated(result.errorText).utf8))
            return result.status
        } catch {
            output(.standardError, Data("\(request.program.rawValue): \(error)\n".utf8))
            return 1
        }
    }

    /// Makes the output true for the workstation.
    private func translated(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).filter { $0.prefix { $0 != " " } != workstation }
            .joined(separator: "\n").replacing(lab.store.folder.deletingLastPathComponent().path, with: Self.store)
            .replacing(" " + lab.store.arguments(naming: lab.name), with: "")
    }
}
