import DockerAPIClient
import Foundation
import Libvirt
import MachineHost
import MachineModel
import MachineRegistry
import PortProbing
import Processes

/// Configures a machine's guest and its engine, and waits until both are ready.
struct Provisioner: Sendable {
    let machine: Machine
    let log: Log
    var timeout = CreateRequest.defaultTimeout
    /// True if a failure removes the machine. Errors do not advise to examine it then.
    var removesOnFailure = false
    /// The settings of a new machine's ``CustomLayer``.
    var daemonFile: String?

    private var options: HostOptions { machine.configuration.options }
    private var configuration: DriverConfiguration { machine.configuration.driver }

    /// Issues the machine's server certificate and copies the client's files.
    func makeCertificates() throws {
        log("Copying certs to the local machine directory...")
        try machine.certificates.copyClientFiles(to: machine.folder)
        let names = options.auth.serverNames + [configuration.ipAddress, machine.name, "localhost", "127.0.0.1"]
        var seen = Set<String>()
        // Other hosts, and the images of classic Swarm, may have software of any age.
        let algorithm: KeyAlgorithm = machine.driver.managesLogin && !options.swarm.isMaster ? .ecdsa : .rsa
        try machine.certificates.makeServerFiles(
            in: machine.folder, machine: machine.name, names: names.filter { seen.insert($0).inserted },
            isClient: options.swarm.isMaster, algorithm: algorithm)
    }

    /// Reads the files that ``configure(_:)`` changes.
    func readSettings() async throws -> GuestSettings {
        GuestSettings(
            output: try await machine.driver.shell().check(
                GuestSettings.script, doing: "reading the settings of \"\(machine.name)\""))
    }

    /// Restores the files after a failure.
    func restore(_ settings: GuestSettings) async {
        log("Restoring the former settings...")
        do {
            try await machine.driver.shell().check(settings.restoringScript, doing: "restoring the settings")
        } catch { log("Cannot restore them: \(error)") }
    }

    /// Configures the guest and starts its engine.
    ///
    /// - Parameter settings: the present settings, if they are known.
    @discardableResult
    func configure(_ settings: GuestSettings? = nil) async throws -> EngineConfiguration {
        let shell = try await machine.driver.shell()
        let present: GuestSettings
        if let settings { present = settings } else { present = try await readSettings() }
        let gateway = try await machine.driver.gateway()
        let engine = try await engine(gateway: gateway)
        log("Copying certs to the remote machine...")
        log("Setting Docker configuration on the remote daemon...")
        let script = ProvisioningScript(
            hostname: machine.name, address: machine.driver.managesLogin ? configuration.ipAddress : nil, login: try login(),
            nameServer: configuration.system == nil ? gateway : nil, authority: try text("ca.pem"),
            certificate: try text("server.pem"),
            key: try text("server-key.pem"), engine: engine, settings: present, formerLists: formerLists,
            updatesRestoreScript: configuration.system == nil && engine.isMirrorInsecure)
        do {
            try await shell.check(try script.text(), doing: "provisioning \"\(machine.name)\"", timeout: timeout)
        } catch let error as CommandError {
            guard case .timedOut = error else { throw error }
            throw MachineError.timedOut(
                await explain("provisioning did not finish within \(timeout.components.seconds) s."))
        }
        try save(script.lists())
        return engine
    }

    /// Creates the identity of a machine whose address is reserved. Its keys and certificates must exist.
    func makeIdentity() async throws -> GuestIdentity {
        let gateway = try await machine.driver.gateway()
        let engine = try await engine(gateway: gateway)
        log("Copying certs to the remote machine...")
        log("Setting Docker configuration on the remote daemon...")
        guard let login = try login(), let uuid = configuration.domainUUID, let mac = configuration.macAddress,
            let prefix = configuration.hostOnlyCIDR?.split(separator: "/").last
        else {
            throw MachineError.failed("config.json of \"\(machine.name)\" has no network configuration")
        }
        try save(engine.lists)
        let hostKey = try await SSHClient.makeHostKey(in: machine.folder, address: configuration.ipAddress)
        return GuestIdentity(
            hostname: machine.name, uuid: uuid, mac: mac, address: "\(configuration.ipAddress)/\(prefix)",
            login: login, hostKey: hostKey, nameServer: gateway,
            authority: try text("ca.pem"), certificate: try text("server.pem"), key: try text("server-key.pem"), engine: engine)
    }

    /// Gives a forked VM its own identity. Its engine is already running.
    func applyIdentity(to domain: Domain) async throws -> EngineConfiguration {
        let identity = try await makeIdentity()
        let shell = AgentShell(domain: domain)
        var random = SystemRandomNumberGenerator()
        try await shell.write(try identity.forkText(using: &random), to: "/run/swarmlab/identity")
        let outcome = try await poll(timeout: timeout, every: .milliseconds(20)) {
            // The second name is that of the first guest images.
            if let answer = try await shell.read("/run/swarmlab/identity-result") { return answer }
            return try await shell.read("/run/swarmlab/became")
        }
        guard let answer = outcome.result else {
            throw MachineError.timedOut(
                await explain(
                    "the fork did not apply the identity of \"\(machine.name)\" within \(timeout.components.seconds) s."))
        }
        guard answer == "ok\n" else {
            throw MachineError.failed("the fork cannot apply the identity of \"\(machine.name)\": \(answer)")
        }
        try await applyEngineOptions(identity.engine)
        return identity.engine
    }

    /// Restarts the engine if it has options that it reads only when it starts.
    func applyEngineOptions(_ engine: EngineConfiguration) async throws {
        guard engine.needsRestart else { return }
        log("Restarting the engine to apply its options...")
        try await configure()
    }

    /// Configures the engine again if the machine lacks entries that this release adds to `daemon.json`.
    func updateEngineLists() async throws {
        let wanted = try await engine(gateway: machine.driver.gateway()).lists["insecure-registries"] ?? []
        let current = formerLists["insecure-registries"] ?? []
        guard !wanted.isEmpty, !current.contains("\(RegistryAddresses.redirected)/32") else { return }
        try await configure()
    }

    /// Grows the guest's file system to the size of its disk.
    func growFileSystem() async throws {
        try await machine.driver.shell().check("/usr/lib/swarmlab/grow", doing: "growing the file system of \"\(machine.name)\"")
    }

    private func engine(gateway: String?) async throws -> EngineConfiguration {
        try await ensureRegistry()
        return EngineConfiguration(
            provider: machine.configuration.driverName, options: options.engine,
            mirror: gateway.map { ImageRegistry(store: machine.store, address: $0).url(port: configuration.registryPort) },
            network: configuration.hostOnlyCIDR.flatMap { try? MachineSubnet($0) }, port: machine.enginePort,
            provisioned: daemonFile,
            isMirrorInsecure: gateway.map(takesInsecureMirror) ?? false)
    }

    /// Returns false for the guest images of former releases. With the entry in `daemon.json`, their engine no longer starts if the user
    /// names an insecure registry in its arguments.
    private func takesInsecureMirror(at gateway: String) -> Bool {
        configuration.system != nil
            || formerLists["insecure-registries"]?.contains("\(gateway):\(configuration.registryPort)") == true
            || (try? ImageCache(store: machine.store).currentGuestImage().digest) == configuration.image
    }

    /// Starts the lab network's image registry if necessary.
    func ensureRegistry() async throws {
        guard let gateway = try await machine.driver.gateway() else { return }
        let registry = ImageRegistry(store: machine.store, address: gateway)
        try await registry.ensureRunning()
        guard configuration.imageOrder == nil, await !registry.isOurs(port: ImageRegistry.formerPort) else { return }
        log(
            "\"\(machine.name)\" pulls its images from port \(ImageRegistry.formerPort) of this computer, which another program has. "
                + "End that program, then run \"\(Program.name) registry start\". New machines use another port.")
    }

    /// - Throws: `MachineError.failed` with a remedy if this computer's firewall blocks the machine.
    func checkNetwork() async throws {
        if let obstacle = try await NetworkProbe(machine: machine).obstacle() { throw MachineError.failed(obstacle.sentence) }
    }

    func waitForSSH() async throws {
        let client = machine.ssh
        guard !client.host.isEmpty else { return }
        let start = SuspendingClock.now
        let outcome = try await poll(timeout: timeout, every: .milliseconds(50)) {
            // The first attempts are short, because the kernel repeats a lost packet only after a second.
            let limit = min(max((SuspendingClock.now - start) / 2, .milliseconds(100)), .seconds(2))
            if await TCPProbe.connects(host: client.host, port: client.port, timeout: limit) { return true }
            guard configuration.domainUUID != nil, (try? await machine.state()) == .stopped else { return nil }
            let hint = (machine.driver as? ContainerDriver).map { " libvirt's log may have the reason: \($0.logCommand)" } ?? ""
            let text = await explain("\"\(machine.name)\" has stopped while it was starting.\(hint)")
            throw FinalError(underlying: MachineError.failed(text))
        }
        guard outcome.result != nil else {
            throw MachineError.timedOut(
                await explain(
                    "Too many retries waiting for SSH to be available. Nothing answers at \(client.host):\(client.port) "
                        + "after \(timeout.components.seconds) s."))
        }
    }

    /// Waits until the engine answers over TLS, or its unit has failed. The error contains the engine's own reason.
    ///
    /// - Parameter configuration: The engine's new configuration, if it may not have read it yet.
    func waitForEngine(toRead configuration: EngineConfiguration? = nil) async throws {
        guard machine.hasEngine else { return }
        let endpoint = try await machine.endpoint()
        let client = try EngineClient(endpoint)
        let failure = "Unable to verify the Docker daemon is listening: "
        var nextCheck = SuspendingClock.now + .seconds(3)
        // A light machine is ready within two seconds, and refuses connections until then.
        let outcome = try await poll(timeout: timeout, every: .milliseconds(self.configuration.isContainer ? 25 : 100)) {
            do {
                // Each attempt begins with a new TLS handshake, which can take many seconds on an emulated processor.
                guard let mirror = configuration?.mirror else {
                    try await client.ping(timeout: .seconds(20))
                    return true
                }
                return try await client.info(timeout: .seconds(20)).registryMirrors.contains { $0.hasPrefix(mirror) } ? true : nil
            } catch {
                guard SuspendingClock.now > nextCheck else { throw error }
                if let reason = await engineFailure() {
                    throw FinalError(
                        underlying: MachineError.failed(
                            "\(failure)the engine of \"\(machine.name)\" does not start:\n\(reason)\(advice)"))
                }
                nextCheck = SuspendingClock.now + .seconds(3)
                throw error
            }
        }
        if outcome.result != nil { return }
        var text = "\(failure)nothing answers at \(endpoint.host):\(endpoint.port) after \(timeout.components.seconds) s"
        if let cause = outcome.lastError { text += " (last: \(cause))" }
        if let shell = try? await machine.driver.shell(),
            let journal = try? await shell.run("journalctl -u docker -u swarmd -n 15 --no-pager -o cat", timeout: .seconds(30))
        {
            text += "\nThe end of its log:\n\(journal.text)"
        }
        throw MachineError.timedOut(text + advice)
    }

    /// Returns the end of the log of an engine that systemd no longer tries to start; nil if it may still start.
    private func engineFailure() async -> String? {
        let script = ShellScript(PackageResources.engine_failure_sh).text
        guard let shell = try? await machine.driver.shell(), let result = try? await shell.run(script, timeout: .seconds(30)),
            result.succeeded
        else { return nil }
        let text = result.text.trimmingCharacters(in: .whitespacesAndNewlines)
        return text.isEmpty ? "its log has no reason" : String(text.suffix(2000))
    }

    /// The end of an error about the engine.
    private var advice: String {
        if !removesOnFailure {
            return "\nTry: \(Program.name) ssh \(machine.name) sudo systemctl status docker\n"
                + "\"\(Program.name) provision \(machine.name)\" applies the machine's own engine options again."
        }
        return machine.driver.managesLogin ? "\n\(MachineError.keepingAdvice)" : ""
    }

    private func explain(_ text: String) async -> String {
        await machine.driver.explain(text, machine: removesOnFailure ? nil : machine.name)
    }

    // MARK: - The program's entries in daemon.json

    private var listsFile: URL { machine.folder.appending(path: "daemon-lists.json") }

    var formerLists: DaemonFile.Lists {
        (try? JSONDecoder().decode(DaemonFile.Lists.self, from: Data(contentsOf: listsFile))) ?? [:]
    }

    private func save(_ lists: DaemonFile.Lists) throws { try JSONEncoder().encode(lists).writePrivately(to: listsFile) }

    private func login() throws -> (user: String, publicKey: String)? {
        guard machine.driver.managesLogin, configuration.system == nil else { return nil }
        return (configuration.sshUser, try text("id_rsa.pub"))
    }

    private func text(_ file: String) throws -> String {
        try String(contentsOf: machine.folder.appending(path: file), encoding: .utf8)
    }
}
