import Foundation
import LabFile
import MachineHost

extension StepKey {
    /// Describes the first step of a lab: its machines, and the swarm that they form.
    ///
    /// - Parameter origins: the result of ``MachineParking/origins(of:log:)``.
    init(machinesOf lab: Workspace, origins: [String: String]) async throws {
        self.init()
        let (topology, settings) = (lab.topology, MachineSettingsRecord.all(of: lab))
        add("the machines", topology.machines.map { "\($0.name) \($0.creation)" }.joined(separator: " "))
        for machine in topology.machines {
            // The record has only the presence of a role, and of each label.
            for (name, digest) in settings[machine.name] ?? [:] where name != "role" && !name.hasPrefix("labels.") {
                add(name, digest)
            }
            let request = lab.request(for: machine)
            add("role", machine.role.rawValue)
            add("availability", machine.availability.rawValue)
            add("labels", machine.labels.map { "\($0.key)=\($0.value)" }.sorted().joined(separator: "\0"))
            add("system", request.system?.argument ?? "", "\(request.hasEngine)")
            add("engine.installURL", request.engine.installURL)
        }
        add("orchestrator", topology.orchestrator.rawValue)
        add("faithful", "\(topology.isFaithful)")
        add("network", topology.network?.description ?? "")
        add("allow", lab.allowed?.map(\.description).sorted().joined(separator: " ") ?? "all")
        let images = try await LocalImage.find(topology.images, in: lab.file.deletingLastPathComponent())
        for (name, image) in zip(topology.images, images) { add("the image \(name)", image.version) }
        for image in lab.store.sharedImages.all { add("the image \(image.name)", image.digest) }
        for (name, value) in origins { add(name, value) }
        add("the program lab", FileDigests.fingerprint(of: URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().path))
    }
}
