import Processes

/// The program that installs packages on this host, if it is one whose packages are known.
enum PackageManager: String, CaseIterable {
    case apt = "apt-get"
    case dnf

    static let current = allCases.first { Command.path(of: $0.rawValue) != nil }

    /// The command that installs a package.
    func installation(of package: String) -> String { "sudo \(rawValue) install \(package)" }
}
