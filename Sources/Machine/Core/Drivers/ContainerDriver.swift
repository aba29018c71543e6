import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// Runs machines as system containers: the same guest image on this computer's kernel, through libvirt's LXC driver.
struct ContainerDriver: DomainDriver {

    let host: LibvirtHost
    let store: MachineStore
    var configuration: DriverConfiguration
    let client: SSHClient

    /// - Parameter folder: the machine's folder, or its staging folder.
    init(host: LibvirtHost, store: MachineStore, configuration: DriverConfiguration, folder: URL) {
        self.host = host
        self.store = store
        self.configuration = configuration
        var client = SSHClient(configuration, folder: folder)
        client.keyPath = folder.appending(path: "id_rsa").path
        self.client = client
    }

    func start(log: @escaping Log) async throws {
        if (try? await state()) == .paused { return try await host.perform { [self] in try domain($0)?.resume() } }
        try await restoreNetwork()
        let known: Domain? = try await host.perform { [self] in try domain($0) }
        let machine = if let known { try await updated(known) } else { try await define() }
        try await start(log: log) { _ in machine }
    }

    func stop(log: @escaping Log) async throws {
        let domain = try await requireDomain()
        try await blocking { if try domain.state().state == .paused { try domain.resume() } }
        // The shutdown may end the connection before the command.
        _ = try? await SSHShell(client: client).run("systemctl poweroff", timeout: .seconds(30))
        try await waitUntilOff(domain)
    }

    func hasShutDown(_ domain: Domain) throws -> Bool { try ContainerMonitor.hasExited(domain) }

    /// libvirt lets programs shut down, and other machines would see them close their connections. After a power failure, there is
    /// only silence. So the network cards go first.
    func cutPower(of domain: Domain) throws {
        let cards = [(networkName, try requireMAC())] + privateNetworks.map { ($0.name, $0.card.mac) }
        for (network, mac) in cards {
            try? domain.detachDevice(xml: ContainerXML.interface(network: network, mac: mac), live: true, config: false)
        }
        try? domain.killInit()
        if try endsSoon(domain) { return }
        do {
            try domain.destroy()
        } catch {
            // libvirt fails if the container ends meanwhile, or if systemd removes its group first.
            guard try endsSoon(domain) else { throw error }
        }
    }

    /// Returns true if ``cutPower(of:)`` has taken the network card, and was interrupted then.
    func isLosingPower() async throws -> Bool {
        try await host.perform { [self] connection in
            let card = "/domain/devices/interface/mac[@address='\(try requireMAC())']/@address"
            return XMLReader(try requireDomain(connection).xml())?.text(at: card) == nil
        }
    }

    /// Waits up to two seconds for a container to end. Blocks.
    private func endsSoon(_ domain: Domain) throws -> Bool {
        for _ in 0..<100 {
            guard try domain.isActive else { return true }
            usleep(20_000)
        }
        return false
    }

    func hasFiles() async throws -> Bool {
        try await host.perform { [self] connection in
            let name = URL(filePath: try folder(connection).path).lastPathComponent
            return try DiskPool.ensure(connection, refreshed: true).pool.volume(named: name) != nil
        }
    }

    func removeFiles() async throws {
        let folder = try await host.perform { [self] connection -> ContainerFolder? in
            guard try connection.storagePool(named: DiskPool.name) != nil else { return nil }
            let folder = try self.folder(connection)
            try folder.close(connection)
            return folder
        }
        guard let folder else { return }
        try await HostShell(host: host).removeFolders([folder.path])
    }

    func saveChanges(as layer: CustomLayer, work: URL) async throws -> UInt64 {
        let (own, saved) = try await host.perform { [self] in (try folder($0).path, try DiskPool.ensure($0).path(of: layer)) }
        let script =
            #"rm -rf -- "$2"; mkdir -m 700 "$2"; mv "$1/root" "$1/docker" "$1/containerd" "$2"; sync -f "$2"; du -sB1 "$2""#
        let usage = try await HostShell(host: host).run(script, [own, saved], doing: "saving layer \(layer.digest)")
        return UInt64(usage.prefix { $0.isNumber }) ?? 0
    }

    func consoleTail() async -> String? {
        guard let log = try? await host.perform({ [self] in try folder($0).log($0) }) else { return nil }
        let lines = log.split(separator: "\n")
        return lines.isEmpty ? nil : lines.suffix(20).joined(separator: "\n")
    }

    /// The command that shows the end of libvirt's log of the container.
    var logCommand: String { "sudo tail /var/log/libvirt/lxc/\(domainName).log" }

    func shell() async throws -> any GuestShell { SSHShell(client: client) }

    func resize(memoryMiB: Int?, cpus: Int?) async throws -> DriverConfiguration? {
        var resized = self
        resized.configuration.memory = memoryMiB ?? configuration.memory
        resized.configuration.cpu = cpus ?? configuration.cpu
        try await resized.define()
        return resized.configuration
    }

    func runningSwarmd() async throws -> String? {
        configuration.orchestrator == .swarmd ? configuration.swarmdDigest ?? "" : nil
    }

    func updateSwarmd(log: @escaping Log) async throws -> DriverConfiguration? {
        guard configuration.orchestrator == .swarmd else { return nil }
        let program = try SwarmdDisk.find(for: store)
        guard program.digest != configuration.swarmdDigest else { return nil }
        log("Replacing swarmd...")
        let shell = SSHShell(client: client)
        try await shell.write(try Data(contentsOf: program.binary, options: .mappedIfSafe), to: "/usr/lib/swarmd/new")
        let units = try program.units(in: "new-units").flatMap { [$0.path, Data($0.content.utf8).base64EncodedString()] }
        try await shell.check(
            ShellScript(PackageResources.replace_swarmd_sh).text(with: units), doing: "starting the new swarmd in \"\(name)\"")
        var updated = configuration
        updated.swarmdDigest = program.digest
        return updated
    }

    // MARK: - Parts

    /// Creates the machine's files and starts it.
    ///
    /// - Parameter work: a private folder for temporary files.
    func create(_ identity: GuestIdentity, swarmd: SwarmdDisk?, layer: CustomLayer?, work: URL, log: @escaping Log) async throws {
        let image = try await imageFolder()
        // The first machines may be created at the same time, and only one of them can create the storage pool.
        let lock = try await FileLock.acquire(store.poolLock)
        try await host.perform { connection in
            let pool = try DiskPool.ensure(connection)
            if let swarmd { try SharedSwarmd(digest: swarmd.digest, pool: pool).ensure(swarmd.binary, connection) }
        }
        lock.release()
        try await start(log: log) { isRetry in
            // An interrupted first start may have used up the copy of the layer.
            if isRetry { try await removeFiles() }
            try await host.perform { [self] in try folder($0).create($0, identity, swarmd: swarmd, work: work) }
            if let layer {
                let paths = try await host.perform { [self] in [try DiskPool.ensure($0).path(of: layer), try folder($0).path] }
                try await HostShell(host: host).run(
                    #"cp -a --reflink=auto "$1" "$2/layer""#, paths, doing: "copying layer \(layer.digest)")
            }
            return try await define(image: image)
        }
    }

    /// Gives the domain of a former release the present first program, and leaves everything else as it is.
    private func updated(_ domain: Domain) async throws -> Domain {
        try await host.perform { connection in
            guard let xml = ContainerXML.updatingInitialization(in: try domain.xml()) else { return domain }
            return try connection.defineDomain(xml: xml)
        }
    }

    /// - Parameter prepare: returns the domain, ready for an attempt to start it.
    private func start(log: @escaping Log, prepare: (_ isRetry: Bool) async throws -> Domain) async throws {
        do {
            let started = try await ContainerMonitor.start { isRetry in
                let domain = try await prepare(isRetry)
                try await HostKernel.prepare(for: configuration.orchestrator ?? .engine, host: host, store: store, log: log)
                try await blocking { try domain.start() }
                return domain
            }
            try await raiseMTUs(of: started)
        } catch is ContainerMonitor.ImmediateExit {
            let reason =
                await consoleTail() ?? "It printed nothing. If the host is overloaded, try again; otherwise see: \(logCommand)"
            throw MachineError.failed("\"\(name)\" exited right after each attempt to start it.\n\(reason)")
        } catch let error as LibvirtError where error.message.contains(ContainerFolder.initialization.prefix(20)) {
            // libvirt quotes the beginning of its log, which is this program's script, not the reason.
            throw MachineError.failed(
                "libvirt could not start the container of \"\(name)\". Its log has the reason: \(logCommand)")
        }
    }

    /// libvirt leaves this computer's end of each card at an MTU of 1500.
    private func raiseMTUs(of domain: Domain) async throws {
        for card in configuration.cards ?? [] where card.mtu > 1500 {
            let path = "/domain/devices/interface[mac/@address='\(card.mac)']/target/@dev"
            let device = try await blocking { XMLReader(try domain.xml())?.text(at: path) }
            try await HostShell(host: host).run(
                #"ip link set dev "$1" mtu "$2""#, [device ?? "", "\(card.mtu)"], doing: "setting the MTU of \"\(name)\"")
        }
    }

    /// Redefines the domain from the configuration. Takes effect at the machine's next start.
    @discardableResult
    private func define(image: String? = nil) async throws -> Domain {
        let image = if let image { image } else { try await imageFolder() }
        return try await host.perform { [self] connection in
            let xml = ContainerXML(
                name: domainName, uuid: try requireUUID(), memoryMiB: configuration.memory ?? 1024, cpus: configuration.cpu ?? 1,
                image: image, files: try folder(connection).path,
                swarmd: try configuration.sharedSwarmd.map { try SharedSwarmd(digest: $0, pool: .ensure(connection)).path },
                network: networkName, mac: try requireMAC(),
                store: store.root.path, cards: privateNetworks.map { ($0.name, $0.card.mac) })
            return try connection.defineDomain(xml: xml.text)
        }
    }

    /// The folder with the guest image's files.
    private func imageFolder() async throws -> String {
        guard let digest = configuration.image else {
            throw MachineError.failed("config.json of \"\(name)\" has no image")
        }
        return try await ImageCache(store: store).unpack(try ImageCache(store: store).image(digest: digest)).path
    }

    func folder(_ connection: Connection) throws -> ContainerFolder {
        guard let pool = try DiskPool.ensure(connection).pool.targetPath else { throw DiskPool.notAFolder }
        return ContainerFolder(domain: domainName, pool: pool)
    }
}

extension DriverConfiguration {
    /// True for a container, false for a virtual machine or another host.
    var isContainer: Bool { libvirtURI == LibvirtHost.containerURI }
}
