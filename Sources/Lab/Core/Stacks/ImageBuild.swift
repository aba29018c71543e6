import Foundation
import LabCompose
import LabFile
import Processes

/// Builds the images of a stack with the Docker or Podman of this computer, as `docker compose up --build` does.
package struct ImageBuild {
    private let events: LabEvents

    package init(events: @escaping LabEvents) { self.events = events }

    /// - Returns: the stack, whose images are now on this computer.
    /// - Throws: ``LabError`` if a build fails. No other image may take its place.
    package func run(_ stack: Stack) async throws -> Stack {
        guard let first = stack.builds.keys.min() else { return stack }
        let engine = try await engine(for: first)
        for (image, build) in stack.builds.sorted(by: { $0.key < $1.key }) {
            events(.note("Building \(image.printableLine) with \(engine)"))
            var command = ImageEngine().command(engine, ["build", "--tag=\(image)"] + build.arguments)
            for (name, value) in build.environment { command.environment[name] = value }
            command.input = Data((build.dockerfile ?? "").utf8)
            let result = try await command.run()
            guard result.succeeded else {
                let output = stack.secrets.masking(result.text + result.errorText)
                let lines = output.nonEmptyLines.suffix(20).map { "| \($0.printableLine)" }
                throw LabError((["cannot build \(image.printableLine):"] + lines).joined(separator: "\n"))
            }
        }
        var built = stack
        built.builds = [:]
        return built
    }

    private func engine(for image: String) async throws -> String {
        let problem = await LocalImage.dockerProblem()
        if problem == nil, Command.path(of: "docker") != nil { return "docker" }
        if Command.path(of: "podman") != nil { return "podman" }
        throw LabError(
            "cannot build \(image.printableLine), because this computer has no Docker or Podman that answers: install one, "
                + "name an engine in \(ImageEngine.variable), or remove \"build\" to use a finished image"
                + (problem.map { "\nDocker says: \($0)" } ?? ""))
    }
}
