import Crypto
import DockerAPI
import Foundation
import LabCompose
import LabFile
import MachineModel

/// Writes the page and the override file of a report into a folder. It only replaces files that are as an earlier report has
/// left them.
package struct ReportFiles {
    /// The words in the first lines of each file by which a later run knows it. A checksum of the file follows them.
    static let signature = "Written by lab try --survive, and replaced by its next run unless you edit it."

    private let folder: URL
    private let inputs: Set<String>
    private let style: String

    /// - Parameter inputs: the Compose files. An earlier override among them stays as it is.
    /// - Throws: ``LabError`` if the report could not be written, which is better known before the trials.
    package init(in folder: URL, inputs: [URL]) throws {
        self.folder = folder.absoluteURL
        self.inputs = Set(inputs.map { $0.absoluteURL.resolvingSymlinksInPath().path })
        style = try HTMLReport.readStyle()
        try? FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        guard !folder.isFile, FileManager.default.isWritableFile(atPath: folder.path) else {
            throw LabError("cannot write the report to the folder \(folder.path): choose another one with --output")
        }
    }

    /// - Returns: sentences that name the files.
    package func write(_ report: SurvivalReport) throws -> [String] {
        let name = freeName()
        let (page, override) = ("\(name).html", "\(name).override.yaml")
        var lines: [String] = []
        let changes = report.advice.filter { !$0.remedy.override.removesKeys }
        if !changes.isEmpty {
            try save(try overrideText(changes, of: report), as: override)
            let files = (report.files + [folder.appending(path: override)]).map { "-c " + $0.path(from: .currentDirectory()) }
            lines.append(
                "Wrote \(shown(override)), for: docker stack deploy \(files.joined(separator: " ")) \(report.stack.name)")
            if changes.contains(where: { !$0.remedy.precautions.isEmpty }) {
                lines.append("First do what its comments \"BY HAND\" say")
            }
            if let version = Self.outdatedVersion(of: report.stack) {
                lines.append(
                    "First change \"version: \(version)\" to \"\(Self.version)\" in your files, because that version lacks some of these keys"
                )
            }
        }

        let html = HTMLReport(report: report, style: style, overrideFile: changes.isEmpty ? nil : override)
        try save(html.text, as: page)
        return lines + ["Wrote \(shown(page)), with a time line of each trial"]
    }

    // MARK: The override

    /// The first version of the format that has all keys of remedies.
    private static let version = "3.8"

    /// Returns the version of the user's file, if `docker stack deploy` refuses keys of remedies with it.
    private static func outdatedVersion(of stack: Stack) -> String? {
        stack.version.flatMap { $0.wholeMatch(of: #/[12](\.\d+)?|3\.[0-6]/#) == nil ? nil : $0 }
    }

    private func overrideText(_ changes: [Advice], of report: SurvivalReport) throws -> String {
        let stack = report.stack
        var comments = [Self.signature, report.adviceSummary ?? ""]
        for change in changes {
            let details: [String] = change.instructions + change.proofs.map(\.comparison)
            comments += ["", "\(change.location): \(change.headline)"] + details.map { "  \($0)" }
        }
        // Docker's client wants the same version in all files.
        let version = Self.outdatedVersion(of: stack) == nil ? stack.version : Self.version
        let text = try StackOverride(changes.map(\.remedy.override)).text(version: version)
        // The settings need no masking, because remedies never copy a secret.
        let secrets = report.distinctiveSecrets
        return Self.comment(comments.map { secrets.masking($0) }) + text
    }

    private static func comment(_ lines: [String]) -> String {
        lines.map { $0.isEmpty ? "#\n" : "# \($0.printableLine)\n" }.joined()
    }

    // MARK: Files

    /// Returns `survive`, or `survive-2` and so on if files of the user have that name.
    private func freeName() -> String {
        let names = (1...).lazy.map { $0 == 1 ? "survive" : "survive-\($0)" }
        return names.first { name in
            ["\(name).html", "\(name).override.yaml"].allSatisfy { isReplaceable(folder.appending(path: $0)) }
        } ?? "survive"
    }

    private func isReplaceable(_ file: URL) -> Bool {
        guard FileManager.default.fileExists(atPath: file.path) else { return true }
        guard !inputs.contains(file.resolvingSymlinksInPath().path), file.isFile,
            let text = try? String(contentsOf: file, encoding: .utf8), let end = text.firstRange(of: Self.signature)?.upperBound
        else { return false }
        return text == Self.withChecksum(text[..<end] + text[end...].dropFirst(Self.checksum(of: "").count))
    }

    private static func withChecksum(_ text: Substring) -> String {
        String(text.replacing(signature, with: signature + checksum(of: text), maxReplacements: 1))
    }

    private static func checksum(of text: Substring) -> String {
        " (\(SHA256.hash(data: Data(text.utf8)).prefix(4).hexadecimal))"
    }

    private func shown(_ name: String) -> String { folder.appending(path: name).path(from: .currentDirectory()) }

    private func save(_ text: String, as name: String) throws {
        do { try Data(Self.withChecksum(text[...]).utf8).write(to: folder.appending(path: name), options: .atomic) } catch {
            throw LabError("cannot write \(shown(name)): \(error.localizedDescription)")
        }
    }
}
