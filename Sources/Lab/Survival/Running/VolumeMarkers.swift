import DockerAPI
import Foundation
import LabCore
import LabFile
import Processes

/// Files in the volumes of tasks, which their successors have to find.
struct VolumeMarkers {
    private struct Marker {
        let service: ServiceOutline
        let replica: String
        let node: String
        let mount: Survey.DataMount
        let file: String
    }

    private let lab: Workspace
    private var markers: [Marker] = []
    /// The volumes that have taken no marker.
    private(set) var remarks: [String] = []

    /// Writes a marker for each running task into each of its volumes with data.
    init(in lab: Workspace, sample: SwarmState, survey: Survey) async throws {
        self.lab = lab
        // The files on a file server outlive a deployment.
        let token = UUID().uuidString.prefix(8)
        for service in survey.services {
            for task in sample.running(service.fullName) {
                guard let node = sample.node(of: task), let container = task.status.container?.id else { continue }
                for mount in survey.data[service.name] ?? [] {
                    let replica = sample.replica(of: task)
                    let file = ".lab-\(token)-\(markers.count)"
                    // Light machines share their disk with the host, whose `sync` can take long.
                    let copy =
                        "touch /tmp/\(file) && docker cp /tmp/\(file) \(ShellWord.quote(container)):\(ShellWord.quote(mount.path + "/"))"
                        + (lab.capabilities.hasOwnKernel ? " && sync" : "")
                    do {
                        _ = try await lab.output(of: copy, on: node)
                        markers.append(Marker(service: service, replica: replica, node: node, mount: mount, file: file))
                    } catch let error as LabError {
                        let reason = survey.secrets.masking(message: "\(error)")
                        remarks.append("the data of \(service.name) in \(mount.path) are not checked (\(reason))")
                    }
                }
            }
        }
    }

    /// Looks for the markers where their replicas run now.
    func losses(in sample: SwarmState) async throws -> [Damage] {
        var losses: [Damage] = []
        for marker in markers {
            let name = marker.service.name
            guard let task = sample.running(marker.service.fullName).first(where: { sample.replica(of: $0) == marker.replica }),
                let node = sample.node(of: task), let container = task.status.container?.id
            else { continue }
            let source = ShellWord.quote("\(container):\(marker.mount.path)/\(marker.file)")
            // The engine may not find the files of a container that has ended meanwhile.
            let command =
                "if ! error=$(docker cp \(source) - 2>&1 >/dev/null) && docker top \(ShellWord.quote(container)) &>/dev/null; then echo \"$error\"; fi"
            let complaint = try await lab.output(of: command, on: node).joined()
            guard DockerFailure(complaint) == .containerPathNotFound else { continue }
            let volume = marker.service.mounts.first { $0.target == marker.mount.path }?.source
            let text =
                marker.mount.isAnonymous || node == marker.node
                ? "\(name) lost its data in \(marker.mount.path)"
                : "the data of \(name) in \(volume ?? marker.mount.path) stayed on \(marker.node)"
            let loss = Damage(kind: .lostData, service: name, text: text, volume: volume)
            if !losses.contains(loss) { losses.append(loss) }
        }
        return losses
    }
}
