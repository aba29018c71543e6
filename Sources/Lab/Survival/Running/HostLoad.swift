import Foundation
import MachineHost

/// Measures how many threads want each processor of this computer. If they have to wait, slow answers are not the stack's fault.
enum HostLoad {
    /// Above this load, programs get less than a tenth of a processor, and requests begin to time out.
    static let limit = 10.0

    /// Returns the load that a text of `/proc/stat` shows, without its reader.
    static func parse(_ statistics: String) -> Double? {
        let processors = statistics.matches(of: #/(?m)^cpu\d/#).count
        guard processors > 0, let running = statistics.firstMatch(of: #/procs_running (\d+)/#).flatMap({ Double($0.1) }) else {
            return nil
        }
        return max(0, running - 1) / Double(processors)
    }

    /// Reads `/proc/stat`. A test can show its tasks another computer.
    @TaskLocal static var statistics: @Sendable () -> String? = { try? String(contentsOfFile: "/proc/stat", encoding: .utf8) }

    /// Returns the result of `work`, and the mean load meanwhile.
    static func during<Result>(isolation: isolated (any Actor)? = #isolation, _ work: () async throws -> Result) async throws
        -> (result: Result, load: Double)
    {
        try await withThrowingTaskGroup(of: Double.self) { group in
            group.addTask { await meanUntilCancelled() }
            let result = try await work()
            group.cancelAll()
            return (result, try await group.next() ?? 0)
        }
    }

    /// Returns true as soon as the computer has room for a trial, and false if it has none within the time.
    static func waitForRoom(within time: Duration) async throws -> Bool {
        var polling = Polling(within: time, every: .zero)
        repeat {
            if try await during({ try await Time.sleep(for: .seconds(5)) }).load <= limit * 2 / 3 { return true }
        } while try await polling.next()
        return false
    }

    private static func meanUntilCancelled() async -> Double {
        var loads: [Double] = []
        repeat {
            if let load = statistics().flatMap(parse) { loads.append(load) }
            try? await Time.sleep(for: .milliseconds(500))
        } while !Task.isCancelled
        return loads.reduce(0, +) / Double(max(1, loads.count))
    }
}
