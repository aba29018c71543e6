import Basics
import Foundation
import LabCompose
import LabFile
import MachineHost
import Processes

/// Copies folders and files that services mount, because every machine looks for its own.
struct StackMounts {
    private static let maxArchiveSize = 1 << 30

    let lab: Workspace
    let sources: [URL]

    /// - Parameter anew: removes older copies. Otherwise their files are overwritten, because running containers have them mounted.
    /// - Throws: ``LabError`` if the sources are too large, or cannot be read.
    func copy(anew: Bool) async throws {
        let all = Set(sources.map(\.path)).sorted()
        // Parts of another source come with that one.
        let paths = all.filter { path in !all.contains { path.hasPrefix($0 + "/") } }
        guard !paths.isEmpty else { return }
        lab.events(.note("Copying \(paths.count == 1 ? paths[0] : "\(paths.count) folders and files") to the machines"))
        let present = paths.filter { FileManager.default.fileExists(atPath: $0) }
        let work = FileManager.default.temporaryDirectory.appending(path: "lab-stack-\(UUID().uuidString)")
        try FileManager.default.createDirectory(
            at: work, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        defer { try? FileManager.default.removeItem(at: work) }
        let archive = work.appending(path: "mounts.tar")
        if !present.isEmpty {
            let names = present.map { ShellWord.quote(String($0.dropFirst())) }.joined(separator: " ")
            let packed = try await onHost(
                "ulimit -f \(Self.maxArchiveSize / 1024); tar --create --file \(ShellWord.quote(archive.path)) --directory / -- \(names)"
            )
            guard packed.succeeded else {
                throw LabError(
                    "cannot copy \(present.joined(separator: ", ")) to the machines, where the services mount them: "
                        + (packed.errorText.nonEmptyLines.first ?? "they have more than 1 GiB"))
            }
        }
        // Like `docker compose`, creates folders that do not exist.
        let targets = paths.map { ShellWord.quote(Stack.mountFolder + $0) }.joined(separator: " ")
        let missing = Set(paths).subtracting(present).sorted().map { ShellWord.quote(Stack.mountFolder + $0) }
        let command =
            (anew ? "sudo rm -rf \(targets) && " : "") + "sudo mkdir -p \(([Stack.mountFolder] + missing).joined(separator: " "))"
            + (present.isEmpty ? "" : " && sudo tar --extract --overwrite --numeric-owner --directory \(Stack.mountFolder)")
        let machines = try await lab.machines().filter { $0.state == .running }.map(\.name)
        try await forEachConcurrently(machines, limit: 4) { machine in
            let input = present.isEmpty ? "/dev/null" : ShellWord.quote(archive.path)
            let copied = try await onHost("docker-machine ssh \(machine) \(ShellWord.quote(command)) < \(input)")
            guard copied.succeeded else {
                throw LabError("cannot copy files to \(machine): \(copied.errorText.trimmed)")
            }
        }
    }

    private func onHost(_ command: String) async throws -> CommandResult {
        try await lab.fleet.shells.runOnHost(
            command, directory: URL(filePath: "/"), environment: lab.environment, input: nil, timeout: .seconds(600),
            output: { _, _ in })
    }
}
