import Foundation
import LabCore
import LabFile
import MachineHost
import Processes
import Synchronization

/// Stores numbered values in a database through the client of its image, and follows it from task to task.
final class DatabaseWriter: Sendable {
    private struct State {
        /// The task that clients would use.
        var target: TaskContainer?
        var awayNodes: Set<String> = []
        /// The IDs of the containers with an open connection, and of those that have acknowledged a write.
        var connected: Set<String> = []
        var answered: Set<String> = []
        var isReadOnly = false
    }

    let store: Survey.Store
    let log = WriteLog()
    private let lab: Workspace
    private let secrets: Secrets
    /// The time limit of one request.
    private let timeout: Duration
    /// The milliseconds between two writes. More writes would keep an emulated machine from starting its tasks.
    private let pause: Int
    private let state = Mutex(State())

    /// Bounds a connection that outlives its reader.
    private static let writesPerConnection = 20_000
    /// No two writers have a number in common, because their servers may copy from each other. It begins with the clock, so that the
    /// values of an earlier run cannot stand in for lost ones.
    private static let nextNumber = Mutex(1_000_000_000_001 + Int(Date().timeIntervalSince1970) % 1_000_000 * 1_000_000)

    init(_ store: Survey.Store, in lab: Workspace, survey: Survey) {
        secrets = survey.secrets
        (self.store, self.lab, timeout, pause) = (
            store, lab, survey.requestTimeout, survey.isEmulated ? min(500, max(50, 40 * survey.stores.count)) : 50
        )
    }

    /// True if the current task has acknowledged a write.
    var isAnswering: Bool { state.withLock { state in state.target.map { state.answered.contains($0.id) } ?? false } }

    /// True if the server has rejected the last connection's writes because it is read-only.
    var isReadOnly: Bool { state.withLock { $0.isReadOnly } }

    /// Sends new writes to a task. A connection to its predecessor stays until that one ends, or its node is away.
    func follow(_ target: TaskContainer?, awayNodes: Set<String> = []) {
        state.withLock { ($0.target, $0.awayNodes) = (target.flatMap { awayNodes.contains($0.node) ? nil : $0 }, awayNodes) }
    }

    /// Writes until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            while !Task.isCancelled {
                let new = state.withLock { state in state.target.flatMap { state.connected.insert($0.id).inserted ? $0 : nil } }
                if let new { group.addTask { await self.connect(to: new) } }
                try? await Time.sleep(for: .milliseconds(200))
            }
        }
    }

    /// Reads the writes back from the current task.
    func count() async throws -> WriteCount {
        try await log.count {
            guard let target = state.withLock({ $0.target }) else { throw LabError("it has no running task") }
            let result = try await run(["read"], in: target, timeout: timeout * 15) { _, _ in }
            guard result.succeeded, result.text.nonEmptyLines.last == "end" else {
                throw LabError(secrets.masking(result.refusal))
            }
            return result.text
        }
    }

    /// Returns the names of the settings that decide when a write is synced, each followed by its value.
    ///
    /// - Throws: ``LabError`` if the server hides its settings.
    func settings(of target: TaskContainer) async throws -> [String] {
        let result = try await run(["settings"], in: target, timeout: timeout * 15) { _, _ in }
        guard result.succeeded else { throw LabError(secrets.masking(result.refusal)) }
        return result.text.nonEmptyLines
    }

    /// Returns true if a server has a value of any writer.
    func findsValue(in target: TaskContainer) async throws -> Bool {
        let result = try await run(["peek"], in: target, timeout: timeout * 15) { _, _ in }
        return result.succeeded && result.text.nonEmptyLines.contains { Int($0) != nil }
    }

    private func connect(to target: TaskContainer) async {
        await withTaskGroup { group in
            group.addTask { await self.write(to: target) }
            group.addTask {
                while !Task.isCancelled, !self.state.withLock({ $0.awayNodes.contains(target.node) }) {
                    try? await Time.sleep(for: .milliseconds(200))
                }
            }
            await group.next()
            group.cancelAll()
        }
        try? await Time.sleep(for: timeout / 2)
        state.withLock { _ = $0.connected.remove(target.id) }
    }

    private func write(to target: TaskContainer) async {
        let numbers = Self.nextNumber.withLock { next in
            next += Self.writesPerConnection
            return next - Self.writesPerConnection..<next
        }
        let arguments = ["write", "\(numbers.lowerBound)", "\(numbers.upperBound - 1)", "\(pause)"]
        let unfinished = Mutex(Data())
        do {
            let result = try await run(arguments, in: target, timeout: .seconds(3600)) { stream, data in
                guard stream == .standardOutput else { return }
                let lines = unfinished.withLock { rest in
                    let lines = (rest + data).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
                    rest = Data(lines[lines.count - 1].prefix(100))
                    return lines.dropLast()
                }
                for number in lines.compactMap({ Int(String(decoding: $0, as: UTF8.self)) }) where numbers.contains(number) {
                    self.log.acknowledge(number)
                    self.state.withLock { _ = $0.answered.insert(target.id) }
                }
            }
            guard !result.succeeded else { return }
            let isReadOnly = result.refusal.contains(
                #/READONLY|read-only(=ON)? (transaction|option)|is a replica|not master|not primary/#)
            log.fail(secrets.masking(result.refusal))
            state.withLock { $0.isReadOnly = isReadOnly }
        } catch {
            if !Task.isCancelled { log.fail("\(error)") }
        }
    }

    private func run(_ action: [String], in target: TaskContainer, timeout: Duration, output: @escaping OutputHandler)
        async throws
        -> CommandResult
    {
        let client = ShellScript(PackageResources.database_client_sh).text
        let script = ShellScript(PackageResources.database_sh).text(
            with: [client, store.kind.rawValue, target.id, "\(store.port)"] + action)
        return try await OutputLimit(bytes: WriteLog.maxOutput).run(output) { [lab] in
            try await lab.fleet.shells.run(
                "sudo setsid --wait bash", on: target.node, input: Data(script.utf8), timeout: timeout, output: $0)
        }
    }
}

extension CommandResult {
    /// The error of a database's client. MongoDB's shell prints a stack trace and its exit status after it.
    fileprivate var refusal: String {
        let line = (text.nonEmptyLines.suffix(100) + errorText.nonEmptyLines.suffix(100)).last {
            $0.contains(#/(?i)"errmsg"|error: /#)
        }
        return line?.trimmed.truncated(to: 200) ?? complaint
    }
}
