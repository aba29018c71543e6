import Foundation
import LabFile
import MachineCore
import Processes

/// Puts images of this computer into the registry of the machines.
public struct ImageLoad: Sendable {
    /// The machines of several stores, which share a registry.
    let fleets: [any Fleet]
    let events: LabEvents

    public init(_ fleets: [any Fleet], events: @escaping LabEvents = { _ in }) {
        self.fleets = fleets
        self.events = events
    }

    /// Programs that have images of their own.
    private static let engines = ["docker", "podman"]

    /// Loads archives, and images of the local Docker or Podman.
    ///
    /// - Throws: ``LabError`` if an image is nowhere.
    public func run(_ images: [String]) async throws {
        for image in images {
            if URL(filePath: image).isFile {
                try await load(URL(filePath: image))
            } else if let engine = await engine(with: image) {
                try await load(image, from: engine)
            } else {
                throw LabError(
                    "there is no image \"\(image)\" in Docker or Podman here, and no such file: build it first, "
                        + "for example with docker build --tag \(image) ."
                        + (await dockerProblem().map { "\nDocker says: \($0)" } ?? ""))
            }
        }
    }

    /// Loads those images that are on this computer, and leaves the others to the machines' registry.
    public func runWhereLocal(_ images: [String]) async throws {
        // A saved image has another digest.
        for image in images where !image.contains("@") {
            if let engine = await engine(with: image) { try await load(image, from: engine) }
        }
    }

    /// Returns why an installed Docker does not answer, for example because the user may not use it.
    private func dockerProblem() async -> String? {
        var command = Processes.Command("docker", ["version"])
        command.timeout = .seconds(30)
        guard let result = try? await command.run(), !result.succeeded else { return nil }
        return result.errorText.nonEmptyLines.last
    }

    /// Returns the program that has an image.
    private func engine(with image: String) async -> String? {
        for engine in Self.engines {
            var command = Processes.Command(engine, ["image", "inspect", "--format", "{{.Id}}", image])
            command.timeout = .seconds(30)
            if let result = try? await command.run(), result.succeeded { return engine }
        }
        return nil
    }

    private func load(_ image: String, from engine: String) async throws {
        events(.note("Reading \(image) from \(engine)"))
        let archive = FileManager.default.temporaryDirectory.appending(path: "lab-image-\(UUID().uuidString).tar")
        defer { try? FileManager.default.removeItem(at: archive) }
        try await Self.save(image, from: engine, to: archive.path)
        try await load(archive)
    }

    /// Writes an image of Docker or Podman to an archive.
    public static func save(_ image: String, from engine: String, to archive: String) async throws {
        let format = engine == "podman" ? ["--format", "docker-archive"] : []
        // Through a pipe, because a Docker from a snap has a /tmp of its own.
        let saving = ["-o", "pipefail", "-c", #""$@" | cat >"$0""#, archive, engine, "image", "save"] + format + [image]
        let result = try await Processes.Command("bash", saving).run()
        guard result.succeeded else {
            throw LabError("cannot save the image \(image): \(result.errorText.nonEmptyLines.last ?? "")")
        }
    }

    private func load(_ archive: URL) async throws {
        guard let images = try await fleets.first?.loadImages(archive) else { return }
        for image in images {
            for fleet in fleets { try await refresh(image, on: fleet) }
            events(.note("Loaded \(image.name)"))
        }
    }

    /// Gives the new build to machines that have an older one, because they would go on using it.
    private func refresh(_ image: LoadedImage, on fleet: any Fleet) async throws {
        let machines = try await fleet.machines().filter { $0.state == .running }.map(\.name)
        let (name, mirrorName) = (ShellWord.quote(image.name), ShellWord.quote(image.mirrorName))
        let command =
            image.isOnMirror
            ? "! docker image inspect \(name) >/dev/null 2>&1 || docker pull --quiet \(name)"
            : "docker pull --quiet \(mirrorName) && docker tag \(mirrorName) \(name)"
        try await forEachConcurrently(machines, limit: 8) { machine in
            let result = try await fleet.run(command, on: machine, input: nil, timeout: .seconds(1800), output: { _, _ in })
            guard result.succeeded else {
                throw LabError(
                    "\(machine) cannot pull \(image.name): \(result.errorText.nonEmptyLines.last ?? "docker pull failed")")
            }
        }
    }
}
