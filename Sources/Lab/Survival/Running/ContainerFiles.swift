import LabCore
import LabFile
import Processes

/// The files that tasks have written outside of their volumes. They are lost unless the successors write the same again.
struct ContainerFiles {
    /// The checksums of files, by their paths.
    private typealias Listing = [String: String]

    private let lab: Workspace
    private var listings: [(service: ServiceOutline, files: Listing)] = []

    /// Lists the files of one task of each service.
    init(of services: [ServiceOutline], in lab: Workspace, sample: SwarmSample) async throws {
        self.lab = lab
        for service in services {
            if let files = try await list(service, in: sample), !files.isEmpty { listings.append((service, files)) }
        }
    }

    func losses(in sample: SwarmSample) async throws -> [Damage] {
        var losses: [Damage] = []
        for (service, files) in listings {
            guard let successor = try await list(service, in: sample) else { continue }
            // A new database looks like an old one that has no rows yet.
            let lost = files.filter { $0.value == "sqlite" || successor[$0.key] != $0.value }.keys.sorted()
            guard let first = lost.first else { continue }
            let rest = lost.count > 1 ? " and \((lost.count - 1).counted("other file"))" : ""
            losses.append(
                Damage(
                    kind: .outsideData, service: service.name,
                    text: "\(service.name) lost \(first)\(rest), outside of its volumes"))
        }
        return losses
    }

    /// Returns nil if the service has no running container.
    private func list(_ service: ServiceOutline, in sample: SwarmSample) async throws -> Listing? {
        guard let container = sample.containers(of: service.fullName).first else { return nil }
        let script = ShellScript(PackageResources.find_files_sh).text(with: [container.id])
        guard let lines = try? await lab.output(of: script, on: container.node, asRoot: true) else {
            try Task.checkCancellation()
            return nil
        }
        let files = lines.prefix(100).compactMap { $0.wholeMatch(of: #/(\w{1,10}) (\/.{1,300})/#) }
        return Listing(files.map { (String($0.2), String($0.1)) }) { $1 }
    }
}
