import LabCore
import LabFile
import MachineHost

/// The writers of a trial, and their verdict.
struct Workload: Sendable {
    struct Findings {
        /// By the names of databases. The user's writes have an empty name.
        var writes: [String: WriteCount] = [:]
        var damages: [Damage] = []
    }

    let databases: [DatabaseWriter]
    let user: UserWorkload

    private var logs: [WriteLog] { databases.map(\.log) + (user.writes ? [user.log] : []) }

    /// Writes to the databases until `work` has ended.
    func writing<Result>(isolation: isolated (any Actor)? = #isolation, _ work: () async throws -> Result) async rethrows
        -> Result
    {
        let tasks = databases.map { writer in Task { await writer.run() } }
        defer { for task in tasks { task.cancel() } }
        return try await work()
    }

    /// Waits until all writers are at work, and have writes that are newer than the last sync of the machines.
    func warmUp(within time: Duration) async throws {
        guard !logs.isEmpty else { return }
        var polling = Polling(within: time, every: .milliseconds(100))
        let before = logs.map(\.acknowledged.count)
        try await Time.sleep(for: .seconds(2))
        while let (log, _) = zip(logs, before).first(where: { $0.acknowledged.count < $1 + 3 }) {
            guard try await polling.next() else {
                throw LabError("no write is acknowledged before the trial: \(log.lastFailure ?? "none has ended")")
            }
        }
    }

    /// Reads all writes back, and runs the user's check.
    ///
    /// - Parameters:
    ///   - down: the services that have not come back.
    ///   - patience: the time for which a read that fails is repeated.
    func judge(down: [String], patience: Duration) async throws -> Findings {
        var result = Findings()
        let readers: [(service: String?, count: () async throws -> WriteCount)] =
            databases.map { ($0.store.service, $0.count) } + (user.writes ? [(nil, user.count)] : [])
        for (service, count) in readers where !down.contains(service ?? "") {
            let subject = service.map { "writes to \($0)" } ?? "writes of --write"
            do {
                // The user's command may need any service.
                let count = try await Self.repeating(count, for: down.isEmpty || service != nil ? patience : .zero)
                result.writes[service ?? ""] = count
                guard count.lost > 0 else { continue }
                let text = "\(count.lost) of \(count.acknowledged) acknowledged \(subject) are lost"
                result.damages.append(Damage(kind: .lostWrites, service: service ?? "", text: text))
            } catch {
                try Task.checkCancellation()
                result.damages.append(
                    Damage(kind: .unreadable, service: service ?? "", text: "the \(subject) cannot be read: \(error)"))
            }
        }
        if let complaint = try await user.check() {
            result.damages.append(Damage(kind: .failedCheck, service: "", text: "--after has failed: \(complaint)"))
        }
        return result
    }

    private static func repeating(_ count: () async throws -> WriteCount, for time: Duration) async throws -> WriteCount {
        if let result = try await poll(timeout: time, every: .seconds(1), count).result { return result }
        // One slow attempt may have taken all the time.
        return try await count()
    }
}
