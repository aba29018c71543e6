import Foundation
import LabFile
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// A connection to another computer, made by `ssh` with the user's own settings and keys. All commands share it, so that only the first
/// one asks for a password, and the others start at once. It also carries the ports of labs.
public struct HostConnection: Sendable {
    public let host: RemoteHost
    private let socket: String?

    /// - Parameter environment: of the user.
    public init(_ host: RemoteHost, environment: [String: String] = ProcessInfo.processInfo.environment) {
        self.host = host
        socket = Self.socketFolder(environment).map { "\($0)/%C" }
    }

    /// The time for which an unused connection stays.
    private static let idleTimeout = "12h"

    /// Returns a private folder with a short path, because paths of sockets are limited to 100 bytes; nil if there is none.
    private static func socketFolder(_ environment: [String: String]) -> String? {
        let runtime = environment["XDG_RUNTIME_DIR"].flatMap { $0.count < 40 && access($0, W_OK) == 0 ? $0 : nil }
        let folder = runtime.map { "\($0)/swarmlab" } ?? "/tmp/swarmlab-\(getuid())"
        mkdir(folder, 0o700)
        var status = stat()
        // Another user could have made a folder of this name in /tmp.
        guard lstat(folder, &status) == 0, status.st_mode & S_IFMT == S_IFDIR, status.st_uid == getuid(),
            status.st_mode & 0o77 == 0
        else { return nil }
        return folder
    }

    private var sharing: [String] { socket.map { ["-o", "ControlPath=\($0)"] } ?? [] }

    /// Gives the host the upstream and the login with which this computer fetches images, if it has any.
    ///
    /// - Parameter root: the machine store on this computer.
    public func shareRegistrySettings(of root: URL, environment: [String: String]) async throws {
        guard let settings = try RegistrySettings.exported(store: MachineStore(root: root), environment: environment) else {
            return
        }
        let script = ShellScript(PackageResources.put_setting_sh).text(with: [RegistrySettings.fileName])
        try await run(script, input: settings, within: .seconds(20))
    }

    /// Installs Swarmlab on the host, with the user's terminal for sudo's password.
    ///
    /// - Parameters:
    ///   - packages: files of this computer. Without them, the host downloads `version` from `releases`.
    ///   - note: receives the progress.
    public func install(_ packages: [String], version: String, releases: String, note: (String) -> Void) async throws {
        let folder = try await run("mktemp -d")
        for (number, file) in packages.enumerated() {
            note("Sending \(file)")
            guard let content = try? Data(contentsOf: URL(filePath: file), options: .mappedIfSafe) else {
                throw LabError("cannot read \(file)")
            }
            try await run("cat >\(ShellWord.quote("\(folder)/\(number).deb"))", input: content, within: .seconds(1800))
        }
        let script = ShellScript(PackageResources.install_sh).text(
            with: [folder] + (packages.isEmpty ? [releases, version] : []))
        guard try await command(script, options: isatty(STDIN_FILENO) == 1 ? ["-tt"] : []).runAttached() == 0 else {
            throw LabError("Swarmlab was not installed on \(host); see above")
        }
        // The old connection does not have the new group.
        try await close()
        try await open(asks: true)
    }

    // MARK: Connecting

    /// Connects, unless a connection exists.
    ///
    /// - Parameter asks: whether `ssh` may ask the user for a password, or about an unknown host.
    /// - Throws: ``LabError`` with the reason of `ssh`.
    public func open(asks: Bool) async throws {
        guard socket != nil, try await answer(to: ":") == nil else { return }
        try await connect(asks: asks)
    }

    /// Connects, unless a connection exists, and asks the host something, in one request if possible.
    ///
    /// - Parameter question: a short shell script.
    /// - Returns: its standard output.
    func open(asks: Bool, question: String) async throws -> String {
        if socket != nil {
            if let answer = try await answer(to: question) { return answer }
            try await connect(asks: asks)
        }
        return try await run(question, within: .seconds(20))
    }

    private func connect(asks: Bool) async throws {
        let log = FileManager.default.temporaryDirectory.appending(path: "lab-ssh-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: log) }
        // The connection outlives this command, so it must not keep its output open.
        let options =
            sharing + ["-o", "ControlMaster=yes", "-o", "ControlPersist=\(Self.idleTimeout)", "-o", "ServerAliveInterval=15"] + [
                "-o", "ServerAliveCountMax=4", "-o", "ConnectTimeout=10", "-o", "BatchMode=\(asks ? "no" : "yes")",
            ]
        let command = Command(
            "sh", ["-c", #"log=$1; shift; exec ssh -f -N "$@" >/dev/null 2>"$log""#, "sh", log.path] + options + host.destination)
        let status = asks ? try await command.runAttached() : try await command.run().status
        guard status != 0 else { return }
        let lines = (try? String(contentsOf: log, encoding: .utf8))?.split(whereSeparator: \.isNewline)
        let reason = String(lines?.last ?? "")
        throw LabError("cannot connect to \(host): \(reason.printableLine)\nTry it with: ssh \(host)")
    }

    /// Returns nil if no connection exists, or it does not work. One that does not answer is closed: after an interruption of the network, it
    /// would hang for up to a minute, while a new one works at once.
    private func answer(to question: String) async throws -> String? {
        guard try await Command("ssh", sharing + ["-O", "check"] + host.destination).run().succeeded else { return nil }
        var command = command(question)
        command.timeout = .seconds(8)
        do { return try await command.output() } catch CommandError.failed { return nil } catch CommandError.timedOut {
            try await close()
            return nil
        }
    }

    /// Ends the connection, and with it all forwarded ports.
    public func close() async throws {
        guard socket != nil else { return }
        _ = try await Command("ssh", sharing + ["-O", "exit"] + host.destination).run()
    }

    // MARK: Commands

    /// Returns a command that runs a shell script on the host.
    ///
    /// - Parameter options: further options of `ssh`, such as `-tt` for a terminal.
    public func command(_ script: String, options: [String] = []) -> Command {
        Command(
            "ssh", sharing + ["-o", "LogLevel=ERROR"] + options + host.destination + ["exec sh -c \(ShellWord.quote(script))"])
    }

    /// Runs a shell script on the host.
    ///
    /// - Returns: the standard output without the trailing newline.
    /// - Throws: ``LabError`` if the script fails, or the host does not answer.
    @discardableResult
    public func run(_ script: String, input: Data? = nil, within timeout: Duration = .seconds(60)) async throws -> String {
        var command = self.command(script)
        command.input = input
        command.timeout = timeout
        do { return try await command.output() } catch CommandError.failed(_, let status, let message) {
            throw LabError("\(host): \(message.isEmpty ? "exit status \(status)" : message.printable)")
        } catch CommandError.timedOut {
            throw LabError("\(host) has not answered for \(timeout.brief)")
        }
    }

    // MARK: Files

    /// Sends files of a folder here.
    ///
    /// - Parameters:
    ///   - files: paths relative to `folder`.
    ///   - script: reads a compressed archive.
    /// - Returns: what the script prints.
    func send(_ files: [String], in folder: URL, to script: String) async throws -> String {
        let receive = command(script)
        var pipe = Command(
            "bash",
            [
                "-c", #"set -o pipefail; tar -C "$0" --no-recursion --null --files-from=- -czf - | "$@""#, folder.path,
                receive.executable,
            ])
        pipe.arguments += receive.arguments
        pipe.input = Data(files.joined(separator: "\0").utf8)
        do { return try await pipe.output() } catch CommandError.failed(_, _, let message) {
            throw LabError("cannot send \(folder.path) to \(host): \(message.printable)")
        }
    }

    /// Receives files into a folder here.
    ///
    /// - Parameter script: prints a compressed archive.
    func receive(_ script: String, into folder: URL) async throws {
        let send = command(script)
        let pipe = Command(
            "bash", ["-c", #"set -o pipefail; "$@" | tar -C "$0" -xzf -"#, folder.path, send.executable] + send.arguments)
        do { try await pipe.output() } catch CommandError.failed(_, _, let message) {
            throw LabError("cannot get files from \(host): \(message.printable)")
        }
    }

    // MARK: Ports

    /// Lets a port of this computer lead to one that the host reaches, for as long as the connection stays.
    ///
    /// - Parameters:
    ///   - preferred: the port here, if it is free.
    ///   - address: `ADDRESS:PORT`, as seen from the host.
    /// - Returns: the port at 127.0.0.1.
    public func forward(preferred: Int, to address: String) async throws -> Int {
        guard socket != nil else {
            throw LabError("cannot share a connection to \(host): set XDG_RUNTIME_DIR to a folder that only you can read")
        }
        // Others have the preferred port on a computer with several users.
        for port in [preferred] + (0..<10).map({ _ in Int.random(in: 20000..<32000) }) {
            let arguments = ["-O", "forward", "-L", "127.0.0.1:\(port):\(address)"] + host.destination
            if try await Command("ssh", sharing + arguments).run().succeeded { return port }
        }
        throw LabError("cannot forward a port to \(address) on \(host)")
    }

    /// Ends the forwarding of a port.
    public func endForward(_ port: Int, to address: String) async throws {
        _ = try await Command(
            "ssh", sharing + ["-O", "cancel", "-L", "127.0.0.1:\(port):\(address)"] + host.destination
        ).run()
    }

    /// Options with which `ssh` reaches machines of the host through this connection.
    public var proxyCommand: String {
        (["ssh"] + sharing + ["-o", "LogLevel=ERROR", "-W", "[%h]:%p"] + host.destination).map { word in
            // %C belongs to the inner ssh.
            ShellWord.quote(word.replacing("%C", with: "%%C"))
        }.joined(separator: " ")
    }
}
