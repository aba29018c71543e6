import Foundation
import Processes

/// The files that provisioning changes, as they were before. After a failure they are restored, so that an existing host keeps its engine
/// and its name.
struct GuestSettings: Sendable, Equatable {
    /// The content of each file that exists and is not empty.
    private var files: [String: String] = [:]
    /// True if a TLS proxy is in front of the engine, as in our image. Other engines serve TLS themselves.
    var hasTLSProxy = true

    /// The content of `daemon.json`.
    var daemon: String? {
        get { files[DaemonFile.path] }
        set { files[DaemonFile.path] = newValue }
    }

    /// This program's drop-in for the engine's unit.
    static let dropInPath = "/etc/systemd/system/docker.service.d/10-machine.conf"
    static let paths = [DaemonFile.path, dropInPath, "/etc/hostname", "/etc/hosts", DaemonFile.copyPath]

    static let script = ShellScript(PackageResources.read_settings_sh).text(with: paths)

    init() {}

    /// Parses the output of ``script``.
    init(output: String) {
        let lines = output.split(separator: "\n", omittingEmptySubsequences: false)
        for (path, line) in zip(Self.paths, lines) {
            guard let data = Data(base64Encoded: String(line)), !data.isEmpty else { continue }
            files[path] = String(decoding: data, as: UTF8.self)
        }
        hasTLSProxy = lines.count > Self.paths.count && lines[Self.paths.count] == "proxy"
    }

    /// Writes the files back, and restarts the engine if they were different.
    var restoringScript: String {
        let lines = Self.paths.map { path in
            files[path].map { ProvisioningScript.put(0o644, path, $0) } ?? "if [ -e \(path) ]; then rm \(path); changed=1; fi"
        }
        return ProvisioningScript.program(lines + ["restart_if_changed"])
    }
}
