import Basics
import Foundation
import LabFile
import MachineHost
import MachineRegistry
import Processes

/// Puts images of this computer into the registry of the machines.
public struct ImageLoad: Sendable {
    let fleet: any Fleet
    let store: LabStore
    let events: LabEvents

    public init(_ fleet: any Fleet, store: LabStore, events: @escaping LabEvents) {
        (self.fleet, self.store, self.events) = (fleet, store, events)
    }

    init(_ lab: Workspace) { self.init(lab.fleet, store: lab.store, events: lab.events) }

    /// Loads an image for the machines of one lab that is up.
    ///
    /// - Returns: the images of the archive.
    @discardableResult
    public func load(_ image: LocalImage, for lab: String) async throws -> [LoadedImage] {
        let machines = try store.loadUp(lab).machines
        try PrivateImages(store: store.machines, owner: lab).grant(to: machines)
        let loaded = image.unchanged(among: store.images(of: lab))
        let images =
            if let loaded { [loaded] } else {
                try await image.withArchive(events) { try await fleet.images.loadImages($0, for: lab) }
            }
        let running = try await fleet.lifecycle.machines().known(among: machines).filter { $0.state == .running }
        for image in images {
            try await forEachConcurrently(running.map(\.name), limit: 8) { try await refresh(image, on: $0) }
            events(.note(loaded == nil ? "Loaded \(image.name)" : "\(image.name) has not changed"))
        }
        return images
    }

    /// Loads an image for all labs, also for later ones.
    ///
    /// - Parameter stores: one for each store of the user. They share the images.
    public static func loadForAll(_ image: LocalImage, in stores: [ImageLoad]) async throws {
        guard let first = stores.first else { return }
        for image in try await image.withArchive(first.events, { try await first.fleet.images.loadImages($0, for: nil) }) {
            for store in stores { try await store.replaceOwn(with: image) }
            first.events(.note("Loaded \(image.name)"))
        }
    }

    /// Lets all machines of the store use a shared image. A machine that does not answer is no reason to keep it from the others.
    private func replaceOwn(with image: LoadedImage) async throws {
        for lab in store.labs() { try store.images(of: lab.name).remove(image.name) }
        try await forEachConcurrently(try await fleet.lifecycle.machines().filter { $0.state == .running }.map(\.name), limit: 8)
        {
            machine in
            do { try await refresh(image, on: machine) } catch {
                try Task.checkCancellation()
                let lab = store.owner(of: machine).map { " of lab \"\($0)\" (\(store.command("down", $0)))" } ?? ""
                events(.note("Warning: \(machine)\(lab) may keep another build of \(image.name): \(error)"))
            }
        }
    }

    /// Gives the new build to a machine that has an older one, because it would go on using that.
    private func refresh(_ image: LoadedImage, on machine: String) async throws {
        let names = [image.name, image.exactName, image.isOnMirror ? "" : "always"]
        let command = ShellScript(PackageResources.refresh_image_sh).text(with: names)
        let result = try await fleet.shells.run(command, on: machine, input: nil, timeout: .seconds(1800), output: { _, _ in })
        guard result.succeeded else {
            throw LabError("\(machine) cannot pull \(image.name): \(result.errorText.nonEmptyLines.last ?? "docker pull failed")")
        }
    }

    /// Loads those images that are on this computer, and says where the others come from.
    ///
    /// - Returns: references to the loaded builds, by the names of their images.
    func loadWhereLocal(_ names: [String], for lab: String) async throws -> [String: String] {
        if let problem = await LocalImage.dockerProblem() {
            events(.note("Docker does not answer here, so none of its images is used: \(problem)"))
        }
        var references: [String: String] = [:]
        var published: [String] = []
        for name in names {
            // A digest names a published image: a saved one has another.
            let isPinned = name.contains("@")
            if !isPinned, let local = await LocalImage(built: name) {
                references[name] = try await load(local, for: lab).first?.exactName
            } else if !isPinned, let earlier = store.images(of: lab).image(named: name) ?? store.sharedImages.image(named: name) {
                references[name] = earlier.exactName
                events(.note("\(name) is not in Docker here: using the build that was loaded at \(earlier.date.ISO8601Format())"))
            } else {
                published.append(name)
            }
        }
        if !published.isEmpty {
            events(.note("Not in Docker here, so the machines pull the published image: \(published.joined(separator: ", "))"))
        }
        return references
    }
}
