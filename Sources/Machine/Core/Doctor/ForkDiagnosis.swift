import Foundation
import Libvirt
import MachineModel

/// Reports whether machines are forked on this host, and whether forks share memory.
struct ForkDiagnosis: Sendable, Equatable {
    var uri: String
    /// The newest template; nil if none exists.
    var newest: Made?
    /// False if the user has disabled shared memory.
    var mayShareMemory: Bool
    /// Active security drivers, which restrict the files that QEMU can open.
    var confinement: [Confinement]
    /// The storage pool's folder.
    var pool: String

    /// A built template. Shared memory proves that QEMU can open the file with its memory.
    struct Made: Sendable, Equatable {
        var digest: String
        var sharesMemory: Bool
    }

    /// libvirt's security drivers that confine QEMU to the files of its domain (libvirt's driver for QEMU, "Security").
    enum Confinement: String, Sendable, CaseIterable {
        case appArmor = "apparmor"
        case seLinux = "selinux"

        var name: String { self == .appArmor ? "AppArmor" : "SELinux" }

        /// True if the package or the administrator allows QEMU to open the templates' memory files.
        var permitsSharing: Bool {
            guard self == .appArmor else { return false }
            let profiles = "/etc/apparmor.d"
            // Debian 13 has a folder for additions, and still reads the former file.
            let files = ["local/abstractions/libvirt-qemu", "abstractions/libvirt-qemu.d/swarmlab"]
            return files.contains {
                (try? String(contentsOfFile: "\(profiles)/\($0)", encoding: .utf8))?.contains("swarmlab") == true
            }
        }
    }

    /// The security drivers in a host's capabilities (libvirt's capabilities XML, `secmodel`).
    static func confinement(inCapabilities xml: String) -> [Confinement] {
        let models = XMLReader(xml)?.texts(at: "/capabilities/host/secmodel/model") ?? []
        return Confinement.allCases.filter { models.contains($0.rawValue) }
    }

    var finding: Finding {
        guard TemplateBuilder.isPossible(uri: uri) else {
            return Finding(.warning, "forks", "\(uri) is on another host: machines are booted there, not forked")
        }
        guard mayShareMemory else {
            return Finding(
                .good, "forks", "each gets a copy of its template's memory, because SWARMLAB_TEMPLATE_MEMORY is \"copied\"")
        }
        let names = confinement.map(\.name).joined(separator: " and ")
        guard let newest else {
            guard !confinement.isEmpty else {
                return Finding(.good, "forks", "nothing keeps QEMU from sharing a template's memory")
            }
            return Finding(
                .warning, "forks",
                "\(names) confines QEMU here and may keep it from sharing a template's memory: then each fork gets a copy",
                remedy: remedy)
        }
        guard !newest.sharesMemory else {
            return Finding(.good, "forks", "share the memory of template \(newest.digest)")
        }
        return Finding(
            .warning, "forks",
            "each gets a copy of the memory of template \(newest.digest): QEMU could not keep it in a file"
                + (names.isEmpty ? "" : ", probably because of \(names)"),
            remedy: [remedy, "\(Program.name) image rm \(newest.digest)"].compactMap { $0 }.joined(separator: " && "))
    }

    /// The command that lets QEMU open the templates' memory files (docs/internals/forking.md).
    private var remedy: String? {
        switch confinement.first {
        case .appArmor:
            "echo '\(pool)/template-*.ram rw,' | sudo tee -a /etc/apparmor.d/local/abstractions/libvirt-qemu"
        case .seLinux:
            "sudo semanage fcontext -a -t svirt_image_t \(pool) && sudo restorecon \(pool)"
        case nil: nil
        }
    }
}
