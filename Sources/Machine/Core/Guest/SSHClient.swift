import Foundation
import MachineHost
import MachineModel
import PortProbing
import Processes

/// Connects to a machine with the system's `ssh`.
public struct SSHClient: Sendable {
    public var user: String
    public var host: String
    public var port: Int
    public var keyPath: String
    /// The file with the machine's host key (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"). If it is missing, the first connection
    /// creates it.
    public var knownHosts: URL
    /// True if commands share one connection. A login takes an emulated processor half a second.
    public var sharesConnection = false
    /// If false, results have no output, which only the handler of a command receives.
    public var keepsOutput = true
    /// True for a machine of libvirt. Its logins prefer X25519, because the default key exchange of OpenSSH 9 takes up to 0.3 s.
    private let isLocal: Bool
    var program = "ssh"
    /// The number of attempts to connect, and the pause between them.
    var attempts = 3
    var pause = Duration.seconds(1)

    /// - Parameter folder: the machine's folder.
    init(_ configuration: HostConfiguration, folder: URL) {
        self.init(configuration.driver, folder: folder)
        // VirtualBox forwards a port of this computer.
        if configuration.isForeign, configuration.driverName == "virtualbox" { host = "127.0.0.1" }
    }

    /// - Parameter folder: the machine's folder.
    init(_ configuration: DriverConfiguration, folder: URL) {
        user = configuration.sshUser
        host = configuration.ipAddress
        port = configuration.sshPort
        isLocal = configuration.domainUUID != nil
        // While a machine is being created, its folder has another name. The path is missing in old stores, and outdated if the store
        // was moved.
        let ownKey = folder.appending(path: "id_rsa").path
        let isOwn =
            configuration.sshKeyPath.hasSuffix("/\(configuration.machineName)/id_rsa")
            || !FileManager.default.fileExists(atPath: configuration.sshKeyPath)
        keyPath = isOwn && FileManager.default.fileExists(atPath: ownKey) ? ownKey : configuration.sshKeyPath
        knownHosts = Self.knownHosts(in: folder)
    }

    static func knownHosts(in folder: URL) -> URL { folder.appending(path: "known_hosts") }

    /// Settings (ssh_config(5)) that replace the user's own. Each machine has its own file of known hosts, because new machines reuse
    /// the addresses of removed ones.
    public static func settings(knownHosts: [URL]) -> [String] {
        let files = knownHosts.map { quote($0.path) }.joined(separator: " ")
        return [
            "ConnectionAttempts=3",
            // Includes the key exchange, which can take many seconds on a busy host.
            "ConnectTimeout=30",
            "ControlMaster=no",
            "ControlPath=none",
            "GlobalKnownHostsFile=/dev/null",
            "LogLevel=ERROR",
            "PasswordAuthentication=no",
            "ServerAliveInterval=60",
            "StrictHostKeyChecking=accept-new",
            "UserKnownHostsFile=\(files)",
        ]
    }

    /// Quotes a path for a setting of ssh, which would otherwise split it at spaces and replace tokens that begin with a percent sign.
    static func quote(_ path: String) -> String {
        "\"\(path.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("%", with: "%%"))\""
    }

    /// The settings for logging in with the machine's key.
    public var identity: [String] {
        keyPath.isEmpty ? [] : ["IdentitiesOnly=yes", "IdentityFile=\(Self.quote(keyPath))"]
    }

    /// Returns a section of an ssh_config(5) for other programs.
    public func configuration(for name: String) -> String {
        let settings =
            ["HostName=\(host)", "User=\(user)", "Port=\(port)"] + identity
            + Self.settings(knownHosts: [knownHosts]).filter { !$0.hasPrefix("Control") }
        let lines = settings.map { "    " + $0.replacing("=", with: " ", maxReplacements: 1) }
        return (["Host \(name)"] + lines).joined(separator: "\n")
    }

    /// The arguments for `ssh` and `scp` with these settings.
    public static func options(knownHosts: [URL]) -> [String] {
        ["-F", "/dev/null"] + settings(knownHosts: knownHosts).flatMap { ["-o", $0] }
    }

    /// Returns an `ssh` command that ends with the given words: options for ssh (`-L …`) or a remote command.
    ///
    /// - Throws: `MachineError.failed` if other users can read the key.
    public func command(_ words: [String] = []) throws -> Command {
        try checkKey()
        let identity = (identity + (isLocal ? ["KexAlgorithms=^curve25519-sha256"] : [])).flatMap { ["-o", $0] }
        return Command(
            program, Self.options(knownHosts: [knownHosts]) + ["\(user)@\(host)"] + identity + ["-p", String(port)] + words)
    }

    /// Runs a command on the machine. Repeats a connection that could not be made, because the command has not started then.
    ///
    /// - Throws: `SSHFailure` with the reason if there is no connection; the errors of `Command.run`.
    public func run(
        _ remote: String, input: Data? = nil, timeout: Duration? = nil,
        output: (@Sendable (Processes.OutputStream, Data) -> Void)? = nil
    ) async throws -> CommandResult {
        let log = FileManager.default.temporaryDirectory.appending(path: "ssh-\(UUID().uuidString).log")
        defer { try? FileManager.default.removeItem(at: log) }
        // Linux limits an argument to 128 KiB. The shell on the machine reads a longer command from its standard input.
        let isLong = remote.utf8.count > 100_000
        var command = try command([isLong ? "eval \"$(head -c \(remote.utf8.count))\"" : remote])
        // ssh uses the first value of a setting. This log level records the login. Attempts are repeated here.
        command.arguments =
            ["-E", log.path, "-o", "LogLevel=VERBOSE", "-o", "ConnectionAttempts=1"] + sharingOptions + command.arguments
        command.keepsOutput = keepsOutput
        command.input = isLong ? Data(remote.utf8) + (input ?? Data()) : input
        let deadline = timeout.map { SuspendingClock.now + $0 }
        // If the shared connection is broken, ssh logs in by itself.
        let mayBeConnected = socket.map { FileManager.default.fileExists(atPath: $0.path) } ?? false
        var attempt = 0
        while true {
            attempt += 1
            command.timeout = deadline.map { max($0 - SuspendingClock.now, .milliseconds(1)) }
            let result = try await command.run(output: output)
            // The remote command can have this status, too.
            guard result.status == 255 else { return result }
            let reader = try? FileHandle(forReadingFrom: log)
            let text = String(decoding: (try? reader?.read(upToCount: 1 << 16)) ?? Data(), as: UTF8.self)
            // A command on the shared connection logs nothing.
            guard !(mayBeConnected && text.isEmpty), let failure = SSHFailure(host: host, log: text, knownHosts: knownHosts)
            else { return result }
            guard !failure.isFinal, attempt < attempts else { throw failure }
            try? FileManager.default.removeItem(at: log)
            try await Task.sleep(for: pause)
        }
    }

    /// Returns true if the host's SSH server answers.
    func isAnswered(within timeout: Duration) async -> Bool {
        var client = self
        client.attempts = 1
        do {
            _ = try await client.run("true", timeout: timeout)
            return true
        } catch CommandError.timedOut {
            // A login takes many seconds on a busy host, but not the connection.
            return await TCPProbe.connects(host: host, port: port, timeout: .seconds(2))
        } catch { return (error as? SSHFailure)?.isFinal ?? false }
    }

    /// Throws if other users can read the key.
    public func checkKey() throws {
        guard !keyPath.isEmpty else { return }
        guard let mode = try? FileManager.default.attributesOfItem(atPath: keyPath)[.posixPermissions] as? Int else {
            throw MachineError.failed("there is no SSH key at \(keyPath)")
        }
        guard mode & 0o077 == 0 else {
            throw MachineError.failed(
                "permissions 0\(String(mode, radix: 8)) for '\(keyPath)' are too open: chmod 600 '\(keyPath)'")
        }
    }

    /// Creates a key pair, `path` and `path.pub`. docker-machine's keys are RSA keys, which take up to seconds to create.
    public static func makeKey(at path: String) async throws {
        try await Command("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", path]).output()
    }

    /// Creates an SSH host key for a machine, and records its public part for later connections. The private key does not remain on
    /// this host.
    static func makeHostKey(in folder: URL, address: String) async throws -> GuestIdentity.SSHHostKey {
        let file = folder.appending(path: "ssh_host_key")
        let publicFile = folder.appending(path: "ssh_host_key.pub")
        defer { for made in [file, publicFile] { try? FileManager.default.removeItem(at: made) } }
        try await Command("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file.path]).output()
        let key = GuestIdentity.SSHHostKey(
            privateKey: try String(contentsOf: file, encoding: .utf8),
            publicKey: try String(contentsOf: publicFile, encoding: .utf8))
        try Data("\(address) \(key.publicKey)".utf8).writePrivately(to: knownHosts(in: folder))
        return key
    }
}

extension SSHClient {
    /// The socket of the shared connection; nil if every command logs in by itself.
    private var socket: URL? {
        let socket = knownHosts.deletingLastPathComponent().appending(path: "ssh")
        // ssh appends 17 characters for a moment, and the path of a socket may have at most 107 bytes.
        return sharesConnection && socket.path.utf8.count <= 90 ? socket : nil
    }

    /// Options that make a command use the shared connection, or open it. ssh keeps it open for a minute after the last command.
    private var sharingOptions: [String] {
        guard let socket else { return [] }
        return ["ControlMaster=auto", "ControlPersist=60", "ControlPath=\(Self.quote(socket.path))"]
            .flatMap { ["-o", $0] }
    }

    /// Ends the shared connection as soon as its present commands have ended. A machine whose memory is saved or restored must have none,
    /// because it would neither answer nor refuse it.
    public func endSharedConnection() async {
        var client = self
        client.sharesConnection = true
        guard let socket = client.socket, FileManager.default.fileExists(atPath: socket.path), var command = try? command() else {
            return
        }
        command.arguments = client.sharingOptions + ["-O", "stop"] + command.arguments
        command.timeout = .seconds(5)
        _ = try? await command.run()
        try? FileManager.default.removeItem(at: socket)
    }
}
