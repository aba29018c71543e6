/// The processor architecture of machines, which is this computer's. The raw value is libvirt's name.
package enum Architecture: String, Sendable {
    case x86 = "x86_64"
    case arm = "aarch64"

    #if arch(arm64)
        package static let host = Architecture.arm
    #else
        package static let host = Architecture.x86
    #endif

    /// The name in images.
    package var dockerName: String { self == .x86 ? "amd64" : "arm64" }

    /// QEMU's model of the computer.
    package var board: String { self == .x86 ? "q35" : "virt" }

    /// The `e_machine` field of executables.
    package var executableType: UInt16 { self == .x86 ? 62 : 183 }

    /// The package with QEMU, in Debian and Ubuntu.
    package var hypervisorPackage: String { self == .x86 ? "qemu-system-x86" : "qemu-system-arm" }
}
