import Foundation
import LabFile
import MachineHost
import MachineRegistry
import Processes

/// An image on this computer.
public enum LocalImage: Sendable {
    case archive(URL)
    /// An image of `docker` or `podman`.
    case built(String, engine: String, content: ImageContent)

    /// A text that changes with the content.
    var version: String {
        switch self {
        case .archive(let file): FileDigests.fingerprint(of: file.resolvingSymlinksInPath().path)
        case .built(_, _, let content): content.digest
        }
    }

    /// Returns nil if neither Docker nor Podman has an image of this name.
    init?(built name: String) async {
        for engine in ["docker", "podman"] {
            var command = ImageEngine().command(engine, ["image", "inspect", "--", LoadedImage.tagged(name)])
            command.timeout = .seconds(30)
            guard let result = try? await command.run(), result.succeeded else { continue }
            guard let content = ImageContent(inspection: result.standardOutput) else { continue }
            self = .built(name, engine: engine, content: content)
            return
        }
        return nil
    }

    /// Finds archives, and images of Docker or Podman.
    ///
    /// - Parameter folder: the one to which paths are relative.
    /// - Throws: ``LabError`` if an image is nowhere.
    public static func find(_ names: [String], in folder: URL) async throws -> [LocalImage] {
        var found: [LocalImage] = []
        for name in names {
            let file = folder.resolving(name)
            guard let image = file.isFile ? .archive(file) : await LocalImage(built: name) else {
                throw LabError(
                    "there is no image \"\(name)\" in Docker or Podman here, and no such file: build it first, "
                        + "for example with docker build --tag \(name) . If another computer has it, name its engine in \(ImageEngine.variable)"
                        + (await dockerProblem().map { "\nDocker says: \($0)" } ?? ""))
            }
            found.append(image)
        }
        return found
    }

    /// Returns why an installed Docker does not answer, for example because the user may not use it.
    static func dockerProblem() async -> String? {
        var command = ImageEngine().command("docker", ["version"])
        command.timeout = .seconds(30)
        do {
            let result = try await command.run()
            return result.succeeded ? nil : result.errorText.nonEmptyLines.last
        } catch CommandError.timedOut { return "nothing within 30 s" } catch { return nil }
    }

    /// Writes an image of Docker or Podman to an archive.
    public static func save(_ image: String, from engine: String, to archive: String) async throws {
        let format = engine == "podman" ? ["--format", "docker-archive"] : []
        // Through a pipe, because a Docker from a snap has a /tmp of its own. Without a tag, Docker would save all of them.
        let saving =
            ["-o", "pipefail", "-c", #""$@" | cat >"$0""#, archive, engine, "image", "save"] + format + [
                LoadedImage.tagged(image)
            ]
        let result = try await ImageEngine().command("bash", saving).run()
        guard result.succeeded else {
            throw LabError("cannot save the image \(image): \(result.errorText.nonEmptyLines.last ?? "")")
        }
    }

    /// Returns the loaded image with the same content; nil if there is none.
    func unchanged(among images: LoadedImages) -> LoadedImage? {
        guard case .built(let name, _, let content) = self, let loaded = images.image(named: LoadedImage.tagged(name)) else {
            return nil
        }
        return images.content(of: loaded) == content ? loaded : nil
    }

    /// Calls `body` with an archive of the image.
    func withArchive<Result>(_ events: LabEvents, _ body: (URL) async throws -> Result) async throws -> Result {
        switch self {
        case .archive(let file): return try await body(file)
        case .built(let name, let engine, _):
            events(.note("Reading \(name) from \(engine)"))
            let archive = URL.largeTemporaryDirectory.appending(path: "lab-image-\(UUID().uuidString).tar")
            defer { try? FileManager.default.removeItem(at: archive) }
            try await Self.save(name, from: engine, to: archive.path)
            return try await body(archive)
        }
    }
}
