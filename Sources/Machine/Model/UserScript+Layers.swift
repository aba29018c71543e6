import Foundation

/// Decides whether a script may run once for all machines. A layer keeps only files, and has neither a name nor neighbours.
///
/// Anything that is not known to be harmless runs on each machine, which costs only time.
extension UserScript {
    /// True if the script only writes files that outlast a restart, and writes the same ones on each machine.
    var suitsLayer: Bool {
        let code = lines.joined(separator: "\n").replacing("\\\n", with: " ").replacing(#/2>&1|>&2|/dev/null/#, with: "")
        guard arguments.isEmpty, possibleDownload == nil, !Self.ownParts.contains(where: code.contains) else { return false }
        // A separator between quotes only adds a command that is unknown.
        return code.replacing("&&", with: ";").split { ";|\n".contains($0) }.allSatisfy(Self.writesFiles)
    }

    /// Substitutions, folders that a restart empties, and the identity of a machine.
    private static let ownParts = [
        "$", "`", "(", "/tmp", "/run", "/proc", "/sys/", "/dev/", "hostname", "machine-id", "ssh_host", "vagrant",
    ]

    /// Programs, or programs with their first arguments.
    private static let writers = [
        "apt", "apt-get", "apt-mark", "dpkg", "dnf", "yum", "gpg",
        "cat", "echo", "printf", "tee", "sed", "mkdir", "cp", "mv", "rm", "ln", "touch", "install", "chmod", "chown", "tar",
        "unzip",
        "useradd", "usermod", "groupadd", "adduser", "timedatectl", "localectl", "locale-gen", "update-ca-certificates",
        "docker load", "docker tag", "systemctl enable", "systemctl daemon-reload", "systemctl restart docker",
        "set", "export", "cd", "true",
    ]

    private static func writesFiles(_ command: Substring) -> Bool {
        let words = command.split(whereSeparator: \.isWhitespace).drop { $0 == "sudo" || $0.contains(#/^\w+=[\w.-]*$/#) }
        guard !words.isEmpty else { return true }
        guard !command.contains("&") else { return false }
        let text = words.joined(separator: " ") + " "
        return writers.contains { text.hasPrefix("\($0) ") }
    }
}
