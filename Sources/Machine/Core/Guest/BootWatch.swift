import Foundation

/// Reads the console of a cloud image that boots, to find out when waiting is useless.
struct BootWatch {
    let isFirstBoot: Bool
    private var (console, hasSeenCloudInit) = ("", false)
    /// The last sign of life: new output, or a login.
    private var lastSign: SuspendingClock.Instant?

    init(isFirstBoot: Bool) { self.isFirstBoot = isFirstBoot }

    /// A system whose console offers a login has started sshd, or does so soon, even on a busy host.
    static let patience = Duration.seconds(120)

    /// The explanation for a system that needs more than QEMU emulates correctly.
    static let level2 =
        "needs a processor of the level x86-64-v2, and QEMU before version 8 emulates one of its instructions incorrectly: "
        + "use KVM, or install a newer QEMU (Debian 12 has one in its backports)"

    mutating func noteLogin(at now: SuspendingClock.Instant = .now) { lastSign = now }

    /// Returns the end of a sentence about the machine if its boot cannot succeed any more; nil while it may.
    mutating func failure(seeing text: String, at now: SuspendingClock.Instant = .now) -> String? {
        if text != console { (console, lastSign) = (text, now) }
        hasSeenCloudInit = hasSeenCloudInit || text.lowercased().contains("cloud-init")
        if text.contains("CPU does not support x86-64-v2") { return Self.level2 }
        if text.contains("CPU does not support x86-64-v3") {
            return "needs a CPU with AVX2 (x86-64-v3): choose an earlier release of the system, or another host"
        }
        if text.contains("No bootable option or device was found") || text.contains("UEFI Interactive Shell") {
            return #"found no UEFI boot loader: use an image that has \EFI\BOOT\BOOTX64.EFI"#
        }
        if text.contains("Kernel panic - not syncing") { return "has crashed while it was booting" }
        guard let lastSign, now - lastSign >= Self.patience else { return nil }
        if ["grub rescue>", "(initramfs)", "emergency mode"].contains(where: text.contains) {
            return "has stopped in a rescue shell"
        }
        guard text.contains(" login:") else { return nil }
        guard isFirstBoot, !hasSeenCloudInit else { return "has booted, but refuses the login of this program" }
        return "has booted, but cloud-init has not run: use an image that has cloud-init with the data source NoCloud"
    }
}
