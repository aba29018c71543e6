import Foundation
import LabCore
import LabFile
import LabHosts
import MachineCore
import MachineHost
import PortProbing
import Processes

/// A computer with labs of a class: another one, through SSH, or this one.
public struct ClassHost: Sendable {
    public let name: String
    /// Nil for this computer.
    public let connection: HostConnection?
    private let environment: [String: String]

    /// - Parameters:
    ///   - root: the machine store on this computer.
    ///   - program: the path of `lab` on this computer.
    public init?(_ name: String, root: URL, program: URL, environment: [String: String]) {
        guard let host = RemoteHost(name) else { return nil }
        self.name = name
        connection = name == "localhost" ? nil : HostConnection(host, environment: environment)
        self.environment = [
            "MACHINE_STORAGE_PATH": root.path,
            "PATH": "\(program.deletingLastPathComponent().path):\(environment["PATH"] ?? "/usr/bin:/bin")",
        ]
    }

    private static func script(_ action: String, _ name: String) -> String {
        ShellScript(PackageResources.class_sh).text(with: [action, name])
    }

    /// Runs a shell script there.
    @discardableResult
    public func run(_ script: String, input: Data? = nil, within timeout: Duration = .seconds(20)) async throws -> String {
        if let connection { return try await connection.run(script, input: input, within: timeout) }
        var command = Command("sh", ["-c", script])
        command.environment = environment.mapValues { $0 }
        command.input = input
        command.timeout = timeout
        return try await command.output()
    }

    public func report() async throws -> HostReport? {
        if let connection { return try await HostReport.ask(connection) }
        return try await HostReport.ofThisComputer()
    }

    /// Returns the name that students most likely can use: the first one in the certificate, or the host's address for SSH.
    ///
    /// - Parameter certificate: a PEM file there.
    public func publicName(certificate: String?) async -> String? {
        if let certificate, let text = try? await run("head -c 65536 \(ShellWord.quote(certificate))"),
            let name = CertificateFiles.hostNames(inPEM: text).first(where: Self.isPublicName)
        {
            return name
        }
        guard let connection, let settings = try? await Command("ssh", ["-G"] + connection.host.destination).output() else {
            return nil
        }
        // An alias means nothing on other computers, and neither does a host behind another one.
        guard !settings.contains(#/(?m)^proxy(jump|command) /#), let name = settings.firstMatch(of: #/(?m)^hostname (\S+)$/#)?.1
        else { return nil }
        return Self.isPublicName(String(name)) ? String(name) : nil
    }

    /// Returns false for patterns, for names of the own computer, and for short names, which may stand only in this one's /etc/hosts.
    static func isPublicName(_ name: String) -> Bool {
        name.wholeMatch(of: #/[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+/#) != nil && !name.hasPrefix("127.")
            && !name.hasPrefix("localhost.")
    }

    /// Returns true if a program there listens on a TCP port.
    public func isTaken(port: Int) async throws -> Bool {
        let listener = "^ *[0-9]+: [0-9A-F]+:\(String(format: "%04X", port)) [0-9A-F:]+ 0A "
        return try await !run("grep -Ehs '\(listener)' /proc/net/tcp /proc/net/tcp6 || :").isEmpty
    }

    /// Makes a lab file and the files that it names available there.
    ///
    /// - Parameters:
    ///   - further: other files and folders to send.
    ///   - warn: receives a sentence for each file of the host that has to make way.
    /// - Returns: the path of the lab file there.
    public func send(_ lab: URL, with further: [URL], warn: @escaping @Sendable (String) -> Void = { _ in }) async throws
        -> String
    {
        guard let connection else { return lab.path }
        let remote = try await RemoteLab(connection, folder: lab.deletingLastPathComponent(), environment: [:], warn: warn)
        let named = NamedFiles(of: try TopologyReader.read(file: lab).topology, file: lab)
        return try await remote.path(of: lab, needing: named.all + further, contexts: named.contexts)
    }

    /// Tells the host what to do, and starts `lab class serve` if it does not run.
    public func apply(_ roster: ClassRoster) async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        try await run(Self.script("apply", roster.name), input: try encoder.encode(roster))
    }

    /// Nil if the host has not reported anything yet.
    public func status(of name: String) async throws -> ClassStatus? {
        let text = try await run(Self.script("status", name), within: .seconds(10))
        guard !text.isEmpty else { return nil }
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        do { return try decoder.decode(ClassStatus.self, from: Data(text.utf8)) } catch {
            throw LabError("\(self.name) gave an unexpected answer about the class; it may have another version of Swarmlab")
        }
    }

    /// Lets the host check each student's exercise, and waits until its status has the results.
    func checkOnceMore(_ name: String) async throws {
        // The host may not have begun the class yet.
        guard try await status(of: name)?.seats.isEmpty == false else { return }
        try await send(ClassRequest(.checkExercises), to: name, expecting: "checked the exercises")
    }

    /// Lets the host start its failed labs again, and waits until its status no longer has their earlier errors.
    func retryFailedLabs(_ name: String) async throws {
        guard try await status(of: name)?.seats.contains(where: { $0.phase != .ready }) == true else { return }
        try await send(ClassRequest(.retryFailedLabs), to: name, expecting: "retried its failed labs")
    }

    /// - Throws: ``LabError`` if the host cannot save the status of the class, so that waiting for it would be in vain.
    func checkDiskSpace(for name: String) async throws {
        guard try await run(Self.script("probe", name)).contains("full") else { return }
        throw LabError(
            "\(self.name) cannot save the state of class \"\(name)\": the disk of its machine store is full. Free some space, "
                + "and repeat the command")
    }

    /// - Throws: ``LabError`` unless the file exists on this host, and has a PEM block whose label ends with `label`.
    func checkPEMFile(_ path: String, label: String, option: String) async throws {
        let search = ShellWord.quote(all: ["grep", "-qs", "-e", "-----BEGIN .*\(label)-----", "--", path])
        guard try await run("\(search) || echo invalid").contains("invalid") else { return }
        throw LabError("cannot read a \(label.lowercased()) from \(path) on \(name): give \(option) the path of a PEM file there")
    }

    /// Returns the last lines that the server of a class has logged.
    func logTail(of name: String) async throws -> String { try await run(Self.script("log", name)) }

    private func send(_ request: ClassRequest, to name: String, expecting outcome: String) async throws {
        try await run(Self.script("check", name), input: Data(request.token.utf8))
        var polling = Polling(within: .seconds(90), every: .milliseconds(500))
        while try await status(of: name)?.checked != request.token {
            guard try await polling.next() else {
                throw LabError(
                    "\(self.name) has not \(outcome) in time; after its restart, lab class up resumes the class")
            }
        }
    }

    /// Ends the class there. Its labs are removed in the background.
    public func end(_ name: String) async throws { try await run(Self.script("end", name)) }

    /// True when nothing of the class is left.
    public func isGone(_ name: String) async throws -> Bool { try await run(Self.script("find", name)).isEmpty }

    /// Returns a port of this computer that leads to one there.
    public func port(to port: Int) async throws -> Int {
        guard let connection else { return port }
        return try await connection.forward(preferred: port, to: "127.0.0.1:\(port)")
    }
}

extension ClassPlan.Host {
    /// Returns the port at which students reach the services of their labs; nil if a free one is chosen.
    public static func servicePort(besides pagePort: Int) -> Int? { pagePort < 64536 ? pagePort + 1000 : nil }

    /// Connects to the students' address from this computer.
    ///
    /// - Returns: the reason and a remedy if that fails.
    public func problemOfAddress() async -> String? {
        guard let parts = URLComponents(string: address), let host = parts.host, let port = parts.port else { return nil }
        let ports = [port, Self.servicePort(besides: port)].compactMap(\.self)
        let opening = name == "localhost" ? HostFirewall.current.opening(ports: ports) : nil
        guard await !TCPProbe.connects(host: host.trimmingCharacters(in: ["[", "]"]), port: port, timeout: .seconds(5)) else {
            // A firewall lets this computer's own connections pass.
            return opening.map { "students may not reach \(address), because this computer has a firewall. To open it: \($0)" }
        }
        return
            "\(address) does not answer from this computer, so students may not reach it either. Open the firewall of \(name) "
            + "(\(HostFirewall.openingWithUFW(ports: ports))) and that of its provider, or repeat the command with the right --address"
    }
}
