import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// A driver whose machines are libvirt domains on the lab network: virtual machines or containers.
protocol DomainDriver: Driver {
    var host: LibvirtHost { get }
    var store: MachineStore { get }
    var configuration: DriverConfiguration { get }

    /// Ends a running domain at once, like a power failure. Blocks.
    func cutPower(of domain: Domain) throws

    /// Returns true when a shutdown is complete. Blocks.
    func hasShutDown(_ domain: Domain) throws -> Bool

    /// Returns true if the machine has the disk or folder from which ``Driver/start(log:)`` recreates a missing domain.
    func hasFiles() async throws -> Bool

    /// Removes the machine's files. Missing ones are ignored.
    func removeFiles() async throws

    /// Stores what a machine that is off has changed in the guest image, and returns the bytes on disk.
    ///
    /// - Parameter work: a private folder for temporary files.
    func saveChanges(as layer: CustomLayer, work: URL) async throws -> UInt64
}

extension DomainDriver {
    var name: String { configuration.machineName }
    /// The machine's name in libvirt.
    var domainName: String { configuration.domainName ?? name }
    var networkName: String { configuration.network ?? LibvirtNames.baseNetwork }
    var privateNetworks: [PrivateNetwork] { (configuration.cards ?? []).map { PrivateNetwork(card: $0, store: store) } }
    var resources: SharedResources { SharedResources(host: host, store: store) }
    var managesLogin: Bool { true }
    var consoleCommand: Command? { Command("virsh", ["-c", host.uri, "console", domainName]) }

    func state() async throws -> MachineState {
        try await host.perform { [self] connection in
            let domain = try requireDomain(connection)
            return MachineState(try domain.state().state, isSaved: try domain.hasManagedSave)
        }
    }

    func kill() async throws {
        let domain = try await requireDomain()
        try await blocking { [self] in try cutPower(of: domain) }
    }

    func cutPower(of domain: Domain) throws { try domain.destroy() }

    func hasShutDown(_ domain: Domain) throws -> Bool { try !domain.isActive }

    func restart(log: @escaping Log) async throws {
        try await stop(log: log)
        try await start(log: log)
    }

    func remove(log: @escaping Log) async throws {
        try await host.perform { [self] in try removeDomain($0) }
        try await removeFiles()
        try await releaseAddresses()
    }

    /// Frees the machine's addresses, and removes each network that no other machine uses.
    func releaseAddresses() async throws {
        let lock = try await FileLock.acquire(store.networkLock)
        defer { withExtendedLifetime(lock) {} }
        let freed: String? = try await host.perform { [self] connection in
            for network in privateNetworks { try network.release(from: name, connection) }
            guard let network = try LabNetwork.find(connection, name: networkName) else { return nil }
            try network.release {
                // A create that was interrupted may not know the address yet.
                configuration.ipAddress.isEmpty
                    ? $0.name == name && store.libvirtNames.owns(network: networkName)
                    : $0.address == configuration.ipAddress && $0.mac == configuration.macAddress
            }
            return try network.removeIfUnused() ? network.gateway : nil
        }
        guard let freed else { return }
        await ImageRegistry(store: store, address: freed).stop()
        try await ClosedNetwork(networkName, in: store).dismantle()
    }

    func gateway() async throws -> String? {
        try await host.perform { [self] in try LabNetwork.find($0, name: networkName)?.gateway }
    }

    // MARK: - Parts

    /// Stops and undefines the domain. Blocks.
    ///
    /// Retries, because libvirtd may still be starting the domain for a process that was killed.
    func removeDomain(_ connection: Connection) throws {
        for attempt in 1...25 {
            guard let domain = try domain(connection) else { return }
            do {
                if try domain.isActive { try cutPower(of: domain) }
                if try domain.isPersistent { try domain.undefine(configuration.isContainer ? [] : .everythingButNVRAM) }
            } catch {
                guard attempt < 25 else { throw error }
            }
            if attempt > 1 { usleep(200_000) }
        }
        guard try domain(connection) == nil else {
            throw MachineError.failed(
                "cannot remove the libvirt domain \"\(domainName)\": \"virsh -c \(host.uri) destroy \(domainName)\" stops it")
        }
    }

    /// The machine's domain, if it exists. Blocks.
    func domain(_ connection: Connection) throws -> Domain? {
        guard let uuid = configuration.domainUUID else { return nil }
        return try connection.domain(uuid: uuid)
    }

    func requireDomain() async throws -> Domain { try await host.perform { [self] in try requireDomain($0) } }

    /// The machine's domain. Blocks.
    func requireDomain(_ connection: Connection) throws -> Domain {
        if let domain = try domain(connection) { return domain }
        throw MachineError.domainMissing(machine: name, domain: domainName)
    }

    /// Waits until the domain is off after a shutdown has begun.
    func waitUntilOff(_ domain: Domain, timeout: Duration = .seconds(180)) async throws {
        let outcome = try await poll(timeout: timeout, every: .milliseconds(200)) {
            try await blocking { try hasShutDown(domain) } ? true : nil
        }
        guard outcome.result != nil else {
            throw MachineError.timedOut(
                "\"\(name)\" did not shut down within \(timeout.components.seconds) s: "
                    + "\"\(Program.name) kill \(name)\" ends it at once, \"\(Program.name) console \(name)\" shows what it is doing"
            )
        }
    }

    /// Recreates the network and the machine's address reservation if they were removed, and the rules of a closed network.
    func restoreNetwork() async throws {
        let lock = try await FileLock.acquire(store.networkLock)
        defer { withExtendedLifetime(lock) {} }
        let mac = try requireMAC()
        try await host.perform { [self] connection in
            let subnet = configuration.hostOnlyCIDR.flatMap { try? MachineSubnet($0) }
            try LabNetwork.ensure(connection, name: networkName, cidr: subnet)
                .restore(names: store.libvirtNames.reservations(name), mac: mac, address: configuration.ipAddress)
            for network in privateNetworks { try network.ensure(connection) }
        }
        lock.release()
        try await ClosedNetwork(networkName, in: store).enforce(on: host)
    }

    /// Gives the further cards of a new machine their addresses. In a cloud image, cloud-init has done so.
    func configureCards() async throws {
        guard configuration.system == nil else { return }
        for (index, card) in (configuration.cards ?? []).enumerated() {
            let arguments = ["eth\(index + 1)", card.mac, "\(card.address ?? "")/\(card.subnet.block.length)", "\(card.mtu)"]
            try await shell().check(
                ShellScript(PackageResources.configure_card_sh).text(with: arguments), doing: "configuring \(arguments[0])")
        }
    }

    func requireMAC() throws -> String {
        if let mac = configuration.macAddress { return mac }
        throw MachineError.failed("config.json of \"\(name)\" has no MAC address")
    }

    func requireUUID() throws -> String {
        if let uuid = configuration.domainUUID { return uuid }
        throw MachineError.failed("config.json of \"\(name)\" has no domain UUID")
    }
}

extension MachineState {
    /// - Parameter isSaved: true if libvirt has saved the domain's memory.
    init(_ state: DomainState, isSaved: Bool) {
        self =
            switch state {
            case .running, .blocked: .running
            case .paused: .paused
            case .suspended: .saved
            case .shuttingDown: .stopping
            case .shutOff: isSaved ? .saved : .stopped
            case .crashed: .error
            case .noState: .none
            }
    }
}
