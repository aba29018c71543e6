import Foundation
import LabCompose
import LabFile
import MachineModel

/// Finds the files and folders of this computer that a lab file names. Some may not exist.
public struct NamedFiles: Sendable {
    private let topology: Topology
    private let file: URL

    private var folder: URL { file.deletingLastPathComponent() }

    public init(of topology: Topology, file: URL) {
        self.topology = topology
        self.file = file
    }

    /// The lab file, and everything that its machines, steps and texts need, apart from ``contexts``.
    public var all: [URL] {
        let ofSteps = topology.allSteps.flatMap { ofStack(in: $0) + Self.ofBuilds(stackFiles(of: $0)) + ofCommands(in: $0) }
        let ofWrites =
            topology.writes.map { $0.place == .host ? Self.inCommand("\($0.write) \($0.read)", folder: folder) : [] } ?? []
        let ofSetup = topology.setup.flatMap { $0.sources ?? [] }.map(folder.resolving)
        let archives = topology.images.map(folder.resolving).filter(\.isFile)
        // A scenario of Katacoda is a folder with an index.
        return [file.pathExtension == "json" ? folder : file] + ofMachines + ofSetup + ofSteps + ofWrites + archives
            + LessonFolder(file).pictureFiles(of: topology)
    }

    /// The folders from which the steps build images.
    public var contexts: [BuildContext] { topology.allSteps.map(stackFiles).flatMap(Self.contexts) }

    /// The shared folders, provisioning, engines, systems and user data of the machines.
    var ofMachines: [URL] {
        topology.machines.map(\.request).flatMap { request -> [URL] in
            var paths = (request.folders + request.customization.files).map(\.host) + request.customization.scriptPaths
            paths += [request.customization.engine?.path, request.system?.path].compactMap(\.self)
            if case .file(let path) = request.userData { paths.append(path) }
            return paths.map(folder.resolving)
        }
    }

    /// Returns the Compose files that a step deploys, with the files that they name.
    func ofStack(in step: Step) -> [URL] { Self.ofStack(stackFiles(of: step)) }

    /// Returns the Compose files that a step deploys.
    package func stackFiles(of step: Step) -> [URL] {
        guard case .deploy(let files, _) = step.action else { return [] }
        return files.map(folder.resolving)
    }

    /// Returns the files that a step names in its commands on the host, and the engine that it installs.
    func ofCommands(in step: Step) -> [URL] {
        if case .upgrade(let upgrade) = step.action { return upgrade.engine.path.map { [folder.resolving($0)] } ?? [] }
        return step.hostCommands.flatMap { command in
            Self.inCommand(VariableText(command).filled { topology.variables[$0] ?? "" }, folder: folder)
        }
    }

    /// Returns Compose files with the files that they name. If they cannot be read, only those are known that are always needed.
    public static func ofStack(_ files: [URL]) -> [URL] {
        guard let first = files.first else { return [] }
        let stack = try? Stack(files, environment: ProcessInfo.processInfo.environment)
        return files + (stack?.sources ?? [first.deletingLastPathComponent().appending(path: ".env")])
    }

    /// Returns the Dockerfiles, ignore files and secrets with which the images of Compose files are built.
    public static func ofBuilds(_ files: [URL]) -> [URL] {
        builds(in: files).flatMap { $0.contexts.flatMap(\.instructions) + $0.secretFiles }
    }

    /// Returns the folders from which the images of Compose files are built.
    public static func contexts(in files: [URL]) -> [BuildContext] { builds(in: files).flatMap(\.contexts) }

    private static func builds(in files: [URL]) -> [ServiceBuild] {
        guard !files.isEmpty, let stack = try? Stack(files, environment: ProcessInfo.processInfo.environment) else { return [] }
        return stack.builds.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Returns scripts with the files that they name, relative to the current folder or to their own.
    public static func ofScripts(_ scripts: [URL]) -> [URL] {
        scripts.flatMap { script in
            let text = Customization.script(at: script.path) ?? ""
            return [script] + [.currentDirectory(), script.deletingLastPathComponent()].flatMap { inCommand(text, folder: $0) }
        }
    }

    /// Returns the existing files whose relative paths are words of a command. A folder needs a slash, because `docker` may be both.
    public static func inCommand(_ command: String, folder: URL) -> [URL] {
        command.split { $0.isWhitespace || ";|&<>()'\"`=:,@".contains($0) }.compactMap { word in
            guard !word.hasPrefix("/"), !word.hasPrefix("~"), word.contains(where: { !"./".contains($0) }) else { return nil }
            let file = folder.resolving(String(word))
            return file.isFile || word.contains("/") && FileManager.default.fileExists(atPath: file.path) ? file : nil
        }
    }
}
