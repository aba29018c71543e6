import Basics
import Foundation
import GoTemplate
import Libvirt
import MachineHost
import MachineModel

extension Machines {
    /// Creates a machine completely, or not at all.
    ///
    /// The machine is assembled in a staging folder. Its `config.json` is written first and lists everything that has to be
    /// removed after a failure. Renaming the folder makes the machine visible. A failure or cancellation removes everything;
    /// after a crash, the next `create`, `ls` or `rm` does so (`recover`).
    /// - Parameter log: receives each step, in docker-machine's words.
    public func create(_ request: CreateRequest, log: @escaping Log) async throws {
        guard MachineName.problem(with: request.name) == nil else { throw MachineError.invalidName(request.name) }
        let kind = try DriverKind(name: request.driverName)
        let runsScripts = !request.defersScripts && !request.ownScripts.isEmpty
        let lock = try await claim(request.name)
        defer { withExtendedLifetime(lock) {} }
        do {
            try await certificates.ensure(log: log)
            log("Running pre-create checks...")
            do { try request.check() } catch { throw MachineError.preCreateCheck("\(error)") }
            switch kind {
            case .libvirt:
                let driverLog: Log = { log("(\(request.name)) \($0)") }
                let use = try await LayerBuilder(machines: self, request: request, log: driverLog).ensure()
                defer { withExtendedLifetime(use) {} }
                try await ProvisioningAccess.grant(to: request, of: self, if: request.userData != nil || runsScripts) { access in
                    let machine = try await createDomain(request, upon: use?.layer, log: log)
                    try await access.open(for: machine)
                    try await ForwardingCheck(machine: machine, request: request).run(log: driverLog)
                    try await (machine.driver as? any DomainDriver)?.configureCards()
                    try await SharedFolders(machine).mount()
                    try await Customizer(machine: machine, log: driverLog).complete(request)
                    try await machine.flushDisks()
                }
            case .generic: try await configureHost(request, configuration(for: request, kind: kind), log: log)
            case .none:
                try stage(configuration(for: request, kind: kind))
                log("Creating machine...")
                try certificates.copyClientFiles(to: store.stagingFolder(of: request.name))
            }
            if kind != .none { try await startClassicSwarm(on: request.name, log: log) }
            try publish(request.name)
        } catch {
            // In a task of its own: cleaning up must finish even if this task is cancelled.
            await Task { [self] in await cleanUp(request, log: log) }.value
            throw error
        }
        if !request.folders.isEmpty {
            let folders = SharedFolders(try machine(request.name))
            try await folders.startServer()
            if runsScripts { await folders.waitUntilConnected() }
        }
        if kind != .none {
            log(request.hasEngine ? "Docker is up and running!" : "The machine is up and running, without Docker.")
        }
    }

    /// Checks that no machine has one of these names.
    ///
    /// - Throws: `MachineError.alreadyExists`, or `.preCreateCheck` for a virtual machine that does not belong to this store.
    public func checkFree(_ names: [String], driverName: String) async throws {
        if let taken = names.first(where: store.exists) { throw MachineError.alreadyExists(taken) }
        // `create` checks a single name itself.
        guard names.count > 1, try DriverKind(name: driverName) == .libvirt else { return }
        do { try await checkNoDomain(names) } catch { throw MachineError.preCreateCheck("\(error)") }
    }

    /// Checks that neither a virtual machine nor a container of libvirt has one of these names.
    func checkNoDomain(_ machines: [String]) async throws {
        let names = machines.map(store.libvirtNames.domain)
        for host in [host, containerHost] {
            // libvirt's driver for containers is not installed everywhere.
            if host.uri == LibvirtHost.containerURI, (try? await host.perform({ try $0.uri })) == nil { continue }
            try await host.perform { connection in
                guard let name = try names.first(where: { try connection.domain(named: $0) != nil }) else { return }
                throw MachineError.failed(
                    "libvirt already has a domain \"\(name)\" that does not belong to this store: choose another name, or "
                        + "remove it with \"virsh -c \(host.uri) undefine \(name)\"")
            }
        }
    }

    /// Checks that machines with this orchestrator can be created.
    ///
    /// - Throws: `MachineError.failed` if swarmd is missing or unusable.
    public func check(_ orchestrator: Orchestrator) throws {
        if orchestrator == .swarmd { _ = try SwarmdDisk.find(for: store) }
    }

    private func configuration(for request: CreateRequest, kind: DriverKind) throws -> HostConfiguration {
        let folder = store.folder(of: request.name)
        // Without a key, the choice is left to ssh-agent.
        let keyPath = kind == .generic && request.sshKey.isEmpty ? "" : folder.appending(path: "id_rsa").path
        var driver = DriverConfiguration(
            machineName: request.name, sshUser: request.sshUser, sshKeyPath: keyPath, storePath: store.root.path)
        switch kind {
        case .none:
            driver.url = request.url
            // Scripts are tested with machines whose URL is any text.
            driver.ipAddress = URLComponents(string: request.url)?.host ?? ""
        case .generic:
            driver.ipAddress = request.host
            driver.sshPort = request.sshPort
            driver.enginePort = request.enginePort
        case .libvirt:
            driver.libvirtURI = request.isContainer ? LibvirtHost.containerURI : host.uri
            driver.memory = request.memoryMiB
            driver.cpu = request.cpus
            driver.diskSize = request.diskMB
            driver.network = request.network ?? store.network
            driver.domainUUID = UUID().uuidString.lowercased()
            driver.domainName = store.libvirtNames.domain(request.name)
            if request.isParkable { driver.diskName = DiskPool.uniqueName(for: store.libvirtNames.domain(request.name)) }
            driver.system = request.system.map { SystemConfiguration(source: $0.argument, hasEngine: request.hasEngine) }
            driver.orchestrator = request.orchestrator
            driver.imageOrder = request.imageOrder
            driver.disks = request.disksMB.isEmpty ? nil : request.disksMB
            driver.cards = request.cards.isEmpty ? nil : request.cards
            driver.folders = request.folders.isEmpty ? nil : request.folders
        }
        var options = HostOptions()
        options.engine = request.engine
        options.swarm = request.swarm
        options.auth.certificateFolder = store.certificates.path
        options.auth.authorityPath = certificates.paths.authority.path
        options.auth.authorityKeyPath = certificates.paths.authorityKey.path
        options.auth.clientCertificatePath = certificates.paths.client.path
        options.auth.clientKeyPath = certificates.paths.clientKey.path
        options.auth.serverCertificatePath = folder.appending(path: "server.pem").path
        options.auth.serverKeyPath = folder.appending(path: "server-key.pem").path
        options.auth.serverNames = request.serverNames
        options.auth.storePath = folder.path
        return HostConfiguration(name: request.name, driverName: request.driverName, driver: driver, options: options)
    }

    // MARK: - Driver generic

    private func configureHost(_ request: CreateRequest, _ configuration: HostConfiguration, log: @escaping Log) async throws {
        // Shells leave the tilde of `--generic-ssh-key=~/key` as it is.
        let home = ProcessInfo.processInfo.environment["HOME"] ?? NSHomeDirectory()
        let key = request.sshKey.hasPrefix("~/") ? home + request.sshKey.dropFirst() : request.sshKey
        guard request.sshKey.isEmpty || FileManager.default.fileExists(atPath: key) else {
            throw MachineError.preCreateCheck("SSH key does not exist: \(goQuote(request.sshKey))")
        }
        try stage(configuration)
        log("Creating machine...")
        let folder = store.stagingFolder(of: request.name)
        if !request.sshKey.isEmpty {
            log("Importing SSH key...")
            // ssh also looks for a public key and a certificate beside the private key.
            for suffix in ["", ".pub", "-cert.pub"] where suffix.isEmpty || FileManager.default.fileExists(atPath: key + suffix) {
                try Data(contentsOf: URL(fileURLWithPath: key + suffix)).writePrivately(
                    to: folder.appending(path: "id_rsa" + suffix))
            }
        }
        let machine = machine(configuration, driver: try driver(for: configuration, folder: folder), folder: folder)
        let provisioner = Provisioner(
            machine: machine, log: log, timeout: request.timeout, removesOnFailure: !request.keepsOnFailure)
        log("Waiting for machine to be running, this may take a few minutes...")
        log("Detecting operating system of created instance...")
        log("Waiting for SSH to be available...")
        try await provisioner.waitForSSH()
        log("Detecting the provisioner...")
        log("Provisioning with debian...")
        try await Self.explaining("Error running provisioning") { try await machine.provision(with: provisioner) }
    }

    // MARK: - Driver libvirt

    /// Creates a virtual machine or a container in its staging folder, and waits until its engine answers.
    func createDomain(_ request: CreateRequest, upon layer: CustomLayer?, log: @escaping Log) async throws -> Machine {
        let configuration = try configuration(for: request, kind: .libvirt)
        if let system = request.system { return try await createSystemMachine(request, system, configuration, layer, log: log) }
        return request.isContainer
            ? try await createContainer(request, configuration, layer, log: log)
            : try await createVirtualMachine(request, configuration, layer, log: log)
    }

    /// Adds the addresses to the configuration of a new machine, and returns the subnet of the first one.
    func reserveAddresses(
        for request: CreateRequest, _ configuration: inout HostConfiguration, _ resources: SharedResources
    ) async throws -> MachineSubnet {
        let (driver, subnet) = try await resources.reserveAddresses(for: request, configuration.driver) {
            [configuration] driver in
            var configuration = configuration
            configuration.driver = driver
            try stage(configuration)
        }
        configuration.driver = driver
        try stage(configuration)
        return subnet
    }

    private func createVirtualMachine(
        _ request: CreateRequest, _ configuration: HostConfiguration, _ layer: CustomLayer?, log: @escaping Log
    ) async throws -> Machine {
        var configuration = configuration
        let (image, swarmdDisk) = try await preCreateChecks(request)
        configuration.driver.image = image.digest
        try stage(configuration)
        log("Creating machine...")
        let driverLog: Log = { log("(\(request.name)) \($0)") }
        let (recipe, template, templateUse) = try await Self.explaining(Self.driverError) {
            let recipe = try await resources.recipe(
                for: request, image: image, swarmdDisk: swarmdDisk, layer: layer, log: driverLog)
            if !recipe.hardwareAcceleration, let reason = resources.acceleration.lastVerdict?.reason {
                driverLog(
                    "Emulating the processor, which is slow: \(reason). \"--light\" creates containers instead, which are about ten times "
                        + "faster and share this computer's kernel.")
            }
            let subnet = try await reserveAddresses(for: request, &configuration, resources)
            let builder = templateBuilder(for: request, subnet: subnet, daemonFile: layer?.daemonFile)
            let (template, use) = request.startsCold ? (nil, nil) : try await self.template(recipe, from: builder, log: driverLog)
            return (recipe, template, use)
        }
        configuration.driver.swarmdDigest = recipe.swarmd?.digest
        configuration.driver.template = template?.digest
        try stage(configuration)

        let driver = libvirtDriver(configuration.driver, timeout: request.timeout)
        let machine = machine(configuration, driver: driver, folder: store.stagingFolder(of: request.name))
        let provisioner = Provisioner(
            machine: machine, log: log, timeout: request.timeout, removesOnFailure: !request.keepsOnFailure,
            daemonFile: layer?.daemonFile)
        // Generating keys takes as long as a fork, so both happen at once.
        async let keys: Void = {
            driverLog("Creating SSH key...")
            try await SSHClient.makeKey(at: machine.folder.appending(path: "id_rsa").path)
            try provisioner.makeCertificates()
        }()
        let isFork: Bool
        do {
            isFork = try await Self.explaining(Self.driverError) {
                try await driver.create(recipe, template: template, log: driverLog)
            }
        } catch {
            try? await keys
            throw error
        }
        templateUse?.release()
        if template != nil, !isFork {
            configuration.driver.template = nil
            try stage(configuration)
        }
        log("Waiting for machine to be running, this may take a few minutes...")
        do { try await driver.waitForAgent() } catch MachineError.timedOut(let text) {
            throw MachineError.creating(
                "Error waiting for machine to be running: \(await driver.explain(text, machine: request.keepsOnFailure ? request.name : nil))"
            )
        }
        try await keys
        try await provision(driver, forkOf: isFork ? template : nil, with: provisioner)
        return machine
    }

    static let driverError = "Error in driver during machine creation"

    /// - Parameter template: nil if the machine has booted.
    private func provision(
        _ driver: LibvirtDriver, forkOf template: MachineTemplate?, with provisioner: Provisioner
    ) async throws {
        // docker-machine's messages, for scripts that expect them. Nothing has to be detected here.
        provisioner.log("Detecting operating system of created instance...")
        provisioner.log("Waiting for SSH to be available...")
        provisioner.log("Detecting the provisioner...")
        provisioner.log("Provisioning with debian...")
        try await Self.explaining("Error running provisioning") {
            let engine =
                template == nil
                ? try await provisioner.configure() : try await provisioner.applyIdentity(to: driver.requireDomain())
            if try await driver.hasLargerDisk() { try await provisioner.growFileSystem() }
            try await provisioner.checkNetwork()
            provisioner.log("Checking connection to Docker...")
            // Without a change, the first answer is enough. `docker info` takes an emulated processor half a second.
            let isUnchanged = try engine.daemonJSON() == template?.daemonFile
            try await provisioner.waitForEngine(toRead: isUnchanged ? nil : engine)
        }
        try await provisioner.waitForSSH()
    }

    private func preCreateChecks(_ request: CreateRequest) async throws -> (image: GuestImage, swarmdDisk: SwarmdDisk?) {
        do {
            let found = try resources.find(for: request)
            try await checkNoDomain([request.name])
            return found
        } catch { throw MachineError.preCreateCheck("\(error)") }
    }

    /// Returns the template to fork, built if necessary, and a lock that prevents its removal; nil if the machine has to boot.
    private func template(
        _ recipe: TemplateRecipe, from builder: TemplateBuilder, log: @escaping Log
    ) async throws -> (MachineTemplate?, FileLock?) {
        guard TemplateBuilder.isPossible(uri: host.uri) else {
            log("Booting the machine, because forking requires a local libvirt and \(host.uri) is on another host.")
            return (nil, nil)
        }
        while true {
            let template: MachineTemplate
            do { template = try await builder.ensure(recipe, log: log).template } catch let error as TemplateBuilder.Failure {
                log("Booting the machine, because its template cannot be built: \(error)")
                return (nil, nil)
            }
            if let use = try await builder.use(template) { return (template, use) }
        }
    }

    /// Adds the failed step to errors of the body, in docker-machine's words.
    static func explaining<Result>(_ step: String, _ body: () async throws -> Result) async throws -> Result {
        do { return try await body() } catch let error as CancellationError { throw error } catch {
            throw MachineError.creating("\(step): \(error)")
        }
    }
}

extension Machines {
    /// Creates a machine that runs as a container. Its identity is complete before it starts.
    private func createContainer(
        _ request: CreateRequest, _ configuration: HostConfiguration, _ layer: CustomLayer?, log: @escaping Log
    ) async throws -> Machine {
        var configuration = configuration
        let resources = SharedResources(host: containerHost, store: store)
        let (image, swarmd) = try await preCreateChecks(request, resources)
        configuration.driver.image = image.digest
        configuration.driver.swarmdDigest = swarmd?.digest
        configuration.driver.sharedSwarmd = swarmd?.digest
        try stage(configuration)
        log("Creating machine...")
        let driverLog: Log = { log("(\(request.name)) \($0)") }
        _ = try await Self.explaining(Self.driverError) { try await reserveAddresses(for: request, &configuration, resources) }

        let folder = store.stagingFolder(of: request.name)
        let driver = containerDriver(configuration.driver, folder: folder)
        let machine = machine(configuration, driver: driver, folder: folder)
        let provisioner = Provisioner(
            machine: machine, log: log, timeout: request.timeout, removesOnFailure: !request.keepsOnFailure,
            daemonFile: layer?.daemonFile)
        driverLog("Creating SSH key...")
        try await SSHClient.makeKey(at: folder.appending(path: "id_rsa").path)
        try provisioner.makeCertificates()
        let identity = try await provisioner.makeIdentity()
        try await Self.explaining(Self.driverError) {
            driverLog("Starting the container...")
            try await driver.create(identity, swarmd: swarmd, layer: layer, work: folder, log: driverLog)
        }
        log("Waiting for machine to be running, this may take a few minutes...")
        try await Self.explaining("Error running provisioning") {
            log("Waiting for SSH to be available...")
            try await provisioner.waitForSSH()
            if request.checksNetwork { try await provisioner.checkNetwork() }
            log("Checking connection to Docker...")
            try await provisioner.waitForEngine()
        }
        return machine
    }

    private func preCreateChecks(
        _ request: CreateRequest, _ resources: SharedResources
    ) async throws -> (image: GuestImage, swarmd: SwarmdDisk?) {
        if let obstacle = await ContainerObstacle.find(containerHost) {
            throw MachineError.preCreateCheck("\(obstacle.text): \(obstacle.remedy)")
        }
        // With the other orchestrator, the machine is at least a plain Docker host.
        if request.orchestrator == .swarmd, let obstacle = await kernelSupport().obstacle(to: .swarmd) {
            throw MachineError.preCreateCheck(
                "\(obstacle): use --orchestrator engine or virtual machines. \"machine doctor\" tries the kernel again")
        }
        do {
            let found = try resources.find(for: request)
            try await checkNoDomain([request.name])
            return (found.image, found.swarmdDisk)
        } catch { throw MachineError.preCreateCheck("\(error)") }
    }
}

/// Staging folders, in which new machines are assembled. Each is locked by the process that creates the machine.
extension Machines {
    /// Removes what interrupted `create` commands have left behind.
    public func recover(log: @escaping Log) async {
        for (name, lock) in (try? await abandoned()) ?? [] {
            log("Removing the remains of an interrupted create of \"\(name)\"...")
            do { try await removeStaged(name) } catch { log("Cannot remove it yet: \(error)") }
            withExtendedLifetime(lock) {}
        }
    }

    /// Creates and locks the staging folder of a new machine.
    ///
    /// - Throws: `MachineError.alreadyExists` if the machine exists or another process is creating it.
    func claim(_ name: String) async throws -> FileLock {
        try store.prepare()
        await recover(log: { _ in })
        let staging = store.stagingFolder(of: name)
        var polling = Polling(within: FileLock.timeout, every: .milliseconds(50))
        while true {
            let gate = try await FileLock.acquire(store.claimLock)
            defer { withExtendedLifetime(gate) {} }
            guard !store.exists(name) else { throw MachineError.alreadyExists(name) }
            try MachineStore.makeFolder(staging)
            if let lock = try FileLock.tryAcquire(staging.appending(path: "lock")) { return lock }
            guard FileManager.default.fileExists(atPath: Self.abandonedMark(staging).path) else {
                throw MachineError.alreadyExists(name)
            }
            // Another process is removing an abandoned folder of this name. Try again shortly.
            guard try await polling.next() else { throw FileLock.timedOut(waitingFor: staging.appending(path: "lock")) }
        }
    }

    /// Returns the machine that another process is creating; nil if there is none of this name.
    public func stagedMachine(_ name: String) -> Machine? {
        let folder = store.stagingFolder(of: name)
        guard MachineName.isValid(name),
            let configuration = try? HostConfiguration(contentsOf: folder.appending(path: "config.json")),
            let driver = try? driver(for: configuration, folder: folder)
        else { return nil }
        return machine(configuration, driver: driver, folder: folder)
    }

    /// Writes the `config.json` of a new machine.
    func stage(_ configuration: HostConfiguration) throws {
        try configuration.write(to: store.stagingFolder(of: configuration.name).appending(path: "config.json"))
    }

    /// Makes a complete machine visible.
    func publish(_ name: String) throws {
        let folder = store.folder(of: name)
        guard rename(store.stagingFolder(of: name).path, folder.path) == 0 else {
            throw MachineError.failed("cannot create \(folder.path): \(String(cString: strerror(errno)))")
        }
        try? FileManager.default.removeItem(at: folder.appending(path: "lock"))
    }

    /// Removes a machine whose creation has failed, unless the user wants to inspect it.
    private func cleanUp(_ request: CreateRequest, log: @escaping Log) async {
        let name = request.name
        let configuration = store.stagingFolder(of: name).appending(path: "config.json")
        if request.keepsOnFailure, FileManager.default.fileExists(atPath: configuration.path), (try? publish(name)) != nil {
            log("Keeping \"\(name)\" as it is: \"\(Program.name) rm \(name)\" removes it.")
            return
        }
        do { try await removeStaged(name) } catch {
            log("Cannot remove all of \"\(name)\": \(error). The next create or rm tries again.")
        }
    }

    func removeStaged(_ name: String) async throws {
        let staging = store.stagingFolder(of: name)
        let file = staging.appending(path: "config.json")
        if FileManager.default.fileExists(atPath: file.path) {
            let configuration = try HostConfiguration(contentsOf: file)
            try await driver(for: configuration, folder: staging).remove(log: { _ in })
        }
        // Move the folder away first, because the name may be claimed again while the files are being deleted.
        let leaving = store.machines.appending(path: ".removed-\(UUID().uuidString)")
        try FileManager.default.moveItem(at: staging, to: leaving)
        try FileManager.default.removeItem(at: leaving)
    }

    /// Finds the staging folders of processes that have ended, and locks them.
    private func abandoned() async throws -> [(name: String, lock: FileLock)] {
        let suffix = ".creating"
        let entries = (try? FileManager.default.contentsOfDirectory(atPath: store.machines.path)) ?? []
        guard entries.contains(where: { $0.hasSuffix(suffix) }) else { return [] }
        // Wait for any `create` that has made its folder but not yet locked it.
        let gate = try await FileLock.acquire(store.claimLock)
        defer { withExtendedLifetime(gate) {} }
        return entries.filter { $0.hasPrefix(".") && $0.hasSuffix(suffix) }.compactMap { entry in
            let name = String(entry.dropFirst().dropLast(suffix.count))
            let staging = store.stagingFolder(of: name)
            // The owner may have finished since the listing. The lock is its first file.
            guard let files = try? FileManager.default.contentsOfDirectory(atPath: staging.path),
                files.isEmpty || files.contains("lock"),
                let lock = try? FileLock.tryAcquire(staging.appending(path: "lock"))
            else { return nil }
            try? Data().writePrivately(to: Self.abandonedMark(staging))
            return (name, lock)
        }
    }

    /// Marks a staging folder that another process is removing.
    private static func abandonedMark(_ staging: URL) -> URL { staging.appending(path: "abandoned") }
}
