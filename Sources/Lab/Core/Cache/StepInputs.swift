import Foundation
import LabCompose
import LabFile
import MachineRegistry

/// Finds the inputs of a step of the set-up, without any machine.
struct StepInputs: Sendable {
    let lab: Workspace
    let setup: SetupStep
    /// The record of the previous step.
    let before: StepRecord
    /// The variables of the host's shell after that step.
    let environment: [String: String]
    let project: ProjectTree

    /// Returns the current inputs of the step.
    ///
    /// - Parameters:
    ///   - builds: builds the images of a stack first, because only the builder knows what they depend on.
    ///   - observed: the files that a host step has used; nil before it has run.
    /// - Throws: `CancellationError` only. Other errors become the key's obstacle, and the step itself reports them.
    func key(builds: Bool, observed: ObservedFiles? = nil) async throws -> StepKey {
        var key = StepKey()
        key.add(StepKey.definitionInput, setup.definition)
        for name in Set(setup.parts.flatMap(\.references)) {
            if let value = lab.topology.variables[name] { key.add("the constant \(name)", value) }
        }
        do {
            switch setup.step.action {
            case .run(_, on: .host):
                try HostStepInputs(lab: lab, setup: setup, project: project, environment: environment)
                    .add(to: &key, observed: observed)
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

    private func add(_ stack: Stack, builds: Bool, to key: inout StepKey) async throws {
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
        guard
            let version = try await lab.fleet.images.version(
                ofImage: image, for: lab.name, order: lab.topology.imageOrder, access: lab.registryAccess)
        else {
            throw LabError("the digest of \(image) is unknown")
        }
        return version
    }
}
