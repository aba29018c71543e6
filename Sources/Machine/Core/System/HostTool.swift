import MachineHost

/// A program that this computer needs.
struct HostTool {
    var name: String
    /// The package in Debian and Ubuntu.
    var package: String
    /// The package in Fedora, if its name differs.
    var fedora: String?
    var purpose: String
    var isRequired = true

    /// The command that installs the program; nil for hosts whose packages are unknown.
    var installation: String? {
        switch PackageManager.current {
        case .apt: PackageManager.apt.installation(of: package)
        case .dnf: PackageManager.dnf.installation(of: fedora ?? package)
        case nil: nil
        }
    }

    static let diskConverter = HostTool(
        name: "qemu-img", package: "qemu-utils", fedora: "qemu-img", purpose: "build and unpack images", isRequired: false)
    static let xorriso = HostTool(name: "xorriso", package: "xorriso", purpose: "start cloud images", isRequired: false)
}
