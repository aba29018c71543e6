import Foundation
import LabCore
import LabHosts
import Processes
import Synchronization

/// Lets ports that a lab on another computer publishes answer on this one.
struct RemotePorts {
    let connection: HostConnection

    init(_ connection: HostConnection) { self.connection = connection }

    typealias Output = @Sendable (Processes.OutputStream, Data) -> Void

    /// - Parameter listing: runs `lab forward --print` there.
    func run(_ listing: @escaping @Sendable (@escaping Output) async throws -> Int32) async throws {
        let (lines, sink) = AsyncStream<String>.makeStream()
        async let status = try listing(LineSplitter { sink.yield($0) }.add)
        let following = Task {
            var open: [Int: (local: Int, address: String)] = [:]
            for await line in lines {
                let words = line.split(separator: " ").map(String.init)
                guard let port = words.first.flatMap({ Int($0) }), (1..<65536).contains(port) else {
                    Terminal.write(line + "\n", to: .errors)
                    continue
                }
                if let old = open.removeValue(forKey: port) { try await connection.endForward(old.local, to: old.address) }
                guard words.count == 2, words[1].wholeMatch(of: /[0-9A-Fa-f.:]+/) != nil else {
                    Terminal.print("Port \(port) is no longer published")
                    continue
                }
                let address = "\(words[1]):\(port)"
                let local = try await connection.forward(preferred: PortRelay.preferredPort(for: port), to: address)
                open[port] = (local, address)
                Terminal.print("http://localhost:\(local) leads to port \(port) of the lab")
            }
        }
        defer { sink.finish() }
        _ = try await status
        sink.finish()
        try await following.value
    }
}

/// Splits output into lines.
final class LineSplitter: Sendable {
    private let buffer = Mutex(Data())
    private let line: @Sendable (String) -> Void

    init(_ line: @escaping @Sendable (String) -> Void) { self.line = line }

    func add(_ stream: Processes.OutputStream, _ piece: Data) {
        let lines = buffer.withLock { buffer in
            buffer += piece
            guard let end = buffer.lastIndex(of: UInt8(ascii: "\n")) else { return [Data]() }
            let lines = buffer[..<end].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { Data($0) }
            buffer = Data(buffer[buffer.index(after: end)...])
            return lines
        }
        lines.forEach { line(String(decoding: $0, as: UTF8.self)) }
    }
}
