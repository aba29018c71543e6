import Crypto
import DockerAPI
import Foundation
import LabFile
import MachineHost
import MachineModel

/// The ways in which a stranger's lesson uses this computer, and the learner's consent to them.
///
/// A consent holds for one content of the lesson and of the programs that it runs here. The store has an empty file for each.
public struct LessonTrust: Sendable {
    private let found: LabLocator.Found
    private let folder: URL

    public init(_ found: LabLocator.Found, store: MachineStore) {
        self.found = found
        folder = store.base.appending(path: "trusted-lessons")
    }

    /// True if the lesson uses this computer, and the learner has not agreed to that yet.
    public var isNeeded: Bool { !found.isShipped && !effects.isEmpty && !FileManager.default.fileExists(atPath: record.path) }

    /// A phrase for each command on this computer, and for each of its files, folders and images that machines get.
    public var effects: [String] {
        let (topology, here) = (found.topology, found.file.deletingLastPathComponent())
        let files = NamedFiles(of: topology, file: found.file)
        let shared = topology.machines.flatMap(\.request.folders).map { $0.resolved(in: here) }
        var lines = topology.allSteps.flatMap(\.hostCommands).map { "runs \($0.trimmed)" }
        // Constants become a part of these commands.
        let constants = lines.flatMap { VariableText($0).references }.compactMap { name in
            (topology.choices[name] ?? topology.variables[name].map { [$0] }).map {
                "where ${\(name)} is \($0.joined(separator: " or "))"
            }
        }
        lines += constants + shared.map { "lets its machines \($0.isReadOnly ? "read" : "read and change") \($0.host)" }
        let copied = (files.ofMachines + topology.allSteps.flatMap(files.ofStack)).map { $0.resolvingSymlinksInPath().path }
        lines += copied.filter { path in !shared.contains { $0.host == path } && FileManager.default.fileExists(atPath: path) }
            .map { "gives its machines \($0)" }
        if topology.deploysStacks { lines.append("gives its machines your images and variables that its Compose files name") }
        let ofBuilds = topology.allSteps.map(files.stackFiles).flatMap(NamedFiles.ofBuilds).filter(\.isFile)
        lines += (files.contexts.map(\.folder) + ofBuilds).map { "builds an image from \($0.path)" }
        lines += downloads.map { "downloads \($0)" }
        lines += topology.images.map { "gives its machines your image \($0)" }
        var seen: Set<String> = []
        return lines.filter { seen.insert($0).inserted }
    }

    /// The URLs of the engines and systems that the host fetches for the lesson.
    private var downloads: [String] {
        let requests = found.topology.machines.map(\.request)
        var sources = requests.compactMap(\.customization.engine?.argument) + requests.compactMap(\.system?.argument)
        for case .upgrade(let upgrade) in found.topology.steps.map(\.action) {
            sources.append(upgrade.engine.argument)
        }
        return sources.filter { $0.contains("://") }
    }

    public func remember() throws {
        try MachineStore.makeFolder(folder)
        try Data().write(to: record)
    }

    private var record: URL {
        let programs = NamedFiles.digests(of: found.topology, file: found.file, until: found.topology.steps.count)
        let sources = found.topology.setup.flatMap { $0.sources ?? [] }.map(found.file.deletingLastPathComponent().resolving)
        let parts =
            [found.source] + effects + programs.sorted { $0.key < $1.key }.map(\.value)
            + sources.map { (try? SourceTree($0, without: found.file).digest) ?? "" }
        return folder.appending(path: SHA256.hash(data: Data(parts.joined(separator: "\0").utf8)).hexadecimal)
    }
}
