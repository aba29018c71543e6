import Basics
import Foundation
import MachineFolders
import MachineHost
import MachineModel
import Processes

/// The folders of this computer that a machine has mounted.
///
/// The machine runs sshfs, and a process on this computer connects to it and serves the files (``SFTPServer``). The mount holds no state
/// of the host, so it survives checkpoints and suspension: QEMU cannot save a machine with virtiofs or 9p.
public struct SharedFolders: Sendable {
    private let machine: Machine
    private var folders: [PathPair] { machine.configuration.driver.folders ?? [] }

    public init(_ machine: Machine) { self.machine = machine }

    /// The folder for our programs. Scripts recognize the guest image by the first one.
    private var helpers: String { machine.configuration.driver.system == nil ? "/usr/lib/swarmlab" : "/usr/local/lib/swarmlab" }
    /// The path of `share-folder.sh`.
    private var helper: String { "\(helpers)/share-folder" }

    /// Mounts the folders in a new machine, now and before each start of its engine.
    func mount() async throws {
        for (number, folder) in folders.enumerated() {
            let (name, path) = ("shared-folder-\(number).service", SystemdWord.quote(folder.guest))
            let unit = """
                [Unit]
                Description=A folder of the host
                Before=docker.service

                [Service]
                Type=forking
                Environment=\(SystemdWord.quote("LOGIN=\(machine.configuration.driver.sshUser)"))
                ExecStart=/bin/sh \(helper) mount \(number) \(path) \(folder.isReadOnly ? "ro" : "rw") \(folder.hasLocalLocks ? "local" : "refused")
                ExecStop=-/usr/bin/umount --lazy \(path)
                Restart=on-failure

                [Install]
                WantedBy=multi-user.target

                """
            let script = ProvisioningScript.program([
                "command -v sshfs >/dev/null || { echo 'this guest image is too old: leave --image out' >&2; exit 1; }",
                "mkdir -p \(helpers)",
                ProvisioningScript.put(
                    0o644, "\(helpers)/refuse-locks", String(decoding: PackageResources.refuse_locks_py, as: UTF8.self)),
                ProvisioningScript.put(0o755, helper, "#!/bin/sh\n" + ShellScript(PackageResources.share_folder_sh).text),
                ProvisioningScript.put(0o644, "/etc/systemd/system/\(name)", unit), "systemctl enable -q --no-reload \(name)",
                "systemctl start \(name) || { journalctl -u \(name) -n 5 -o cat >&2; exit 1; }", "sync -f /etc",
            ])
            try await machine.driver.shell().check(script, doing: "mounting \(folder.guest)")
        }
    }

    // MARK: - The server

    private var process: BackgroundProcess {
        BackgroundProcess(
            pidFile: machine.folder.appending(path: "folders.pid"), logFile: machine.folder.appending(path: "folders.log"),
            mark: arguments.joined(separator: "\0") + "\0")
    }

    private var arguments: [String] { ["--storage-path", machine.store.root.path, "share", machine.name] }

    /// Starts a new server. The connections of a former one mean nothing to a machine that has started, or was rewound.
    func startServer() async throws {
        guard !folders.isEmpty else { return }
        await stopServer()
        try await process.start(try BackgroundProcess.program(for: "sharing folders"), arguments)
    }

    func stopServer() async { await process.stop() }

    /// Held by each server, including one that the user runs in the foreground.
    private var serverLock: URL { machine.folder.appending(path: "folders.lock") }

    /// True if the machine has folders, and no process serves them.
    private var lacksServer: Bool { !folders.isEmpty && process.id == nil && (try? FileLock.tryAcquire(serverLock)) != nil }

    /// The reason why the folders of a running machine hang; nil if they have a server.
    public var problem: String? {
        lacksServer
            ? "the server of its shared folders has ended: \"\(Program.name) start \(machine.name)\" starts it again" : nil
    }

    /// Starts the server of a running machine if it has ended, and returns true then.
    @discardableResult
    public func revive() async throws -> Bool {
        guard lacksServer else { return false }
        let lock = try await FileLock.acquire(machine.folder.appending(path: "folders.start"))
        defer { withExtendedLifetime(lock) {} }
        guard lacksServer else { return true }
        try await startServer()
        await waitUntilConnected()
        return true
    }

    /// Waits for sshfs to leave a former server. Its first request may still go there, and fails then.
    func waitUntilConnected() async {
        let script = #"for folder; do stat -f "$folder" || stat -f "$folder"; done"#
        _ = try? await SSHShell(client: machine.ssh).run(
            ShellWord.quote(all: ["sh", "-c", script, "sh"] + folders.map(\.guest)), timeout: .seconds(30))
    }

    /// Serves the folders of a machine that is being created, while a function runs.
    func whileServing(_ body: () async throws -> Void) async throws {
        try await startServer()
        do { try await body() } catch {
            await stopServer()
            throw error
        }
        await stopServer()
    }

    /// Serves the folders as long as the machine is on.
    public func serve() async throws {
        guard !folders.isEmpty else {
            throw MachineError.failed(
                "\"\(machine.name)\" has no shared folder: \"\(Program.name) create --share\" gives a new machine one")
        }
        try await machine.requireRunning()
        let lock = try await FileLock.acquire(serverLock, isShared: true)
        defer { withExtendedLifetime(lock) {} }
        // The machine has applied its own mask.
        umask(0)
        try await withThrowingTaskGroup { group in
            for (number, folder) in folders.enumerated() { group.addTask { try await serve(folder, number: number) } }
            try await group.waitForAll()
        }
    }

    private func serve(_ folder: PathPair, number: Int) async throws {
        var command = try machine.ssh.command(["sudo -n \(helper) attach \(number)"])
        // A machine that reboots does not close its connections.
        command.arguments = ["-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=12"] + command.arguments
        // A machine that reboots is off for a moment.
        var checksWhileOff = 0
        while FileManager.default.fileExists(atPath: machine.folder.path), checksWhileOff < 5 {
            let isOn: Bool
            do { isOn = [.running, .paused].contains(try await machine.stateIfPresent()) } catch {
                // The machine runs on without libvirt.
                isOn = true
            }
            checksWhileOff = isOn ? 0 : checksWhileOff + 1
            if isOn { try await converse(with: command, about: folder) }
            try await Task.sleep(for: .seconds(1))
        }
    }

    /// Answers the requests that a command prints, until it ends.
    private func converse(with command: Command, about folder: PathPair) async throws {
        let (ssh, requests, responses) = (Process(), Pipe(), Pipe())
        (ssh.executableURL, ssh.arguments) = (URL(filePath: "/usr/bin/env"), [command.executable] + command.arguments)
        // The machine could fill this computer's disk with errors.
        (ssh.standardInput, ssh.standardOutput, ssh.standardError) = (responses, requests, FileHandle.nullDevice)
        try ssh.run()
        defer { if ssh.isRunning { kill(ssh.processIdentifier, SIGKILL) } }
        try await withTaskCancellationHandler {
            try await blocking {
                SFTPServer(ConfinedFolder(path: folder.host), isReadOnly: folder.isReadOnly).serve(
                    requests.fileHandleForReading, responses.fileHandleForWriting)
            }
        } onCancel: { [id = ssh.processIdentifier] in
            kill(id, SIGKILL)
        }
    }
}
