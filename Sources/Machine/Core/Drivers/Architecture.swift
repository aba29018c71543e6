/// The processor architecture of machines, which is this computer's. The raw value is libvirt's name.
enum Architecture: String, Sendable {
    case x86 = "x86_64"
    case arm = "aarch64"

    #if arch(arm64)
        static let host = Architecture.arm
    #else
        static let host = Architecture.x86
    #endif

    /// The name in images.
    var dockerName: String { self == .x86 ? "amd64" : "arm64" }

    /// QEMU's model of the computer.
    var board: String { self == .x86 ? "q35" : "virt" }

    /// The `e_machine` field of executables.
    var executableType: UInt16 { self == .x86 ? 62 : 183 }

    /// The package with QEMU, in Debian and Ubuntu.
    var hypervisorPackage: String { self == .x86 ? "qemu-system-x86" : "qemu-system-arm" }
}
