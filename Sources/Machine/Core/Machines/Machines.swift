import Basics
import DockerAPIClient
import Foundation
import Libvirt
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// The machines of one store. Creates machines and finds them by name.
public struct Machines: Sendable {
    public let store: MachineStore
    public let certificates: CertificateFiles
    let host: LibvirtHost
    /// libvirt's driver for containers.
    let containerHost = LibvirtHost(uri: LibvirtHost.containerURI)

    /// - Parameters:
    ///   - libvirtURI: defaults to `LIBVIRT_DEFAULT_URI`, then to `qemu:///system`.
    ///   - certificatePaths: defaults to the store's own certificates.
    public init(store: MachineStore, libvirtURI: String? = nil, certificatePaths: CertificateFiles.Paths? = nil) {
        self.store = store
        self.certificates = CertificateFiles(store: store, paths: certificatePaths)
        self.host = LibvirtHost(uri: libvirtURI)
    }

    /// The libvirt that runs new machines.
    public var libvirtURI: String { host.uri }

    /// - Throws: `MachineError.doesNotExist`, `.unreadable`.
    public func machine(_ name: String) throws -> Machine {
        let configuration = try store.load(name)
        let folder = store.folder(of: name)
        return machine(configuration, driver: try driver(for: configuration, folder: folder), folder: folder)
    }

    /// All machines, in no particular order. Machines with an unreadable configuration are failures.
    public func all() -> [(name: String, machine: Result<Machine, any Error>)] {
        store.names().map { name in (name, Result { try machine(name) }) }
    }

    func machine(_ configuration: HostConfiguration, driver: any Driver, folder: URL) -> Machine {
        Machine(configuration: configuration, folder: folder, driver: driver, store: store, certificates: certificates)
    }

    /// - Parameter folder: the machine's folder, or its staging folder.
    func driver(for configuration: HostConfiguration, folder: URL) throws -> any Driver {
        guard !configuration.isForeign else {
            return ForeignDriver(
                name: configuration.name, driverName: configuration.driverName,
                engine: EngineEndpoint(
                    host: configuration.driver.ipAddress, port: configuration.driver.enginePort ?? 2376, certificates: folder),
                client: SSHClient(configuration, folder: folder))
        }
        return switch try DriverKind(name: configuration.driverName) {
        case .none: NoneDriver()
        case .generic:
            GenericDriver(
                client: SSHClient(configuration, folder: folder), enginePort: configuration.driver.enginePort ?? 2376)
        case .libvirt where configuration.driver.isContainer: containerDriver(configuration.driver, folder: folder)
        case .libvirt: libvirtDriver(configuration.driver, folder: folder)
        }
    }

    func libvirtDriver(_ configuration: DriverConfiguration, folder: URL? = nil, timeout: Duration = CreateRequest.defaultTimeout)
        -> LibvirtDriver
    {
        let isOurs = configuration.libvirtURI == nil || configuration.libvirtURI == host.uri
        return LibvirtDriver(
            host: isOurs ? host : LibvirtHost(uri: configuration.libvirtURI), store: store, configuration: configuration,
            timeout: timeout, folder: folder)
    }

    func containerDriver(_ configuration: DriverConfiguration, folder: URL) -> ContainerDriver {
        ContainerDriver(host: containerHost, store: store, configuration: configuration, folder: folder)
    }

    var resources: SharedResources { SharedResources(host: host, store: store) }
}

extension Machines {
    /// All templates, newest first.
    public func templates() async throws -> [MachineTemplate] {
        try await host.perform { try DiskPool.find($0)?.templates() ?? [] }
    }

    /// Builds the template for machines of this size unless it exists.
    ///
    /// - Parameter request: only memory, processors, image and orchestrator matter.
    /// - Returns: the template's digest, and true if it was built now.
    public func buildTemplate(
        _ request: CreateRequest, log: @escaping Log
    ) async throws -> (digest: String, built: Bool) {
        guard TemplateBuilder.isPossible(uri: host.uri) else {
            throw MachineError.failed("templates require a libvirt on this host, but \(host.uri) is on another")
        }
        let (image, swarmdDisk) = try resources.find(for: request)
        let recipe = try await resources.recipe(for: request, image: image, swarmdDisk: swarmdDisk, log: log)
        let name = request.network ?? store.network
        let subnet = try await host.perform {
            try LabNetwork.find($0, name: name)?.subnet ?? request.cidr ?? LabNetwork.freeSubnet($0)
        }
        let (template, built) = try await templateBuilder(for: request, subnet: subnet).ensure(recipe, log: log)
        return (template.digest, built)
    }

    /// - Parameters:
    ///   - subnet: the network of the first machines that fork the template.
    ///   - daemonFile: the settings of the template's ``CustomLayer``.
    func templateBuilder(for request: CreateRequest, subnet: MachineSubnet, daemonFile: String? = nil) -> TemplateBuilder {
        let registry = ImageRegistry(store: store, address: subnet.gateway.description)
        return TemplateBuilder(
            host: host, store: store, timeout: request.timeout,
            engine: EngineConfiguration(
                provider: request.driverName, options: EngineOptions(), mirror: registry.url(port: request.imageOrder.port),
                provisioned: daemonFile, isMirrorInsecure: true))
    }

    /// Removes a template.
    ///
    /// - Parameter prefix: the digest, or a unique beginning of it.
    /// - Throws: `MachineError.failed` if no template or several match, or if machines are based on it.
    public func removeTemplate(_ prefix: String, log: @escaping Log) async throws {
        let matches = try await templates().filter { !prefix.isEmpty && $0.digest.hasPrefix(prefix) }
        guard let template = matches.first else { throw MachineError.failed("there is no template \"\(prefix)\"") }
        guard matches.count == 1 else {
            throw MachineError.failed("\"\(prefix)\" matches several templates: use a longer prefix")
        }
        let lock = try await FileLock.acquire(store.templateLock(template.digest))
        defer { withExtendedLifetime(lock) {} }
        try await host.perform { try DiskPool.find($0)?.removeTemplate(template.digest) }
        log("Removed template \(template.digest)")
    }
}

extension Machines {
    /// Removes the machine's folder only. Its domain and its disks remain.
    public func forget(_ name: String) throws { try store.removeFolder(of: name) }
}

extension Machine {
    /// Upgrades the engine, in machines of this program's image also all other packages.
    public func upgrade(log: @escaping Log) async throws {
        try requireEngine()
        try await requireRunning()
        log("Upgrading docker...")
        let shell = try await driver.shell()
        try await shell.check(
            ShellScript(PackageResources.upgrade_sh).text(with: []), doing: "upgrading docker in \"\(name)\"",
            timeout: .seconds(1800))
        if try await shell.run("readlink /usr/local/lib/docker-engine/current | grep -vx debian", timeout: .seconds(60)).succeeded
        {
            log("\"\(name)\" keeps the version of Docker that was chosen for it: --engine-version chooses another one.")
        }
        log("Restarting docker...")
        // systemd refuses a unit that was started several times within a minute.
        try await shell.check(
            "systemctl reset-failed docker; systemctl restart docker", doing: "restarting docker in \"\(name)\"")
        try await Provisioner(machine: self, log: log).waitForEngine()
    }
}

extension Machines {
    /// The kernel, processor and microcode that virtual machines see under KVM; nil if they are emulated.
    public var acceleratingProcessor: String? {
        resources.acceleration.lastVerdict?.works == true ? AccelerationCheck.kernelAndProcessor : nil
    }

    /// True if virtual machines would be emulated on this computer, and containers can take their place.
    public func shouldBeLight() async -> Bool {
        do {
            let isOffered = try await host.perform { (try? $0.domainCapabilities(virtualizationType: "kvm")) != nil }
            if isOffered {
                let base = try await resources.ensureBase(ImageCache(store: store).currentGuestImage()) { _ in }
                guard try await !resources.acceleration.verdict(base: base, log: { _ in }).works else { return false }
            }
            guard await ContainerObstacle.find(containerHost) == nil else { return false }
            return await kernelSupport().carriesSwarms
        } catch { return false }
    }

    /// Returns what light machines can do on this computer's kernel.
    public func kernelSupport() async -> KernelSupport { await KernelTrial(host: containerHost, store: store).support() }
}

extension Machines {
    /// Makes a new machine part of a classic Swarm before it becomes visible.
    func startClassicSwarm(on name: String, log: Log) async throws {
        let folder = store.stagingFolder(of: name)
        let configuration = try HostConfiguration(contentsOf: folder.appending(path: "config.json"))
        let machine = machine(configuration, driver: try driver(for: configuration, folder: folder), folder: folder)
        try await machine.startClassicSwarm(log: log)
    }
}
