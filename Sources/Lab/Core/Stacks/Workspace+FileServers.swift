import LabCompose
import LabFile
import MachineModel

extension Workspace {
    /// Refuses a stack whose volume is on a file server that the lab's closed network does not reach. Its mount would only hang or fail.
    package func checkFileServers(of stack: Stack) async throws {
        guard let allowed = settings.isolated.allowances(for: topology), !stack.remoteVolumes.isEmpty else { return }
        let addresses = try await machines().flatMap(\.allAddresses)
        let own =
            ["", "localhost", "127.0.0.1"] + topology.machines.flatMap { [$0.name.lowercased()] + $0.request.fixedAddresses }
            + addresses
        for volume in stack.remoteVolumes where !own.contains(volume.server) {
            guard !allowed.names(host: volume.server, port: volume.port) else { continue }
            throw LabError(
                "the volume \"\(volume.name)\" is on the file server \(volume.server), outside of the lab, whose data the stack could damage. "
                    + "Give the lab a server of its own with \"fileServer: nas\" in a lab file, and name that one in a second Compose file, "
                    + "or use the real one with --allow \(volume.server):\(volume.port)")
        }
    }
}
