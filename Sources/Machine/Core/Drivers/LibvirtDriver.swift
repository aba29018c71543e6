import Crypto
import DockerAPI
import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes
import Synchronization

/// Runs machines as virtual machines of libvirt and QEMU.
struct LibvirtDriver: DomainDriver {
    let host: LibvirtHost
    let store: MachineStore
    var configuration: DriverConfiguration
    /// Timeout of a boot.
    var timeout = CreateRequest.defaultTimeout
    /// The machine's folder, if it may be a staging folder.
    var folder: URL?

    func start(log: @escaping Log) async throws {
        if (try? await state()) == .paused {
            try await host.perform { [self] in try resume($0) }
            return try await refreshGuest(log: log)
        }
        try await restoreNetwork()
        let known: Domain? = try await host.perform { [self] in try domain($0) }
        let machine = if let known, try await !lacksSwarmd(known) { known } else { try await define() }
        if try await blocking({ try machine.hasManagedSave }) {
            return try await HostPlatform.explainingFailedRestore(from: [savedSuspension]) {
                try await host.perform { [self] in try start(machine, $0) }
                try await refreshGuest(log: log)
            }
        }
        try await host.perform { [self] in try start(machine, $0) }
        if configuration.system == nil { try await waitForAgent() } else { try await waitForLogin(log: log) }
    }

    func stop(log: @escaping Log) async throws {
        let domain = try await requireDomain()
        try await blocking {
            // A paused guest cannot shut down.
            if try domain.state().state == .paused { try domain.resume() }
            try domain.shutdown()
        }
        try await waitUntilOff(domain)
    }

    func hasFiles() async throws -> Bool {
        try await host.perform { [self] in try !DiskPool.ensure($0, refreshed: true).layers(of: diskName).isEmpty }
    }

    func removeFiles() async throws {
        try await host.perform { [self] connection in
            let pool = try DiskPool.find(connection)
            try pool?.removeDisk(of: diskName)
            if diskName != domainName { try pool?.removeConsole(of: domainName) }
        }
    }

    func saveChanges(as layer: CustomLayer, work: URL) async throws -> UInt64 {
        try await host.perform { [self] in
            try DiskPool.ensure($0, refreshed: true).createLayerDisk(layer.digest, from: diskName, work: work)
        }
    }

    func shell() async throws -> any GuestShell {
        if configuration.system != nil { return SSHShell(client: ssh) }
        return AgentShell(domain: try await requireDomain())
    }

    func resize(memoryMiB: Int?, cpus: Int?) async throws -> DriverConfiguration? {
        var resized = self
        resized.configuration.memory = memoryMiB ?? configuration.memory
        resized.configuration.cpu = cpus ?? configuration.cpu
        try await resized.define()
        return resized.configuration
    }

    // MARK: - Parts

    /// Starts the domain, from its saved memory if it has some. Blocks.
    func start(_ domain: Domain, paused: Bool = false, _ connection: Connection) throws {
        let isSaved = try domain.hasManagedSave
        if !isSaved { try forgetBackingChains(of: domain, connection) }
        try domain.start(paused: paused)
        // Saved memory includes the disk limit of a stall, which nothing would end any more.
        if isSaved, DomainXML.hasDiskLimit(try domain.xml()) {
            for disk in disks { try domain.throttle(disk.target, to: nil) }
        }
    }

    /// Removes libvirt's record of the backing chains from the definition. It then reads them from the layers, which are always
    /// current. Blocks.
    func forgetBackingChains(of domain: Domain, _ connection: Connection) throws {
        guard let definition = DomainXML.withoutBackingChains(try domain.xml(inactive: true)) else { return }
        _ = try connection.defineDomain(xml: definition)
    }

    /// The file with the ``HostPlatform`` of the machine's last suspension.
    var suspensionPlatformFile: URL { store.folder(of: name).appending(path: "suspended.platform") }

    var savedSuspension: HostPlatform.SavedMemory {
        HostPlatform.SavedMemory(
            record: suspensionPlatformFile, host: host,
            remedy: "discard the memory with \"virsh -c \(host.uri) managedsave-remove \(domainName)\" and restart the machine")
    }

    /// The owner of the machine's volumes in ``DiskPool``, apart from its console log.
    var diskName: String { configuration.diskName ?? domainName }

    var disks: [MachineDisk] { MachineDisk.all(of: diskName, further: configuration.disks?.count ?? 0) }

    /// The domain XML that the machine's configuration describes. Blocks.
    ///
    /// - Parameter base: nil for a cloud image.
    func domainXML(_ connection: Connection, base: DiskPool.BaseImage?, hardwareAcceleration: Bool) throws -> DomainXML {
        let pool = try DiskPool.ensure(connection)
        let paths = try disks.map { disk in
            if let path = try currentLayer(of: disk, connection, pool) { return path }
            throw MachineError.failed(
                "the disk of \"\(name)\" is missing: remove the machine with \"\(Program.name) rm \(name)\" and create it again")
        }
        return DomainXML(
            name: domainName, uuid: try requireUUID(), memoryMiB: configuration.memory ?? 1024, cpus: configuration.cpu ?? 1,
            hardwareAcceleration: hardwareAcceleration, base: base, disk: paths[0], swarmd: try swarmdVolume(pool),
            network: networkName, mac: try requireMAC(), store: store.root.path, consoleLog: try pool.consoleLog(of: domainName),
            disks: Array(paths.dropFirst()),
            cards: privateNetworks.map { .init(network: $0.name, mac: $0.card.mac, mtu: $0.card.mtu) },
            seed: base == nil ? try pool.seed(of: diskName) : nil,
            nvram: configuration.system?.firmware == .uefi ? try pool.nvramPath(of: diskName) : nil,
            hasCorrectSwap: try base == nil && connection.emulatesSwapCorrectly)
    }

    /// Redefines the domain from the configuration and the cached result of the acceleration check. Takes effect at the machine's
    /// next start.
    @discardableResult
    func define() async throws -> Domain {
        guard let digest = configuration.image else {
            throw MachineError.failed("config.json of \"\(name)\" has no image")
        }
        let base =
            configuration.system == nil
            ? try await resources.ensureBase(ImageCache(store: store).image(digest: digest)) { _ in } : nil
        var driver = self
        if configuration.orchestrator == .swarmd, configuration.swarmdDigest == nil {
            driver.configuration.swarmdDigest = try await resources.ensureSwarmdVolume(try SwarmdDisk.find(for: store)) { _ in }
                .digest
        }
        return try await host.perform { [driver] connection in
            let xml = try driver.domainXML(
                connection, base: base, hardwareAcceleration: driver.resources.acceleration.lastVerdict?.works ?? false)
            return try connection.defineDomain(xml: xml.text)
        }
    }

    /// Waits until the guest agent answers. The guest can run programs then.
    func waitForAgent() async throws {
        try await AgentShell(domain: requireDomain()).waitUntilReady(timeout: timeout)
    }
}

extension LibvirtDriver {
    /// Creates disk and domain, then forks the template. The machine boots if there is no template, or if it cannot be forked.
    ///
    /// - Returns: true if the machine is a fork.
    func create(_ recipe: TemplateRecipe, template: MachineTemplate?, log: @escaping Log) async throws -> Bool {
        log("Creating libvirt domain...")
        return try await host.perform { [self] connection in
            let pool = try DiskPool.ensure(connection)
            let below = try template.map { try pool.templatePath($0) } ?? recipe.base.disk
            _ = try pool.createDisk(machine: diskName, upon: below)
            _ = try pool.createEmptyDisks(of: diskName, sizesMB: recipe.disksMB)
            let xml = try domainXML(connection, base: recipe.base, hardwareAcceleration: recipe.hardwareAcceleration)
            let domain = try connection.defineDomain(xml: xml.text)
            var isFork = false
            if let template {
                log("Forking template \(template.digest)...")
                do {
                    try fork(connection, template: template, xml: xml)
                    isFork = true
                } catch {
                    log("This host cannot fork the template, so the machine boots, which takes longer: \(error)")
                    if try domain.isActive { try domain.destroy() }
                    _ = try pool.createDisk(machine: diskName, upon: recipe.base.disk)
                }
            }
            if !isFork {
                log("Starting the VM...")
                try domain.start()
            }
            let capacity = try pool.capacity(of: xml.disk)
            if capacity < diskBytes { try domain.resizeDisk("vda", bytes: diskBytes) }
            if let notice = Self.notice(capacity: capacity, wanted: diskBytes) { log(notice) }
            return isFork
        }
    }

    /// Returns true if the disk is larger than its image, so that the file system has to grow.
    func hasLargerDisk() async throws -> Bool {
        try await host.perform { [self] connection in
            try DiskPool.ensure(connection).capacity(ofBase: configuration.image ?? "") < diskBytes
        }
    }

    /// The requested size.
    var diskBytes: UInt64 { UInt64(configuration.diskSize ?? 0) << 20 }

    /// Returns a message if the disk is larger than requested. Disks cannot be smaller than their image.
    static func notice(capacity: UInt64, wanted: UInt64) -> String? {
        guard wanted > 0, capacity > wanted else { return nil }
        return "The disk has \(capacity >> 20) MB instead of \(wanted >> 20) MB, because that is the size of the guest image. "
            + "It only takes up the space that the machine uses."
    }
}

extension LibvirtDriver {
    /// Starts the domain from the frozen state of its template. Blocks.
    ///
    /// The domain's definition does not change: the next start boots from the machine's own disk.
    func fork(_ connection: Connection, template: MachineTemplate, xml: DomainXML) throws {
        var xml = xml
        xml.waitsForState = true
        let pool = try DiskPool.ensure(connection)
        if template.sharesMemory {
            guard let memory = try pool.pool.volume(named: DiskPool.templateMemory(template.digest)) else {
                throw MachineError.failed("the memory of template \(template.digest) is missing: try again")
            }
            xml.memory = DomainXML.MemoryFile(path: try memory.path, isWritten: false)
        }
        guard let state = try pool.pool.volume(named: DiskPool.templateState(template.digest)) else {
            throw MachineError.failed("the state of template \(template.digest) is missing: try again")
        }
        let domain = try connection.createDomain(xml: xml.text, paused: true)
        let hash = Mutex(SHA256())
        try MigrationStream(domain: domain, leavesOutSharedMemory: template.sharesMemory)
            .load(from: state) { bytes in hash.withLock { $0.update(bufferPointer: bytes) } }
        let digest = hash.withLock { $0.finalize().hexadecimal }
        guard digest == template.stateDigest else {
            throw MachineError.failed(
                "template \(template.digest) is damaged: \"\(Program.name) image rm \(template.digest)\", then try again")
        }
        try domain.resume()
    }
}

/// Installs swarmd in machines, and replaces it.
extension LibvirtDriver {
    /// The swarmd disk that the machine's configuration names, if any. Blocks.
    func swarmdVolume(_ pool: DiskPool) throws -> SwarmdVolume? {
        guard let digest = configuration.swarmdDigest else { return nil }
        if let disk = try pool.swarmdVolume(digest) { return disk }
        throw MachineError.failed(
            "the disk with swarmd \(digest), which \"\(name)\" needs, is missing from the storage pool \"\(DiskPool.name)\"")
    }

    /// Returns true if the definition of a machine with swarmd has no swarmd disk. Release 0.1.0 redefined older machines without it.
    private func lacksSwarmd(_ domain: Domain) async throws -> Bool {
        guard configuration.orchestrator == .swarmd else { return false }
        // A saved machine continues with the devices that it had.
        return try await blocking { try !domain.hasManagedSave && DomainXML.swarmdDisks(in: domain.xml(inactive: true)).isEmpty }
    }

    /// Reads the disk in use. A rewind brings back the one of its checkpoint.
    func runningSwarmd() async throws -> String? {
        guard configuration.orchestrator == .swarmd else { return nil }
        let domain = try await requireDomain()
        let disks = try await blocking { DomainXML.swarmdDisks(in: try domain.xml()) }
        return String(disks.last?.serial.dropFirst(SwarmdDisk.serial("").count) ?? "")
    }

    func updateSwarmd(log: @escaping Log) async throws -> DriverConfiguration? {
        guard configuration.orchestrator == .swarmd else { return nil }
        let disk = try await resources.ensureSwarmdVolume(try SwarmdDisk.find(), log: log)
        let replaced = try await replaceSwarmd(with: disk, log: log)
        guard replaced || configuration.swarmdDigest != disk.digest else { return nil }
        // The next boot must use the new version, too.
        var updated = self
        updated.configuration.swarmdDigest = disk.digest
        try await updated.define()
        return updated.configuration
    }

    /// Replaces the swarmd of a running machine.
    ///
    /// - Returns: false if the machine already has this version.
    /// - Throws: if the new version does not start. The machine then continues with the old one.
    private func replaceSwarmd(with disk: SwarmdVolume, log: @escaping Log) async throws -> Bool {
        let domain = try await requireDomain()
        let old = try await blocking { DomainXML.swarmdDisks(in: try domain.xml()) }
        guard !old.contains(where: { $0.serial == disk.serial }) || old.count > 1 else { return false }
        log("Replacing swarmd...")
        let shell = AgentShell(domain: domain)
        if !old.contains(where: { $0.serial == disk.serial }) {
            let target = ["vdb", "vdc", "vdd"].first { target in !old.contains { $0.target == target } } ?? "vde"
            try await blocking { try domain.attachDevice(xml: disk.device(target: target), live: true, config: false) }
        }
        do {
            try await shell.check(Self.switching(to: disk.serial), doing: "starting the new swarmd in \"\(name)\"")
        } catch {
            if let former = old.last(where: { $0.serial != disk.serial }) {
                // A version without this unit opens the socket itself.
                _ = try? await shell.run(
                    "systemctl stop docker-clients.socket; " + Self.switching(to: former.serial), timeout: .seconds(120))
                try? await detachSwarmd(domain, except: former.serial)
            }
            throw error
        }
        try await detachSwarmd(domain, except: disk.serial)
        return true
    }

    /// The guest's command that changes to another swarmd disk.
    static func switching(to serial: String) -> String {
        ShellScript(PackageResources.switch_swarmd_sh).text(with: [serial])
    }

    /// Detaches all other swarmd disks and waits until the guest has released them.
    private func detachSwarmd(_ domain: Domain, except serial: String) async throws {
        try await blocking {
            for disk in DomainXML.swarmdDisks(in: try domain.xml()) where disk.serial != serial {
                let device = SwarmdVolume(digest: String(disk.serial.dropFirst(SwarmdDisk.serial("").count)), path: disk.path)
                try domain.detachDevice(xml: device.device(target: disk.target), live: true, config: false)
            }
        }
        let outcome = try await poll(timeout: .seconds(60), every: .milliseconds(200)) {
            try await blocking { DomainXML.swarmdDisks(in: try domain.xml()).allSatisfy { $0.serial == serial } ? true : nil }
        }
        guard outcome.result != nil else {
            throw MachineError.timedOut("\"\(name)\" did not release the disk with its old swarmd within 60 s")
        }
    }
}

extension LibvirtDriver {
    func consoleTail() async -> String? { await host.consoleTail(of: domainName) }
}

extension LibvirtHost {
    /// The last lines of a domain's serial console, without colours and other controls.
    func consoleTail(of domain: String, lines count: Int = 20) async -> String? {
        // libvirt reads the log, because it belongs to root.
        guard let data = try? await perform({ try DiskPool.find($0)?.consoleTail(of: domain) }) else { return nil }
        let lines = String(decoding: data, as: UTF8.self).split(whereSeparator: \.isNewline).suffix(count)
        let plain = lines.map { $0.contains("\u{1B}") ? $0.replacing(#/\x1B(\[[0-?]*[ -/]*[@-~]|[A-Za-z78])/#, with: "") : $0 }
        return lines.isEmpty ? nil : plain.joined(separator: "\n").printable
    }
}
