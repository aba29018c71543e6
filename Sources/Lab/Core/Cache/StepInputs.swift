import Foundation
import LabCompose
import LabFile
import MachineRegistry

/// Finds the inputs of a step of the set-up, without any machine.
struct StepInputs: Sendable {
    let lab: Workspace
    let setup: SetupStep
    /// The stage from which the step starts.
    let before: SetupStage
    /// The variables of the host's shell at that stage.
    let environment: [String: String]

    /// Each shell has other values.
    private static let volatileVariables: Set = ["_", "PWD", "OLDPWD", "SHLVL", "PATH"]

    private var folder: URL { lab.file.deletingLastPathComponent() }

    /// Returns the inputs that the step does not change.
    ///
    /// - Parameter builds: builds the images of a stack first, because only the builder knows what they depend on.
    /// - Throws: `CancellationError` only. Other errors become the key's obstacle, and the step itself reports them.
    func key(builds: Bool) async throws -> StageKey {
        var key = StageKey()
        key.add("the step", setup.definition)
        for name in Set(setup.parts.flatMap(\.references)) {
            if let value = lab.topology.variables[name] { key.add("the constant \(name)", value) }
        }
        do {
            switch setup.step.action {
            case .run(_, on: .host): try addHostCommand(to: &key)
            case .run: key.add("strict", "\(lab.topology.isStrict)")
            case .deploy(let files, let name):
                try await add(lab.stack(files, name: name, environment: environment), builds: builds, to: &key)
            default: break
            }
        } catch {
            try Task.checkCancellation()
            key.obstacle = "\(error)".nonEmptyLines.first
        }
        return key
    }

    /// Adds the files that a command on the host names. It may write them, so their content counts as the step has left it.
    func addingNamedFiles(to key: StageKey) -> StageKey {
        var key = key
        for file in NamedFiles(of: lab.topology, file: lab.file).ofCommands(in: setup.step) where file.isFile {
            key.add(String(file.path.trimmingPrefix(folder.path + "/")), (try? SourceTree(file, without: lab.file).digest) ?? "")
        }
        return key
    }

    /// A command depends on the variables that it or its sources name, and on the settings of Ansible.
    private func addHostCommand(to key: inout StageKey) throws {
        guard let sources = setup.sources else {
            throw LabError("it runs on the host and has no \"sources\": list the files and folders that it reads, or write []")
        }
        key.add("strict", "\(lab.topology.isStrict)")
        key.add("the lab's folder", folder.path)
        // The lab sets its own variables, whose values follow from the earlier stages.
        let own = Set(lab.environment.changes.keys).union(Self.volatileVariables).union(["NO_PROXY", "no_proxy"])
        let names = Set(environment.keys).subtracting(own)
        var used = SourceTree.mentions(of: names, in: setup.step.hostCommands.joined(separator: "\n").utf8)
        for source in sources {
            let tree = try SourceTree(folder.resolving(source), without: lab.file, searching: names)
            key.add(source, tree.digest)
            used.formUnion(tree.mentioned)
        }
        for name in used.union(names.filter { $0.hasPrefix("ANSIBLE_") }) {
            key.add("the variable \(name)", environment[name] ?? "")
        }
    }

    private func add(_ stack: Stack, builds: Bool, to key: inout StageKey) async throws {
        key.add("the services of stack \(stack.name)", try stack.text())
        for (_, content) in stack.attachments.sorted(by: { $0.key < $1.key }) {
            key.add("a secret or config of stack \(stack.name)", content.base64EncodedString())
        }
        for mount in stack.mounts where FileManager.default.fileExists(atPath: mount.path) {
            key.add(mount.path, try SourceTree(mount, without: lab.file).digest)
        }
        if builds { _ = try await ImageBuild(events: lab.events).run(stack) }
        for image in stack.images { key.add("the image \(image)", try await version(of: image)) }
    }

    /// Follows the order in which a deployment looks for an image.
    private func version(of image: String) async throws -> String {
        if !image.contains("@"), let local = await LocalImage(built: image) { return local.version }
        let isLoaded =
            before.loadedImages.contains(LoadedImage.tagged(image)) || lab.store.sharedImages.image(named: image) != nil
        if try await lab.hasRegistry(of: image) || isLoaded { return "from an earlier stage" }
        guard let version = try await lab.fleet.version(ofImage: image, for: lab.name, order: lab.topology.imageOrder) else {
            throw LabError("the digest of \(image) is unknown")
        }
        return version
    }
}
