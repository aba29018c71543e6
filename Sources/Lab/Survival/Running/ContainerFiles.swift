import LabCore
import LabFile
import Processes

/// The files that tasks have written outside of their volumes.
///
/// A file is lost with its task unless the successor writes the same again. For a data file, even that proves nothing: a new database
/// looks like an old one that has no rows yet.
struct ContainerFiles {
    /// The output of `find-files.sh`.
    struct Listing {
        /// By the paths of files.
        private var checksums: [String: String] = [:]
        private var dataFiles: Set<String> = []
        /// A volume that is empty although the task writes data files elsewhere.
        private(set) var unusedVolume: String?

        init(_ lines: [String]) {
            for line in lines.prefix(200) {
                guard let match = line.wholeMatch(of: #/(\w{1,10}) (\/.{1,300})/#) else { continue }
                let path = String(match.2)
                switch match.1 {
                case "unused": unusedVolume = unusedVolume ?? path
                case "data", "sqlite": dataFiles.insert(path)
                default: checksums[path] = String(match.1)
                }
            }
        }

        var isEmpty: Bool { checksums.isEmpty && dataFiles.isEmpty }

        /// Returns the lost files, data files first.
        ///
        /// - Parameter successor: nil if it runs another release, which may generate other files.
        func losses(successor: Listing?) -> [String] {
            let changed = checksums.filter { path, checksum in successor.map { $0.checksums[path] != checksum } ?? false }
            return dataFiles.sorted() + Set(changed.keys).subtracting(dataFiles).sorted()
        }
    }

    private struct Entry {
        let service: ServiceOutline
        let replica: String
        let container: String
        let files: Listing
    }

    private let lab: Workspace
    private let secrets: Secrets
    private let changesRelease: Bool
    private var entries: [Entry] = []

    /// The number of tasks of each service that are examined.
    private static let maxTasks = 5

    /// Lists the files of the tasks that a round may replace.
    init(for round: Round, in lab: Workspace, sample: SwarmState, survey: Survey, hasUserCommands: Bool) async throws {
        self.lab = lab
        secrets = survey.secrets
        changesRelease = round.first.changesRelease
        for service in survey.services where round.first.service == nil || round.services.contains(service.name) {
            // A service without files during the survey may write some later. Its update shows that.
            let mayHaveFiles = survey.withOwnFiles.contains(service.name) || hasUserCommands
            let limit = mayHaveFiles ? Self.maxTasks : round.kind == .update ? 1 : 0
            for (replica, container) in Self.replicas(of: service, in: sample).prefix(limit) {
                guard let files = try await list(container), !files.isEmpty else { continue }
                entries.append(Entry(service: service, replica: replica, container: container.id, files: files))
            }
        }
    }

    /// Returns one loss for each service whose replaced tasks had files that are gone.
    func losses(in sample: SwarmState) async throws -> [Damage] {
        var losses: [Damage] = []
        for entry in entries where !losses.contains(where: { $0.service == entry.service.name }) {
            let lost = try await lostFiles(of: entry, in: sample)
            guard let first = lost.first else { continue }
            let name = entry.service.name
            let rest = lost.count > 1 ? " and \((lost.count - 1).counted("other file"))" : ""
            let hint = entry.files.unusedVolume.map { ", while \(secrets.masking($0)) stays empty" } ?? ""
            let text = "\(name) lost \(secrets.masking(first))\(rest), outside of its volumes\(hint)"
            losses.append(Damage(kind: .outsideData, service: name, text: text))
        }
        return losses
    }

    private func lostFiles(of entry: Entry, in sample: SwarmState) async throws -> [String] {
        let successor = Self.replicas(of: entry.service, in: sample).first { $0.name == entry.replica }?.container
        guard let successor, successor.id != entry.container else { return [] }
        return entry.files.losses(successor: changesRelease ? nil : try await list(successor))
    }

    private static func replicas(of service: ServiceOutline, in sample: SwarmState) -> [(name: String, container: TaskContainer)]
    {
        let containers = sample.containers(of: service.fullName)
        return sample.running(service.fullName).compactMap { task in
            guard let container = containers.first(where: { $0.task == task.id }), !container.isBroken else { return nil }
            return (sample.replica(of: task), container)
        }
    }

    /// Returns nil if the container has stopped.
    private func list(_ container: TaskContainer) async throws -> Listing? {
        let script = ShellScript(PackageResources.find_files_sh).text(with: [container.id])
        guard let lines = try? await lab.output(of: script, on: container.node, asRoot: true) else {
            try Task.checkCancellation()
            return nil
        }
        return Listing(lines)
    }
}
