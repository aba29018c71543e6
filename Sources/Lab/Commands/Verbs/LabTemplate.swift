import Foundation
import LabCompose
import LabCore
import LabFile
import LabSurvival

/// The lab file that `lab init` writes.
struct LabTemplate {
    static let fileName = "lab.yaml"

    /// The names that Compose looks for, in its order, and then the usual names of stack files.
    private static let composeNames = ["compose", "docker-compose", "docker-stack", "stack"].flatMap {
        ["\($0).yaml", "\($0).yml"]
    }

    /// Relative to the directory, unless the user has given absolute paths.
    let composeFiles: [String]
    private(set) var warnings: [String] = []
    private let directory: URL
    /// The keys `name` and those of the machines, in YAML.
    private var outline: String

    /// - Parameter composeFiles: empty to search the directory.
    /// - Throws: ``LabError`` if the directory has a lab file, or if a Compose file is missing.
    init(in directory: URL, composeFiles: [String]) throws {
        func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: Self.url(path, in: directory).path) }
        if let existing = [Self.fileName, "lab.yml"].first(where: exists) {
            throw LabError("\(existing) already exists", advice: "Edit it, or remove it and run lab init again")
        }
        if let missing = composeFiles.first(where: { !exists($0) }) {
            throw LabError("the Compose file \(missing.quoted()) does not exist", advice: "Check the path after --compose-file")
        }
        self.directory = directory
        self.composeFiles = composeFiles.isEmpty ? Array(Self.composeNames.filter(exists).prefix(1)) : composeFiles
        let name = Self.labName(for: directory.lastPathComponent)
        outline = "name: \"\(name)\"\nmanagers: 1\nworkers: 2\n"
        guard !self.composeFiles.isEmpty else { return }
        do {
            let machines = try machinesOfStack()
            let isPlain = machines.map(\.name) == ["manager-1", "worker-1", "worker-2"] && machines.allSatisfy(\.labels.isEmpty)
            if !isPlain { outline = try SwarmOutline(name: name, machines: machines).source() }
        } catch {
            // The stack may need variables that only the user's scripts set.
            warnings.append("the nodes get no labels, because the stack cannot be read: \(error)")
        }
    }

    /// Never replaces a file.
    func write() throws {
        do {
            try Data(text().utf8).write(to: directory.appending(path: Self.fileName), options: .withoutOverwriting)
        } catch {
            throw LabError(
                "cannot write \(Self.fileName)", cause: error, advice: "Run lab init in a directory that you can write to")
        }
    }

    private func text() throws -> String {
        """
        # A Swarmlab lab. "lab up" starts it, "lab run" runs its steps, and "lab down" removes it.
        \(outline)
        # The settings of all machines.
        defaults:
          memory: 1024 # MiB

        # Uncomment this to use Docker's own Swarm mode instead of swarmd. Tests do so by default.
        # orchestrator: engine

        # The outside servers that the machines may reach. A lab that deploys a stack reaches none by default.
        # allow: [db.example.com:5432]

        # The set-up runs once. "lab down" caches virtual machines, and the next start resumes them.
        \(try setup())

        # The steps are checks that "lab run" performs each time.
        steps:
          - name: the swarm is up
            on: \(firstManager)
            run: docker node ls

        """
    }

    private var firstManager: String { TopologyReader.read(outline).topology?.managers.first?.name ?? "manager-1" }

    private func setup() throws -> String {
        guard !composeFiles.isEmpty else { return "# setup:\n#   - deploy: compose.yaml" }
        // JSON is valid YAML, whatever characters a path has.
        let encoder = JSONEncoder()
        encoder.outputFormatting = .withoutEscapingSlashes
        return "setup:\n  - deploy: \(String(decoding: try encoder.encode(composeFiles), as: UTF8.self))"
    }

    /// Returns the machines that `lab try` would create.
    private func machinesOfStack() throws -> [TopologyMachine] {
        var options = SurvivalOptions()
        options.managers = 1
        options.workers = 2
        let stack = try Try.stack(of: composeFiles.map { Self.url($0, in: directory).path })
        return try StackInspection(of: stack, options: options).machines
    }

    private static func url(_ path: String, in directory: URL) -> URL {
        path.hasPrefix("/") ? URL(filePath: path) : directory.appending(path: path)
    }

    private static func labName(for directory: String) -> String {
        let words = directory.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
        let name = String(words.joined(separator: "-").prefix(63))
        return Names.isLab(name) ? name : "lab"
    }
}
