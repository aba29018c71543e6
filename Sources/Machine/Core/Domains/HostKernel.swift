import Basics
import Foundation
import MachineHost
import MachineModel
import Processes

/// The settings of this computer's kernel that light machines need, and cannot make themselves.
struct HostKernel: Sendable, Equatable {
    /// The needed modules that are neither loaded nor built in.
    var missingModules: [String]
    /// `fs.inotify.max_user_instances`. All light machines and their containers count as root.
    var inotifyLimit: Int
    /// The number of light machines on this computer.
    var machines: Int

    /// A machine has 4 inotify instances, and each of its containers one.
    private static let instancesPerMachine = 16

    /// The limit that leaves room for more machines, and for root's own programs; nil if the present one does.
    var wantedLimit: Int? {
        let needed = machines * Self.instancesPerMachine + 128
        return inotifyLimit >= needed ? nil : max(1024, 2 * needed)
    }

    /// Each module, with a file that exists while it is there. Only Docker's own Swarm mode balances with `ip_vs`.
    private static func modules(for orchestrator: Orchestrator) -> [(name: String, file: String)] {
        [("br_netfilter", "/proc/sys/net/bridge")] + (orchestrator == .engine ? [("ip_vs", "/proc/net/ip_vs")] : [])
    }

    /// Examines this computer.
    static func current(for orchestrator: Orchestrator, machines: Int) -> HostKernel {
        let limit = try? String(contentsOfFile: "/proc/sys/fs/inotify/max_user_instances", encoding: .utf8)
        return HostKernel(
            missingModules: modules(for: orchestrator).filter { !FileManager.default.fileExists(atPath: $0.file) }.map(\.name),
            inotifyLimit: limit.flatMap { Int($0.trimmingCharacters(in: .newlines)) } ?? .max, machines: machines)
    }

    /// Loads the modules and the profile for AppArmor, and raises the limit, until the next reboot.
    ///
    /// - Throws: `MachineError.failed` if the limit is too low and cannot be raised. Most things work without the modules.
    static func prepare(for orchestrator: Orchestrator, host: LibvirtHost, store: MachineStore, log: Log) async throws {
        // Each script of that shell loads the profile.
        if lacksProfile { _ = try? await HostShell(host: host).run(":", [], doing: "loading the profile for AppArmor") }
        let machines = try await host.perform { try $0.domains().count }
        guard current(for: orchestrator, machines: machines).isChangeable else { return }
        let lock = try await FileLock.acquire(store.kernelLock)
        defer { withExtendedLifetime(lock) {} }
        let before = current(for: orchestrator, machines: machines)
        guard before.isChangeable else { return }
        let changes =
            before.missingModules.map { "the module \($0)" } + (before.wantedLimit.map { ["\($0) inotify instances"] } ?? [])
        log("Preparing this computer's kernel: \(changes.joined(separator: ", "))...")
        let script = ShellScript(PackageResources.prepare_kernel_sh).text
        // In libvirt's container, only a new /proc can be written. The result shows what has failed.
        _ = try? await HostShell(host: host).run(
            #"exec unshare --mount-proc sh -c "$@""#, [script, "sh", "\(before.wantedLimit ?? 0)"] + before.missingModules,
            doing: "preparing the kernel")
        let after = current(for: orchestrator, machines: machines)
        if let finding = after.limitFinding, finding.verdict == .bad { throw MachineError.failed(finding.sentence) }
        if let finding = after.moduleFinding { log(finding.sentence) }
    }

    /// True if AppArmor is on, and does not show the profile of `enter-profile.sh`.
    private static var lacksProfile: Bool {
        guard (try? String(contentsOfFile: "/sys/module/apparmor/parameters/enabled", encoding: .utf8)) == "Y\n" else {
            return false
        }
        let profiles = try? FileManager.default.contentsOfDirectory(atPath: "/sys/kernel/security/apparmor/policy/profiles")
        return profiles?.contains { $0.hasPrefix("libvirt-swarmlab.") } != true
    }

    private static var moduleFolder: String {
        let release = try? String(contentsOfFile: "/proc/sys/kernel/osrelease", encoding: .utf8)
        return "/lib/modules/\(release?.trimmingCharacters(in: .newlines) ?? "")"
    }

    /// False if there is nothing to do, or only modules are missing and the kernel has none.
    private var isChangeable: Bool {
        wantedLimit != nil || !missingModules.isEmpty && FileManager.default.fileExists(atPath: Self.moduleFolder)
    }

    var moduleFinding: Finding? {
        guard !missingModules.isEmpty else { return nil }
        let effects = [
            "br_netfilter": "services on overlay networks of light machines lack their gateway, or do not start",
            "ip_vs": "published ports of light machines with --orchestrator engine do not answer",
        ]
        return Finding(
            .warning, "kernel",
            missingModules.map { "the module \($0) cannot be loaded: \(effects[$0] ?? "")" }.joined(separator: "; "),
            remedy:
                "sudo modprobe --all \(missingModules.joined(separator: " "))  # after an upgrade of the kernel, reboot instead")
    }

    var limitFinding: Finding? {
        guard let wantedLimit else { return nil }
        // Without many containers, a machine needs less than half of its share.
        let isEnough = inotifyLimit >= machines * Self.instancesPerMachine / 2 + 32
        return Finding(
            isEnough ? .warning : .bad, "kernel",
            "this computer allows only \(inotifyLimit) inotify instances, too few for \(machines) light machines and their containers",
            remedy:
                "echo fs.inotify.max_user_instances=\(wantedLimit) | sudo tee /etc/sysctl.d/60-swarmlab.conf && sudo sysctl --system"
        )
    }
}
