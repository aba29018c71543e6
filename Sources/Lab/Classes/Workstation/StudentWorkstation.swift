import Foundation
import LabCore
import LabFile
import MachineHost
import Processes

/// A further machine in a student's lab that plays the student's own computer, so that no shell of a student runs on the host.
///
/// It is created when it is first needed. It has the certificates of this lab's engines, and its `docker-machine` and `lab` ask a
/// ``CommandBroker`` through SSH.
public actor StudentWorkstation: Workstation {
    private let lab: Workspace
    private nonisolated let name: String
    /// The ID of the machine that is ready.
    private var prepared: String?
    private var preparation: Task<Void, any Error>?
    private var broker: Task<Void, any Error>?
    private var language = "en"

    private static let session = "/home/docker/.lab-session"
    private static let startUpFile = "/home/docker/.lab-start"

    init(_ lab: Workspace) {
        self.lab = lab.quiet
        name = lab.topology.machine("workstation") == nil ? "workstation" : "lab-workstation"
    }

    deinit { broker?.cancel() }

    public func run(
        _ command: String, isStrict: Bool, changesSession: Bool, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await prepare()
        let arguments = [
            Self.session, changesSession ? "" : "copy", isStrict ? HostSession.strictness : "", command, HostSession.wrapper,
        ]
        let script = ShellScript(PackageResources.workstation_step_sh).text(with: arguments)
        return try await lab.fleet.shells.run(script, on: name, input: input, timeout: timeout, output: output)
    }

    /// Returns the command that opens the student's shell.
    public func shell() async throws -> Processes.Command {
        // An undo may be replacing all machines.
        let lock = try await lab.waitForLock()
        defer { lock.release() }
        try await prepare()
        return try await lab.studentSSH(to: name, options: ["-t"], command: "exec bash --rcfile \(Self.startUpFile) -i")
    }

    /// Refuses commands in this language from now on.
    public func use(language: String) { self.language = language }

    /// Ends the connection to the host. The next command opens it again.
    public func disconnect() {
        broker?.cancel()
        (broker, prepared) = (nil, nil)
    }

    private func prepare() async throws {
        if let preparation { return try await preparation.value }
        // A check that the student interrupts does not take the machine with it.
        let task = Task { try await bringUp() }
        preparation = task
        defer { preparation = nil }
        try await task.value
    }

    private func bringUp() async throws {
        let present = try await lab.fleet.lifecycle.machines()
        let machine = present.first { $0.name == name }
        if let machine, machine.state == .running, machine.id ?? name == prepared { return }
        disconnect()
        if machine?.state == nil {
            try await create(in: present.lazy.compactMap(\.network).first)
        } else if machine?.state != .running {
            try await lab.fleet.power.start(name)
        }
        let files = try ["ca", "cert", "key"].map {
            try Data(
                contentsOf: MachineStore(root: lab.store.folder.deletingLastPathComponent()).certificates.appending(
                    path: "\($0).pem"))
        }
        let start = HostSession.startUpFile(state: Self.session, direct: []) + #"PS1='student:\w$ '"#
        let contents = (files + [Data(PackageResources.workstation_py), Data(start.utf8)]).map { $0.base64EncodedString() }
        let script = ShellScript(PackageResources.workstation_setup_sh).text(
            with: [CommandBroker.store, Self.startUpFile] + contents + lab.topology.machines.map(\.name))
        let result = try await lab.fleet.shells.run("bash -s", on: name, input: Data(script.utf8), timeout: .seconds(120)) {
            _, _ in
        }
        guard result.succeeded else { throw LabError("cannot prepare the student's own shell: \(result.errorText.quoted())") }
        try await PeerLogins(lab).update()
        let commands = CommandBroker(lab: lab, workstation: name) { [weak self] in await self?.language ?? "en" }
        broker = Task { try await Self.serve(commands) }
        prepared = try await lab.fleet.lifecycle.machines().first { $0.name == name }?.id ?? name
    }

    private func create(in network: String?) async throws {
        try lab.adopt(machine: name)
        var machine = TopologyMachine(name: name, role: .none)
        machine.request.memoryMiB = Self.memory
        var request = lab.request(for: machine)
        request.network = request.network ?? network
        try await lab.fleet.lifecycle.remove(name)
        try await lab.fleet.lifecycle.create(request) { _ in }
    }

    /// In MiB.
    static let memory = 512

    private static func serve(_ broker: CommandBroker) async throws {
        try await broker.run { port in
            // A rewind ends the connection.
            while true {
                let socket = "/tmp/lab-\(UUID().uuidString).sock"
                let script = ShellScript(PackageResources.workstation_tunnel_sh).text(with: [socket])
                let options = ["-R", "\(socket):127.0.0.1:\(port)"]
                if let ssh = try? await broker.lab.studentSSH(to: broker.workstation, options: options, command: script) {
                    // The machine must not fill the host's memory with output.
                    var quiet = Processes.Command(
                        "sh", ["-c", #"exec "$@" >/dev/null 2>&1"#, "sh", ssh.executable] + ssh.arguments)
                    quiet.input = Data(broker.key.utf8)
                    _ = try? await quiet.run()
                }
                try await Time.sleep(for: .seconds(1))
            }
        }
    }
}

extension Workspace {
    /// Returns an `ssh` command for a student, who may be a stranger.
    public func studentSSH(to machine: String, options: [String] = [], command: String? = nil) async throws -> Processes.Command {
        let lines = try await fleet.shells.sshConfiguration(of: machine).split(separator: "\n").dropFirst()
        // The escape character of ssh could open connections from this computer.
        let settings =
            ["EscapeChar none", "ServerAliveInterval 15", "ControlPath none"]
            + lines.map { $0.trimmingCharacters(in: .whitespaces) }
        var ssh = Processes.Command(
            "ssh", ["-F", "/dev/null"] + settings.flatMap { ["-o", $0] } + options + [machine] + [command].compactMap(\.self))
        ssh.environment["TERM"] = "xterm-256color"
        return ssh
    }
}
