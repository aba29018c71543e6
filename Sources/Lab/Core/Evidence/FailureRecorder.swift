import Foundation
import LabFile

/// Saves what explains a failure, while the machines are as it left them.
public struct FailureRecorder: Sendable {
    public struct Options: Sendable {
        /// Receives a folder for each failure; nil to write nothing.
        public var artifacts: URL?
        /// Saves all machines in a checkpoint.
        public var savesMachines: Bool

        public init(artifacts: URL? = nil, savesMachines: Bool = false) {
            self.artifacts = artifacts
            self.savesMachines = savesMachines
        }
    }

    let lab: Workspace
    let options: Options

    public init(_ lab: Workspace, options: Options) {
        self.lab = lab
        self.options = options
    }

    /// - Parameters:
    ///   - name: the name of the failed step or test, which names the folder and the checkpoint.
    ///   - text: the report of the failure, in which the caller has masked what it quotes.
    ///   - since: the time when the step or test began.
    ///   - secrets: those that the caller knows besides the lab's.
    /// - Throws: `CancellationError` only. Files that were written until then remain.
    public func record(_ name: String, text: String, since: Date, secrets: Secrets = Secrets()) async throws -> FailureRecord {
        var secrets = secrets
        secrets.add(lab.secrets())
        let name = secrets.distinctive.masking(name)
        var record = FailureRecord()
        if options.savesMachines { try await save(name, &record) }
        guard let artifacts = options.artifacts else { return record }
        do {
            let folder = try ArtifactFolder.create(name, in: artifacts)
            record.folder = folder
            let file = folder.appending(path: "failure.txt")
            let refusals = await Refusals(of: lab, since: since).note ?? ""
            let report =
                [text, refusals, record.rewind.map { "Return to the instant of the failure: \($0)" } ?? ""] + record.notes
            // First without the machines, which may take long to answer.
            try write(report, to: file, masking: secrets)
            let silent = try await ClusterEvidence(lab: lab, secrets: secrets).write(to: folder, since: since)
            if !silent.isEmpty {
                record.notes += silent
                try write(
                    report + ["Machines without a journal:\n" + silent.map { "    \($0)" }.joined(separator: "\n")], to: file,
                    masking: secrets)
            }
        } catch {
            try Task.checkCancellation()
            record.notes.append("The evidence is incomplete: \(error)")
        }
        return record
    }

    private func write(_ parts: [String], to file: URL, masking secrets: Secrets) throws {
        let text = parts.map { secrets.distinctive.masking($0.trimmed) }.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
        try Data(text.utf8).write(to: file, options: .atomic)
    }

    private func save(_ name: String, _ record: inout FailureRecord) async throws {
        guard lab.capabilities.savesMemory else {
            record.notes.append(
                "Containers cannot save their memory. The machines stay as the failure left them: \(lab.command("open"))")
            return
        }
        let checkpoint = Snapshot.name(for: name)
        do {
            try await SnapshotManager(lab.quiet).create(checkpoint, replaces: true)
            record.rewind = "\(lab.command("rewind")) \(checkpoint)"
        } catch {
            try Task.checkCancellation()
            record.notes.append("No checkpoint of the failure: \(error)")
        }
    }
}

extension Snapshot {
    /// Returns a valid name for a checkpoint that resembles `text`. Keeps the end of long texts, which tells tests of one file apart.
    static func name(for text: String) -> String {
        let words = text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
        let name = String(words.joined(separator: "-").suffix(50).drop { $0 == "-" })
        // Machines refuse names that consist of digits.
        return name.allSatisfy(\.isNumber) ? "failure\(name)" : name
    }
}
