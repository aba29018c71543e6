import MachineHost

/// The requests to published ports during some work.
struct RequestCount: Sendable, Equatable, CustomStringConvertible {
    var sent = 0
    /// The requests without an answer, or with a status of 500 or more.
    var failed = 0

    var description: String { "\(failed) of \(sent) requests failed" }

    mutating func add(_ other: RequestCount) { (sent, failed) = (sent + other.sent, failed + other.failed) }

    /// Asks each port five times a second, at one address after the other, until the work has ended.
    static func asking<Result: Sendable>(
        _ ports: [Int], at addresses: [String], during work: () async throws -> Result
    ) async throws -> (Result, RequestCount) {
        try await withThrowingTaskGroup(of: RequestCount.self) { group in
            for port in ports where !addresses.isEmpty { group.addTask { await ask(port, at: addresses) } }
            let result = try await work()
            group.cancelAll()
            return (result, try await group.reduce(into: RequestCount()) { $0.add($1) })
        }
    }

    private static func ask(_ port: Int, at addresses: [String]) async -> RequestCount {
        // An emulated machine that starts a task answers after seconds.
        let watch = PortWatch(port: port, timeout: .seconds(10))
        var count = RequestCount()
        while true {
            let answer = await watch.ask(addresses[count.sent % addresses.count])
            guard !Task.isCancelled else { return count }
            count.sent += 1
            if answer.duration == nil || answer.errorStatus != nil { count.failed += 1 }
            try? await Time.sleep(for: .milliseconds(200))
        }
    }
}
