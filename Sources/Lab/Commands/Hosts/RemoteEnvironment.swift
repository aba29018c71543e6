import ArgumentParser
import Foundation
import LabFile
import LabHosts
import MachineHost
import Processes

/// Lets programs on this computer reach machines of another one: their addresses lead through the connection, and their keys come here.
struct RemoteEnvironment {
    private let connection: HostConnection
    private let keys: URL

    init(_ connection: HostConnection, _ options: LabOptions) {
        self.connection = connection
        keys = options.hostFiles(connection.host)
    }

    /// Prints the output of `lab env` with an address and files of this computer.
    func print(_ text: String) async throws -> Int32 {
        var lines: [String] = []
        for line in text.split(separator: "\n").map(String.init) {
            if let match = line.wholeMatch(of: /export DOCKER_HOST="tcp:\/\/([0-9A-Fa-f.:\[\]]+):([0-9]+)"/) {
                lines.append("export DOCKER_HOST=\"\(try await forward("\(match.1):\(match.2)"))\"")
            } else if let match = line.wholeMatch(of: /export DOCKER_CERT_PATH="([^"`$\\]+)"/) {
                let folder = try await copy(Self.certificates, of: String(match.1))
                lines.append("export DOCKER_CERT_PATH=\"\(folder.path)\"")
            } else if !line.hasPrefix("#"), !line.lowercased().hasPrefix("export no_proxy=") {
                lines.append(line)
            }
        }
        lines.forEach { Terminal.print($0) }
        Terminal.print("# Run this command to configure your shell: \n# eval $(lab --host \(connection.host) env)")
        return 0
    }

    /// Prints the output of `lab env --format json` with an address and files of this computer.
    func print(json text: String) async throws -> Int32 {
        let values = try JSONDecoder().decode([String: String].self, from: Data(text.utf8))
        guard let match = values["DOCKER_HOST"]?.wholeMatch(of: /tcp:\/\/([0-9A-Fa-f.:\[\]]+:[0-9]+)/),
            let folder = values["DOCKER_CERT_PATH"]
        else {
            throw LabError("\(connection.host) has not sent the address of an engine; update it: lab host add \(connection.host)")
        }
        try Terminal.print(json: [
            "DOCKER_TLS_VERIFY": "1", "DOCKER_MACHINE_NAME": values["DOCKER_MACHINE_NAME"] ?? "",
            "DOCKER_HOST": await forward(String(match.1)), "DOCKER_CERT_PATH": await copy(Self.certificates, of: folder).path,
        ])
        return 0
    }

    private static let certificates = ["ca.pem", "cert.pem", "key.pem"]

    /// Returns the URL on this computer that leads to an engine there.
    private func forward(_ address: String) async throws -> String {
        "tcp://localhost:\(try await connection.forward(preferred: Self.port(for: "\(connection.host) \(address)"), to: address))"
    }

    /// Returns the output of `lab ssh-config` for this computer.
    func sshConfiguration(_ text: String) async throws -> String {
        var lines: [String] = []
        for line in text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
            guard let match = line.wholeMatch(of: /(\s*)(IdentityFile|UserKnownHostsFile)\s+"?([^"]+)"?/), match.3 != "/dev/null"
            else {
                lines.append(line)
                if line.hasPrefix("Host ") { lines.append("  ProxyCommand \(connection.proxyCommand)") }
                continue
            }
            let path = String(match.3)
            let name = URL(filePath: path).lastPathComponent
            let folder = try await copy([name], of: String(path.dropLast(name.count + 1)))
            lines.append("\(match.1)\(match.2) \"\(folder.appending(path: name).path)\"")
        }
        return lines.joined(separator: "\n")
    }

    /// Copies files of a machine from its folder on the host.
    private func copy(_ names: [String], of folder: String) async throws -> URL {
        let copy = keys.appending(path: URL(filePath: folder).lastPathComponent)
        try OwnedFolder.remoteKeys(copy).create()
        for name in names {
            let content = try await connection.run("base64 \(ShellWord.quote("\(folder)/\(name)"))")
            guard let data = Data(base64Encoded: content, options: .ignoreUnknownCharacters) else {
                throw LabError("\(connection.host): \(folder)/\(name) cannot be read")
            }
            let file = copy.appending(path: name)
            try? FileManager.default.removeItem(at: file)
            guard FileManager.default.createFile(atPath: file.path, contents: data, attributes: [.posixPermissions: 0o600]) else {
                throw LabError("cannot write \(file.path)")
            }
        }
        return copy
    }

    /// The same port each time, so that open shells keep working.
    private static func port(for text: String) -> Int {
        20000 + Int(text.utf8.reduce(UInt32(17)) { $0 &* 31 &+ UInt32($1) } % 12000)
    }
}
