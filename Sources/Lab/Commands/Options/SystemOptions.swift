import ArgumentParser
import Foundation
import MachineModel

/// The option of `up` and `run` that replaces the systems of a lab.
struct SystemOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Operating system of the machines that have one in the lab file, or else of all: \(SystemSource.choices). "
                + "lab run also accepts a list, and runs once for each system.", valueName: "system"))
    var system: String?

    func validate() throws { _ = try all() }

    func all() throws -> [SystemSource] {
        let here = URL(filePath: FileManager.default.currentDirectoryPath)
        do {
            return try system?.split(separator: ",", omittingEmptySubsequences: false)
                .map { try SystemSource(String($0)).resolved(in: here) } ?? []
        } catch { throw ValidationError("--system: \(error)") }
    }

    func only() throws -> SystemSource? {
        guard try all().count <= 1 else { throw ValidationError("--system: only lab run takes several systems") }
        return try all().first
    }

    /// The image, which another computer needs, too.
    var files: [String?] { [system.flatMap { $0.contains(",") ? nil : try? SystemSource($0).path }] }
}
