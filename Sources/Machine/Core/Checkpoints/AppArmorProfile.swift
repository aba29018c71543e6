import Foundation
import Libvirt
import MachineHost
import Processes

/// The AppArmor profile that libvirt generates for a running virtual machine.
struct AppArmorProfile {
    let domain: Domain
    let host: LibvirtHost

    /// Lets libvirt grant QEMU write access to the machine's lower layers for the next merge.
    ///
    /// Before 12.1, libvirt adds `deny "FILE" w` for each backing file, which overrides the permission that a block commit adds later.
    /// See `add_file_path` in libvirt's `src/security/virt-aa-helper.c`, fixed by commit 7b889af2d2. Like that fix, this only drops the
    /// denials, and grants nothing. libvirt loads the edited file when the merge starts, and regenerates it when the merge ends.
    ///
    /// - Parameter disk: the prefix of the machine's own volumes.
    func permitMerge(of disk: String) async throws {
        guard host.isLocal else { return }
        let label = "/domain/seclabel[@model='apparmor']/label"
        guard let profile = try await blocking({ XMLReader(try domain.xml())?.text(at: label) }) else { return }
        let file = "/etc/apparmor.d/libvirt/\(profile).files"
        // If only root can read the file, assume that it has denials.
        let rules = try? String(contentsOfFile: file, encoding: .utf8)
        guard rules?.split(separator: "\n").contains(where: { $0.contains("deny ") && $0.contains("/\(disk)") }) ?? true else {
            return
        }
        try await HostShell(host: LibvirtHost(uri: LibvirtHost.containerURI)).run(
            ShellScript(PackageResources.drop_denials_sh).text, [file, disk], doing: "editing the machine's AppArmor profile")
    }
}
