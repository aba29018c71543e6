import LabClasses
import LabCore
import Processes

extension ClassLab {
    /// The shells of a student: one on each machine, and one in place of the host if the lesson needs it.
    var shells: [PageShell] {
        let isRoot = lab.topology.usesRoot
        let own = workstation.map { workstation in PageShell(PageShell.host) { try await workstation.shell() } }
        return lab.topology.machines.map(\.name).map { [lab] name in
            PageShell(name) {
                try await lab.studentSSH(to: name, options: isRoot ? ["-t"] : [], command: isRoot ? "sudo -i" : nil)
            }
        } + [own].compactMap(\.self)
    }
}
