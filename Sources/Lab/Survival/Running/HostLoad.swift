import Foundation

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

    /// Returns the result of `work`, and the mean load meanwhile.
    static func during<Result>(isolation: isolated (any Actor)? = #isolation, _ work: () async throws -> Result) async rethrows
        -> (result: Result, load: Double)
    {
        let sampler = Task {
            var loads: [Double] = []
            repeat {
                loads += [(try? String(contentsOfFile: "/proc/stat", encoding: .utf8)).flatMap(parse)].compactMap(\.self)
                try? await Task.sleep(for: .milliseconds(500))
            } while !Task.isCancelled
            return loads.reduce(0, +) / Double(max(1, loads.count))
        }
        defer { sampler.cancel() }
        let result = try await work()
        sampler.cancel()
        return (result, await sampler.value)
    }

    /// Returns true as soon as the computer has room for a trial, and false if it has none within the time.
    static func waitForRoom(within time: Duration) async throws -> Bool {
        let deadline = SuspendingClock.now + time
        while try await during({ try await Task.sleep(for: .seconds(5)) }).load > limit * 2 / 3 {
            guard .now < deadline else { return false }
        }
        return true
    }
}
