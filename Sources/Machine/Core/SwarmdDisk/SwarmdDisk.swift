import Crypto
import DockerAPI
import Foundation
import MachineHost
import MachineModel
import Processes

/// Builds the disk that installs `swarmd` in machines, so that swarmd can change without a new guest image. It consists of the
/// program on this host and the recipe in images/swarmd.
struct SwarmdDisk: Sendable, Equatable {
    let binary: URL
    let recipe: URL
    /// The first 12 hexadecimal digits of the SHA-256 of recipe and program.
    let digest: String

    /// The disk's serial number, by which the guest finds it. virtio allows 20 bytes.
    static func serial(_ digest: String) -> String { "swarmd-\(digest)" }

    /// Finds program and recipe, and checks that a machine can run the program.
    ///
    /// The program is `$SWARMLAB_SWARMD`, or else `swarmd` next to this program or in `../lib/swarmlab`.
    /// - Parameters:
    ///   - store: remembers the digest.
    ///   - started: the name under which this program was called.
    /// - Throws: `MachineError.failed` with a remedy.
    static func find(
        for store: MachineStore? = nil,
        environment: [String: String] = ProcessInfo.processInfo.environment, started: String? = CommandLine.arguments.first
    ) throws -> SwarmdDisk {
        guard let binary = try findBinary(environment: environment, started: started) else {
            throw MachineError.failed(
                "swarmd is not built: \"make build\" builds it, or set SWARMLAB_SWARMD to its path")
        }
        let program: Data
        do { program = try Data(contentsOf: binary, options: .mappedIfSafe) } catch {
            throw MachineError.failed("cannot read \(binary.path): \(error.localizedDescription)")
        }
        guard let file = ProgramFile(program) else {
            throw MachineError.failed("\(binary.path) is not a program for Linux on \(Architecture.host.rawValue)")
        }
        if let library = file.missingInGuests.first {
            throw MachineError.failed(
                "\(binary.path) requires \(library), which machines do not have: \"make build\" builds a self-contained one")
        }
        guard let recipe = ImageRecipe.findFolder("swarmd") else {
            throw MachineError.failed("cannot find images/swarmd: set SWARMLAB_IMAGES to the folder with the recipes")
        }
        let recipeDigest = try ImageRecipe.digest(of: recipe)
        func compute() -> String {
            var hash = SHA256()
            hash.update(data: Data(recipeDigest.utf8))
            hash.update(data: program)
            return hash.finalize().prefix(6).hexadecimal
        }
        let digest = store.map { FileDigests(cache: $0.cache).digest(of: binary, context: recipeDigest, compute: compute) }
        return SwarmdDisk(binary: binary, recipe: recipe, digest: digest ?? compute())
    }

    private static func findBinary(environment: [String: String], started: String?) throws -> URL? {
        if let path = environment["SWARMLAB_SWARMD"], !path.isEmpty {
            guard FileManager.default.fileExists(atPath: path) else {
                throw MachineError.failed("SWARMLAB_SWARMD is \(path), which does not exist")
            }
            return URL(fileURLWithPath: path)
        }
        return Program.companion("swarmd", environment: environment, started: started)
    }

    /// The files of swarmd's systemd units.
    ///
    /// - Parameter folder: the folder for them in a machine.
    func units(in folder: String) throws -> [GuestFile] {
        let units = recipe.appending(path: "units")
        let names = FileManager.default.enumerator(atPath: units.path)?.compactMap { $0 as? String } ?? []
        return try names.sorted().compactMap { name in
            let file = units.appending(path: name)
            guard try file.resourceValues(forKeys: [.isDirectoryKey]).isDirectory == false else { return nil }
            return GuestFile("\(folder)/\(name)", try String(contentsOf: file, encoding: .utf8))
        }
    }

    /// Builds the disk in an existing folder and returns its file.
    func build(in folder: URL) async throws -> URL {
        let made = try await Command(recipe.appending(path: "build").path, [binary.path, folder.path]).run()
        let disk = folder.appending(path: "disk.img")
        guard made.succeeded, FileManager.default.fileExists(atPath: disk.path) else {
            throw MachineError.failed(
                "building the disk with swarmd failed with exit status \(made.status): \(made.errorText.suffix(2000))")
        }
        return disk
    }
}
