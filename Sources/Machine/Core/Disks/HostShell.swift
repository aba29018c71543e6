import Foundation
import Libvirt
import MachineModel
import Processes

/// Runs shell scripts as root on this computer.
///
/// Everybody who may use libvirt can do so: a container of libvirt's LXC driver can have this computer's own files.
struct HostShell: Sendable {
    /// libvirt's driver for containers.
    let host: LibvirtHost

    /// The last line of the output of a script that has ended.
    private static let end = "\nend\n"
    private static let preamble =
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n"
        + ShellScript(PackageResources.enter_profile_sh).text

    /// - Parameters:
    ///   - script: for `sh`. It ends with the first command that fails.
    ///   - arguments: `$1` and so on, which the shell does not interpret.
    ///   - what: the action, for error messages.
    /// - Returns: the script's output.
    /// - Throws: `MachineError.failed` with that output if it fails.
    @discardableResult
    func run(_ script: String, _ arguments: [String], doing what: String) async throws -> String {
        let result: (status: Int?, output: String)
        if geteuid() == 0 {
            let direct = try await Command("/bin/sh", ["-c", "\(Self.preamble)\nset -eu\n\(script)", "sh"] + arguments).run()
            result = (Int(direct.status), direct.errorText + direct.text)
        } else {
            result = try await runInContainer(script, arguments)
        }
        guard result.status != 0 else { return result.output }
        let output = result.output.trimmingCharacters(in: .whitespacesAndNewlines).suffix(2000)
        let end = result.status.map { "its script has ended with status \($0)" } ?? "libvirt's container ended early"
        throw MachineError.failed("\(what) failed: \(output.isEmpty ? end : String(output))")
    }

    /// Removes folders with files that belong to root.
    func removeFolders(_ paths: [String]) async throws {
        try await run(#"rm -rf -- "$@""#, paths, doing: "removing \(paths.joined(separator: ", "))")
    }

    /// Runs a script in a container that exists only meanwhile. A volume receives its output, then its exit status and ``end``.
    ///
    /// libvirt can fail to notice the start or the end of a container that runs only for milliseconds. So the container waits until this
    /// method stops it. Cancellation does not interrupt it, because the script cleans up after itself.
    private func runInContainer(_ script: String, _ arguments: [String]) async throws -> (status: Int?, output: String) {
        let name = "swarmlab-\(UUID().uuidString.lowercased())"
        let wrapper = "exec >\"$0\" 2>&1\n\(Self.preamble)\n(\nset -eu\n\(script)\n)\nprintf '\\n%s\\nend\\n' \"$?\"\nsleep 60"
        return try await host.perform { connection in
            let output = try DiskPool.ensure(connection).pool.createVolume(
                xml: DiskPool.xml(name: name, bytes: 1, format: "raw", mode: "0600"))
            defer { try? output.delete() }
            let command = ["/bin/sh", "-c", wrapper, try output.path] + arguments
            let domain = try connection.createDomain(xml: Self.xml(name: name, command: command))
            defer { try? domain.destroy() }
            var text = ""
            repeat {
                usleep(20_000)
                text = String(decoding: try output.contents(), as: UTF8.self)
            } while try !text.hasSuffix(Self.end) && domain.isActive
            var lines = text.split(separator: "\n")
            guard lines.popLast() == "end" else { return (nil, lines.joined(separator: "\n")) }
            let status = lines.popLast().flatMap { Int($0) }
            return (status, lines.joined(separator: "\n"))
        }
    }

    /// The domain of a container with this computer's files. It needs `mknod` to copy the engine's device files.
    static func xml(name: String, command: [String]) -> String {
        """
        <domain type='lxc'>
          <name>\(XMLText.escape(name))</name>
          <memory unit='MiB'>1024</memory>
          <os>
            <type>exe</type>
            <init>\(XMLText.escape(command[0]))</init>
            \(command.dropFirst().map { "<initarg>\(XMLText.escape($0))</initarg>" }.joined())
          </os>
          <features><capabilities policy='allow'><mknod state='on'/></capabilities></features>
          <devices>
            <filesystem type='mount'><source dir='/'/><target dir='/'/></filesystem>
            <console type='pty'/>
          </devices>
        </domain>
        """
    }
}
