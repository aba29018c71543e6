import Foundation
import Processes

/// The program that installs packages on this host, if it is one whose packages are known.
package enum PackageManager: String, Sendable {
    case apt = "apt-get"
    case dnf

    /// Each distribution offers the other's package manager, for building its systems.
    package static let current: PackageManager? =
        FileManager.default.fileExists(atPath: "/etc/debian_version") ? .apt : Command.path(of: dnf.rawValue).map { _ in .dnf }

    /// The command that installs a package.
    package func installation(of package: String) -> String { "sudo \(rawValue) install \(package)" }

    /// The command that installs a package on this host, or on Debian if its package manager is unknown.
    ///
    /// - Parameter fedora: the name in Fedora, if it differs.
    package static func installation(of package: String, fedora: String? = nil) -> String {
        current == .dnf ? dnf.installation(of: fedora ?? package) : apt.installation(of: package)
    }
}
