import ArgumentParser
import Foundation
import LabCore

struct ListCheckpoints: LabVerb {
    enum Format: String, ExpressibleByArgument, CaseIterable { case table, json }

    static let configuration = CommandConfiguration(
        commandName: "checkpoints", abstract: "List or remove the checkpoints of a lab.")

    @OptionGroup var options: LabOptions

    @Option(help: "Output format: table or json.")
    var format = Format.table

    @Option(help: ArgumentHelp("Remove this checkpoint. May be repeated.", valueName: "name"))
    var remove: [String] = []

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var cleansUp: Bool { true }

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func run() async throws {
        guard remove.isEmpty else { return try await removeAll() }
        let workspace = try await options.workspace(lab, for: .looking)
        // Cleans up after interrupted commands, unless another command is running.
        if let lock = try? options.lock(workspace.name) {
            defer { lock.release() }
            try await SnapshotManager(workspace).removeIncomplete()
        }
        let checkpoints = try SnapshotManager(workspace).checkpoints()
        switch format {
        case .table: Terminal.print(Terminal.table(CheckpointRow.headings + checkpoints.map { CheckpointRow($0).cells }))
        case .json:
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            encoder.dateEncodingStrategy = .iso8601
            Terminal.print(String(decoding: try encoder.encode(checkpoints.map { CheckpointRow($0) }), as: UTF8.self))
        }
    }

    private func removeAll() async throws {
        try await options.withLockedLab(lab) { workspace in
            let checkpoints = SnapshotManager(workspace)
            // Check all names first, so that a misspelled one removes nothing.
            for name in remove { _ = try checkpoints.find(name) }
            for name in Set(remove) { try await checkpoints.remove(name) }
            let names = remove.map { "\"\($0)\"" }.joined(separator: ", ")
            return "Removed checkpoint\(remove.count == 1 ? "" : "s") \(names) of lab \"\(workspace.name)\""
        }
    }
}

/// One row in the output of `lab checkpoints`.
struct CheckpointRow: Encodable {
    var name: String
    var created: Date
    var machines: [String]
    /// The number of the last finished step if a run created the checkpoint; 0 before the first step.
    var step: Int?
    var stepName: String?

    static let headings = [["NAME", "AGE", "MACHINES", "STEP"]]

    init(_ checkpoint: Snapshot) {
        name = checkpoint.name
        created = checkpoint.created
        machines = checkpoint.machines.map(\.name)
        step = checkpoint.progress?.step
        stepName = checkpoint.progress.flatMap { $0.name.isEmpty ? nil : $0.name }
    }

    var cells: [String] {
        let position = step.map { $0 == 0 ? "before the first" : "after \($0), \(stepName ?? "")" } ?? "-"
        return [name, created.age, machines.joined(separator: ", "), position]
    }
}
