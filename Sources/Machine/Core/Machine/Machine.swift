import Basics
import DockerAPIClient
import Foundation
import Libvirt
import MachineHost
import MachineModel
import PortProbing
import Processes

/// One machine of the store: its saved configuration, and the driver that controls its host.
public struct Machine: Sendable {
    public internal(set) var configuration: HostConfiguration
    /// The machine's folder, to which `DOCKER_CERT_PATH` points. A staging folder while the machine is being created.
    public let folder: URL
    let driver: any Driver
    let store: MachineStore
    let certificates: CertificateFiles

    public var name: String { configuration.name }

    /// False for a cloud image in which this program has installed no Docker.
    public var hasEngine: Bool { configuration.driver.system?.hasEngine ?? true }

    /// - Throws: `MachineError.failed` unless the machine ``hasEngine``.
    func requireEngine() throws {
        guard !hasEngine else { return }
        throw MachineError.failed(
            "\"\(name)\" was created without Docker. If you have installed it there, use it through \"\(Program.name) ssh \(name)\". "
                + "Otherwise, create the machine again with a role, or without --no-engine")
    }

    public func state() async throws -> MachineState { try await driver.state() }

    /// Explains why the machine cannot be controlled; nil for machines of this program.
    public var notice: String? {
        configuration.isForeign ? ForeignDriver.notice(name: name, driverName: configuration.driverName) : nil
    }

    /// A hint for users whose clients refuse the machine's certificates; nil if these are up to date.
    public var certificateNotice: String? {
        guard !configuration.isForeign, CertificateFiles.lackKeyIdentifiers(in: folder) else { return nil }
        return "Some clients, such as Python 3.13, refuse the certificates of \"\(name)\": "
            + "\"\(Program.name) regenerate-certs \(name)\" renews them."
    }

    /// - Throws: `MachineError.hostNotRunning`.
    public func address() async throws -> String {
        if let address = address(in: .stopped) { return address }
        try await requireRunning()
        return configuration.driver.ipAddress
    }

    /// The engine's URL, `tcp://ADDRESS:2376`.
    ///
    /// - Throws: `MachineError.hostNotRunning`.
    public func url() async throws -> String {
        try requireEngine()
        if let url = url(in: .stopped) { return url }
        return "tcp://\(try await address()):\(enginePort)"
    }

    /// The address of a machine whose state is known; nil if it has none in this state.
    public func address(in state: MachineState) -> String? {
        let address = configuration.driver.ipAddress
        // A machine of another program may run, even if it does not answer.
        return state == .running || configuration.isForeign && !address.isEmpty ? address : nil
    }

    /// The engine's URL of a machine whose state is known; nil if it has none in this state.
    public func url(in state: MachineState) -> String? {
        guard hasEngine else { return nil }
        if let url = configuration.driver.url, !url.isEmpty { return url }
        return address(in: state).map { "tcp://\($0):\(enginePort)" }
    }

    var enginePort: Int { configuration.driver.enginePort ?? 2376 }

    public var ssh: SSHClient { SSHClient(configuration, folder: folder) }

    /// The engine's address, and the certificates for connecting to it.
    public func endpoint() async throws -> EngineEndpoint {
        let (host, port) = try Self.hostAndPort(try await url())
        return EngineEndpoint(host: host, port: port, certificates: folder)
    }

    /// The engine's version, for example `26.1.5`.
    public func engineVersion(timeout: Duration) async throws -> String {
        try await EngineClient(try await endpoint()).version(timeout: timeout).version
    }

    /// Connects to the engine and verifies its certificate.
    ///
    /// - Throws: `MachineError.failed` with the cause: nothing listens, or the certificates do not match.
    public func checkConnection() async throws {
        if let notice, try await state() != .running { throw MachineError.failed("\"\(name)\" does not answer: \(notice)") }
        let endpoint = try await endpoint()
        guard await TCPProbe.connects(host: endpoint.host, port: endpoint.port, timeout: .seconds(20)) else {
            throw MachineError.failed(
                "nothing listens at \(endpoint.host):\(endpoint.port). Is the engine up? "
                    + "\"\(Program.name) ssh \(name) sudo systemctl status docker\" shows it")
        }
        do {
            _ = try await EngineClient(endpoint).version(timeout: .seconds(20))
        } catch {
            throw MachineError.failed(
                """
                Error checking and/or regenerating the certs: There was an error validating certificates for host \
                "\(endpoint.host):\(endpoint.port)": \(error)
                You can attempt to regenerate them using 'docker-machine regenerate-certs [name]'.
                Be advised that this will trigger a Docker daemon restart which might stop running containers.
                """)
        }
    }

    /// The command that opens the machine's serial console.
    ///
    /// - Throws: `MachineError.hostNotRunning`; `.failed` if the driver has no console.
    public func consoleCommand() async throws -> Command {
        guard let command = driver.consoleCommand else {
            throw MachineError.failed("the \"\(configuration.driverName)\" driver has no console")
        }
        try await requireRunning()
        return command
    }

    /// The last lines of a virtual machine's serial console; nil if they cannot be read.
    public func consoleTail() async -> String? {
        guard let driver = driver as? LibvirtDriver else { return nil }
        return await driver.host.consoleTail(of: driver.domainName, lines: 200)
    }

    /// - Throws: `MachineError.hostNotRunning`, or the reason why the state is unknown.
    func requireRunning() async throws {
        let state: MachineState
        do {
            state = try await self.state()
        } catch MachineError.domainMissing {
            throw MachineError.hostNotRunning
        }
        guard state == .running else { throw MachineError.hostNotRunning }
    }

    private static func hostAndPort(_ url: String) throws -> (String, Int) {
        guard let parts = URLComponents(string: url), let host = parts.host, let port = parts.port else {
            throw MachineError.failed("\"\(url)\" is not an engine address such as tcp://192.168.99.100:2376")
        }
        return (host.trimmingCharacters(in: ["[", "]"]), port)
    }
}

extension EngineEndpoint {
    /// - Parameter certificates: a machine's folder.
    init(host: String, port: Int, certificates: URL) {
        self.init(
            host: host, port: port, authority: certificates.appending(path: "ca.pem").path,
            certificate: certificates.appending(path: "cert.pem").path, key: certificates.appending(path: "key.pem").path)
    }
}

extension Machine {
    /// Starts the machine and waits until its engine answers.
    ///
    /// - Throws: `MachineError.alreadyRunning`; `.timedOut` with the end of the console output.
    public func start(log: @escaping Log) async throws {
        log("Starting \"\(name)\"...")
        if (try? await state()) == .running {
            guard try await SharedFolders(self).revive() else { throw MachineError.alreadyRunning(name) }
            return log("Machine \"\(name)\" is running, and has its shared folders again.")
        }
        try await watchingDisk { [self] in
            try await explainingBoot { try await driver.start(log: log) }
            log("Machine \"\(name)\" was started.")
            try await waitUntilUsable(log: log)
        }
    }

    /// Finishes an interrupted start or power cut of a machine that counts as running, but cannot be reached.
    public func finishStart(log: @escaping Log) async throws {
        guard driver is any DomainDriver, await !TCPProbe.connects(host: ssh.host, port: ssh.port, timeout: .seconds(2)) else {
            return
        }
        if let container = driver as? ContainerDriver, try await container.isLosingPower() {
            try await kill(log: log)
            return try await start(log: log)
        }
        try await watchingDisk { [self] in try await waitUntilUsable(log: log) }
    }

    public func stop(log: @escaping Log) async throws {
        log("Stopping \"\(name)\"...")
        if try await [.stopped, .saved].contains(state()) { throw MachineError.alreadyStopped(name) }
        try await driver.stop(log: log)
        await SharedFolders(self).stopServer()
        log("Machine \"\(name)\" was stopped.")
    }

    public func kill(log: @escaping Log) async throws {
        log("Killing \"\(name)\"...")
        if try await [.stopped, .saved].contains(state()) { throw MachineError.alreadyStopped(name) }
        try await driver.kill()
        await SharedFolders(self).stopServer()
        log("Machine \"\(name)\" was killed.")
    }

    public func restart(log: @escaping Log) async throws {
        log("Restarting \"\(name)\"...")
        try await watchingDisk { [self] in
            switch try await state() {
            case .stopped, .saved: try await explainingBoot { try await driver.start(log: log) }
            case .running: try await explainingBoot { try await driver.restart(log: log) }
            default: return
            }
            try await waitUntilUsable(log: log)
        }
    }

    /// Removes the machine with its disks, its address reservation and its folder.
    public func remove(log: @escaping Log) async throws {
        let lock = try? FileLock.tryAcquire(removalLock)
        defer { withExtendedLifetime(lock) {} }
        try await driver.remove(log: log)
        await SharedFolders(self).stopServer()
        try store.removeFolder(of: name)
    }

    /// Returns the state, or nil if nothing is left that could start. A machine that has only lost its domain counts as stopped.
    ///
    /// - Throws: an error if the answer is unknown.
    public func stateIfPresent() async throws -> MachineState? {
        do { return try await state() } catch MachineError.domainMissing {
            // An interrupted removal leaves only a part of the files.
            guard exists, !FileManager.default.fileExists(atPath: removalLock.path) else { return nil }
            return try await (driver as? any DomainDriver)?.hasFiles() == true ? .stopped : nil
        } catch let error as LibvirtError where error.code == .noDomain {
            // The domain has gone between two calls.
            return try await stateIfPresent()
        }
    }

    /// Held while the machine is being removed.
    private var removalLock: URL { folder.appending(path: ".removing") }

    /// False once the machine was removed.
    public var exists: Bool { store.exists(name) }

    /// True while some process removes the machine, and afterwards. Parts of it are missing then.
    public var isBeingRemoved: Bool {
        guard exists else { return true }
        guard FileManager.default.fileExists(atPath: removalLock.path) else { return false }
        return (try? FileLock.tryAcquire(removalLock, isShared: true)) == nil
    }

    private func waitUntilUsable(log: @escaping Log) async throws {
        log("Waiting for SSH to be available...")
        let provisioner = Provisioner(machine: self, log: log)
        // The driver has waited for the login of a cloud image, which may also have a firewall of its own.
        let isGuestImage = configuration.driver.system == nil
        if isGuestImage { try await provisioner.waitForSSH() }
        log("Detecting the provisioner...")
        try await provisioner.ensureRegistry()
        try await SharedFolders(self).startServer()
        // A firewall may have been switched on since the machine was created. The machine runs, so that is no error.
        let firewall = HostFirewall.current
        if firewall.hasUFW || firewall.hasFirewalld,
            let obstacle = try? await NetworkProbe(machine: self).obstacle()
        {
            log(LogLine.warning(obstacle.sentence))
        }
        try await provisioner.waitForEngine()
    }

    /// Adds the end of the console output to the error if the boot times out.
    private func explainingBoot(_ body: () async throws -> Void) async throws {
        do { try await body() } catch MachineError.timedOut(let text) {
            throw MachineError.timedOut(await driver.explain(text, machine: name))
        }
    }
}

extension Driver {
    /// Returns the text, followed by the end of the console output and the command that shows more of it.
    ///
    /// - Parameter machine: nil if the machine is removed after this error.
    func explain(_ text: String, machine: String?) async -> String {
        guard consoleCommand != nil else { return text }
        let tail = await consoleTail()
        let output = tail.map { "\(text)\nThe end of its console:\n\($0)" } ?? text
        guard let machine else { return "\(output)\n\(MachineError.keepingAdvice)" }
        return "\(output)\n\"\(Program.name) console \(machine)\" shows \(tail == nil ? "its console" : "more")."
    }
}

extension Machine {
    /// Provisions the machine again: issues a new server certificate, and applies the engine options of `config.json`.
    public func provision(log: @escaping Log) async throws {
        try requireEngine()
        try await requireRunning()
        // Some drivers do not support it.
        _ = try await driver.shell()
        log("Waiting for SSH to be available...")
        let provisioner = Provisioner(machine: self, log: log)
        try await provisioner.waitForSSH()
        log("Detecting the provisioner...")
        try await provision(with: provisioner)
        try await startClassicSwarm(log: log)
    }

    /// Replaces the machine's server certificate, and the CA and the client certificate if they are unusable.
    ///
    /// - Parameter clientCertificates: docker-machine's option to renew expired ones. It only adds a message here.
    public func regenerateCertificates(clientCertificates: Bool, log: @escaping Log) async throws {
        if clientCertificates { log("Regenerating local certificates") }
        try await certificates.ensure(log: log)
        try await provision(log: log)
    }

    /// Replaces the machine's swarmd if it differs from the one on this host.
    func updateSwarmd(log: @escaping Log) async throws {
        guard let updated = try await driver.updateSwarmd(log: log) else { return }
        var configuration = configuration
        configuration.driver = updated
        try store.save(configuration)
    }

    /// Changes the machine's size. Takes effect at its next start.
    ///
    /// - Throws: `MachineError.failed` if the driver cannot resize machines.
    public mutating func resize(memoryMiB: Int?, cpus: Int?) async throws {
        guard let resized = try await driver.resize(memoryMiB: memoryMiB, cpus: cpus) else {
            throw MachineError.failed("the \"\(configuration.driverName)\" driver cannot resize machines")
        }
        configuration.driver = resized
        try store.save(configuration)
    }

    /// Lets a virtual machine write its files to its disks. A power failure within half a minute would otherwise leave new keys empty.
    func flushDisks() async throws {
        guard driver is LibvirtDriver else { return }
        try await driver.shell().check("sync", doing: "writing the files of \"\(name)\" to its disk")
    }

    func provision(with provisioner: Provisioner) async throws {
        try provisioner.makeCertificates()
        let former = try await provisioner.readSettings()
        do {
            let engine = try await provisioner.configure(former)
            provisioner.log("Checking connection to Docker...")
            try await provisioner.waitForEngine(toRead: engine)
            try await flushDisks()
        } catch {
            // In a task of its own, because this one may be cancelled.
            await Task { await provisioner.restore(former) }.value
            throw error
        }
    }
}
