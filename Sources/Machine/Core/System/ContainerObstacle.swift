import Foundation
import Libvirt
import MachineModel

/// A reason why this computer cannot run machines as containers.
struct ContainerObstacle: Sendable, Equatable {
    var text: String
    /// A command that solves the problem.
    var remedy: String

    /// Checks this computer.
    static func find(_ host: LibvirtHost) async -> ContainerObstacle? {
        do { _ = try await host.perform { try $0.hostname } } catch MachineError.libvirtUnavailable(let text, let remedy) {
            return ContainerObstacle(text: text, remedy: remedy)
        } catch { return ContainerObstacle(text: "\(error)", remedy: LibvirtDaemons.current.restart("virtlxcd")) }
        // libvirt's driver fails if version 2 of cgroups is mounted beside version 1.
        if FileManager.default.fileExists(atPath: "/sys/fs/cgroup/unified/cgroup.procs") {
            return ContainerObstacle(
                text: "libvirt cannot start containers while two versions of cgroups are mounted",
                remedy: "sudo umount /sys/fs/cgroup/unified && " + LibvirtDaemons.current.restart("virtlxcd"))
        }
        return nil
    }
}
