import Foundation
import LabHosts
import Processes

/// Shows the page of a lab on another computer here, through the connection to it.
actor RemotePage {
    private let connection: HostConnection
    private let opensBrowser: Bool
    private var name: String?
    private var waiting: [CheckedContinuation<String?, Never>] = []
    private var hasEnded = false

    init(_ connection: HostConnection, opensBrowser: Bool) {
        self.connection = connection
        self.opensBrowser = opensBrowser
    }

    /// - Parameter serving: runs `lab open` there.
    func run(_ serving: @escaping @Sendable (@escaping RemotePorts.Output) async throws -> Int32) async throws -> Int32 {
        let (lines, sink) = AsyncStream<String>.makeStream()
        let showing = Task { for await line in lines { try await show(line) } }
        defer { answer(nil) }
        let status = try await serving(LineSplitter { sink.yield($0) }.add)
        sink.finish()
        try await showing.value
        return status
    }

    /// The name of the lab, as soon as its page is there; nil if it never was.
    func lab() async -> String? {
        if name != nil || hasEnded { return name }
        return await withCheckedContinuation { waiting.append($0) }
    }

    private func answer(_ lab: String?) {
        name = name ?? lab
        hasEnded = hasEnded || lab == nil
        waiting.forEach { $0.resume(returning: name) }
        waiting = []
    }

    private func show(_ line: String) async throws {
        if let port = line.firstMatch(of: /opens services at port ([0-9]+)/).flatMap({ Int($0.1) }) {
            // The page knows only this number.
            _ = try? await connection.forward(preferred: port, to: "127.0.0.1:\(port)")
        }
        guard let match = line.firstMatch(of: /lab "([a-z0-9-]+)": http:\/\/127\.0\.0\.1:([0-9]+)\/#([0-9a-f]+)/),
            let port = Int(match.2)
        else { return Terminal.print(line) }
        let local = try await connection.forward(preferred: port, to: "127.0.0.1:\(port)")
        let address = "http://127.0.0.1:\(local)/#\(match.3)"
        Terminal.print("The page of lab \"\(match.1)\" on \(connection.host): \(address)")
        answer(String(match.1))
        if opensBrowser { Browser.open(address) }
    }
}
