import Foundation
import LabCore
import LabFile
import MachineHost
import Synchronization

/// Runs the user's commands of one trial on this computer.
final class UserWorkload: Sendable {
    let log = WriteLog()
    private let commands: UserCommands
    private let lab: Workspace
    private let environment: [String: String]
    private let secrets: Secrets
    private let folder: URL
    /// The time limit of a write, and that of the other commands.
    private let timeouts: (write: Duration, other: Duration)
    private let failedLoads = Mutex<[CommandResult]>([])

    /// - Parameter round: nil for the rehearsal, in which nothing happens.
    init(_ options: SurvivalOptions, of round: Round?, in lab: Workspace, survey: Survey) async throws {
        commands = options.commands
        self.lab = lab
        secrets = survey.secrets
        timeouts = (survey.requestTimeout * 3, options.timeout)
        folder = FileManager.default.temporaryDirectory.appending(path: "lab-trial-\(UUID().uuidString)")
        guard !options.commands.isEmpty else {
            environment = [:]
            return
        }
        let nodes = try await lab.endpoints()
        // The managers come first.
        let entrance = nodes.first { $0.name != round?.first.node } ?? nodes[0]
        let manager = lab.topology.managers.first { $0.name != round?.first.node }?.name ?? nodes[0].name
        let own = ProcessInfo.processInfo.environment
        let direct = ([own["no_proxy"] ?? own["NO_PROXY"]].compactMap(\.self) + nodes.map(\.address)).joined(separator: ",")
        environment = try await lab.fleet.engines.environment(of: manager).merging([
            "NODE": entrance.address, "NODES": nodes.map(\.address).joined(separator: " "), "STACK": lab.name,
            "TRIAL": round?.id ?? "none", "TRIAL_DIR": folder.path, "no_proxy": direct, "NO_PROXY": direct,
        ]) { $1 }
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    var writes: Bool { commands.write != nil }

    /// A sentence about the runs of `--during` that have failed.
    var remark: String? {
        failedLoads.withLock { runs in runs.last.map { "--during has failed \(runs.count.counted("time")): \($0.complaint)" } }
    }

    /// Runs `--before`, and then the writer and the load until `work` has ended.
    func during<Result>(isolation: isolated (any Actor)? = #isolation, _ work: () async throws -> Result) async throws -> Result {
        if let before = commands.before {
            let result = try await run(before)
            guard result.succeeded else { throw LabError("--before has failed: \(result.complaint)") }
        }
        return try await withThrowingDiscardingTaskGroup { group in
            defer { group.cancelAll() }
            group.addTask { await self.keepWriting() }
            group.addTask { await self.keepLoading() }
            return try await work()
        }
    }

    /// Reads the writes back.
    func count() async throws -> WriteCount {
        try await log.count {
            let result = try await run(commands.read ?? "")
            guard result.succeeded else { throw LabError(result.complaint) }
            return result.text
        }
    }

    /// Runs `--after`, and returns its complaint if it fails.
    func check() async throws -> String? {
        guard let after = commands.after else { return nil }
        do {
            let result = try await run(after)
            return result.succeeded ? nil : result.complaint
        } catch let error as CommandTimedOut { return "\(error)" }
    }

    /// Runs all commands while nothing happens, so that they are not the cause of what a trial shows.
    func rehearse(within time: Duration) async throws {
        var polling = Polling(within: time, every: .seconds(2))
        try await during {
            while try await polling.next() {
                guard writes, log.acknowledged.isEmpty else { break }
            }
        }
        if let missing = failedLoads.withLock({ $0.first { [126, 127].contains($0.status) } }) {
            throw LabError("--during cannot run: \(missing.complaint)")
        }
        if writes {
            guard !log.acknowledged.isEmpty else {
                throw LabError("--write fails before any trial: \(log.lastFailure ?? "it does not end")")
            }
            let count: WriteCount
            do { count = try await self.count() } catch { throw LabError("--read fails before any trial", cause: error) }
            guard count.lost == 0 else {
                throw LabError(
                    "--read misses \(count.lost) of \(count.acknowledged) writes before any trial: "
                        + "--write has to store $N and fail otherwise, as curl --fail does, and --read has to print all numbers")
            }
        }
        if let complaint = try await check() { throw LabError("--after fails before any trial: \(complaint)") }
    }

    private func keepWriting() async {
        guard let write = commands.write else { return }
        await log.keepWriting { try await run(write, adding: ["N": "\($0)"], timeout: timeouts.write) }
    }

    private func keepLoading() async {
        while let load = commands.during, !Task.isCancelled {
            if let result = try? await run(load, timeout: .seconds(3600)), !result.succeeded {
                failedLoads.withLock { $0.append(result) }
            }
            try? await Time.sleep(for: .milliseconds(200))
        }
    }

    /// Runs a command, and masks its output if it fails. Only that output appears in reports.
    private func run(_ command: String, adding variables: [String: String] = [:], timeout: Duration? = nil) async throws
        -> CommandResult
    {
        let (environment, timeout) = (lab.environment.adding(environment).adding(variables), timeout ?? timeouts.other)
        var result = try await OutputLimit(bytes: WriteLog.maxOutput).run({ _, _ in }) { [lab] in
            try await lab.fleet.shells.runOnHost(
                "set -e -o pipefail; \(command)", directory: .currentDirectory(), environment: environment, input: nil,
                timeout: timeout,
                output: $0)
        }
        guard !result.succeeded else { return result }
        result.standardOutput = Data(secrets.masking(result.text).utf8)
        result.standardError = Data(secrets.masking(result.errorText).utf8)
        return result
    }
}
