import ArgumentParser
import LabCore

/// Options of `resume` and `rewind`.
struct RecoveryOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Time limit for the swarm to recover. (default: 2m)", valueName: "time"))
    var swarmTimeout: TimeArgument?

    var timeout: Duration { swarmTimeout?.duration ?? .seconds(120) }
}

extension LabOptions {
    /// Runs `body` with the lab locked and its progress shown, then prints the line that `body` returns.
    @discardableResult
    func withLockedLab(_ lab: String?, _ body: (Workspace) async throws -> String) async throws -> LabReport {
        try await withLockedLab(lab, flags: nil) { workspace, progress in
            let line = try await body(workspace)
            progress.finish()
            Terminal.print(line)
            return LabReport(lab: workspace.name)
        }
    }

    /// Runs `body` with the lab locked and its progress shown.
    ///
    /// - Parameters:
    ///   - flags: the settings for new machines; nil for a command that creates none.
    ///   - original: the state whose settings apply if the lab is not up.
    ///   - progress: shows the progress; nil for the standard output.
    func withLockedLab<Result>(
        _ lab: String?, flags: LabSettings.Flags?, inheriting original: LabState? = nil, progress: ProgressPrinter? = nil,
        _ body: (Workspace, ProgressPrinter) async throws -> Result
    ) async throws -> Result {
        let purpose: LabLocator.Purpose = flags == nil ? .changing : .creating
        let found = try find(lab, for: purpose)
        let progress = progress ?? ProgressPrinter(file: found.file.shownPath)
        defer { progress.finish() }
        let workspace = try await workspace(lab, for: purpose, flags: flags ?? .init(), inheriting: original) { progress($0) }
        let lock = try lock(workspace.name)
        defer { lock.release() }
        return try await body(workspace, progress)
    }

    /// Splits the arguments `[LAB] CHECKPOINT`.
    static func splitCheckpoint(_ names: [String], command: String) throws -> (lab: String?, name: String) {
        guard (1...2).contains(names.count) else {
            throw ValidationError("Name one checkpoint: lab \(command) [<lab>] <name>")
        }
        let (lab, rest) = split(names, least: 1)
        return (lab, rest[0])
    }
}
