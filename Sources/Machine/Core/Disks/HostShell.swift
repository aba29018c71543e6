import Foundation
import Libvirt
import MachineHost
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
    /// Copying the files of many large machines takes minutes.
    private static let timeout = Duration.seconds(3600)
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
            var shell = Command("/bin/sh", ["-c", "\(Self.preamble)\nset -eu\n\(script)", "sh"] + arguments)
            shell.timeout = Self.timeout
            let direct = try await shell.run()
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
    /// The script waits until a second volume, the gate, is deleted, so it runs once however often ``ContainerMonitor`` restarts the
    /// container. Cancellation does not interrupt it, because the script cleans up after itself.
    private func runInContainer(_ script: String, _ arguments: [String]) async throws -> (status: Int?, output: String) {
        let output = try await host.perform(Self.createTemporaryVolume)
        let result: Result<String, any Error>
        do {
            let domain = try await start(script, arguments, output: output)
            result = .success(try await blocking { try Self.waitForEnd(of: domain, output: output) })
        } catch is ContainerMonitor.ImmediateExit {
            result = .success("")
        } catch {
            result = .failure(error)
        }
        try? await blocking { try output.delete() }
        var lines = try result.get().split(separator: "\n")
        guard lines.popLast() == "end" else { return (nil, lines.joined(separator: "\n")) }
        let status = lines.popLast().flatMap { Int($0) }
        return (status, lines.joined(separator: "\n"))
    }

    private func start(_ script: String, _ arguments: [String], output: StorageVolume) async throws -> Domain {
        let wrapper = """
            exec >"$0" 2>&1
            \(Self.preamble)
            \(ShellScript(PackageResources.await_gate_sh).text)
            (
            set -eu
            \(script)
            )
            printf '\\n%s\\nend\\n' "$?"
            sleep 60
            """
        let gate = try await host.perform(Self.createTemporaryVolume)
        do {
            let domain = try await ContainerMonitor.start { _ in
                try await host.perform { connection in
                    let command = ["/bin/sh", "-c", wrapper, try output.path, try gate.path] + arguments
                    return try connection.createDomain(xml: Self.xml(name: Self.temporaryName(), command: command))
                }
            }
            try await blocking { try gate.delete() }
            return domain
        } catch {
            try? await blocking { try gate.delete() }
            throw error
        }
    }

    /// Returns the container's output when its script has ended, and stops it. Blocks.
    private static func waitForEnd(of domain: Domain, output: StorageVolume) throws -> String {
        defer { try? domain.destroy() }
        let deadline = SuspendingClock.now + timeout
        while SuspendingClock.now < deadline {
            usleep(20_000)
            let text = String(decoding: try output.contents(), as: UTF8.self)
            if try text.hasSuffix(end) || ContainerMonitor.hasExited(domain) { return text }
        }
        throw CommandError.timedOut(command: "a script on the host", after: timeout)
    }

    private static func temporaryName() -> String { "swarmlab-\(UUID().uuidString.lowercased())" }

    @Sendable private static func createTemporaryVolume(_ connection: Connection) throws -> StorageVolume {
        try DiskPool.ensure(connection).pool.createVolume(
            xml: DiskPool.xml(name: temporaryName(), bytes: 1, format: "raw", mode: "0600"))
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
