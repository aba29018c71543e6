import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel
import MachineRegistry

/// A network whose machines reach only each other, the host's DHCP, DNS and registry, and what its ``NetworkPolicy`` allows.
///
/// Its ``NetworkRules`` follow from the files in its folder, so any process can restore them. All methods do nothing for an open network.
struct ClosedNetwork: Sendable {
    let name: String
    let store: MachineStore

    init(_ name: String, in store: MachineStore) {
        self.name = name
        self.store = store
    }

    private var folder: URL { store.folder(ofClosedNetwork: name) }
    private var siteFile: URL { folder.appending(path: "site.json") }
    /// The folder with the ``ProvisioningPermit`` of each machine. A permit is active while its lock is held, so a crash revokes it.
    private var permits: URL { folder.appending(path: "provisioning") }
    private func permitLock(of machine: String) -> URL { permits.appending(path: machine.lowercased()) }
    private func permitFile(of machine: String) -> URL { permits.appending(path: ".\(machine.lowercased()).json") }
    var refusedNames: RefusedNames { RefusedNames(file: folder.appending(path: "refused-names.json")) }

    private var shell: HostShell { HostShell(host: LibvirtHost(uri: LibvirtHost.containerURI)) }
    private var site: NetworkSite? { try? JSONDecoder().decode(NetworkSite.self, from: Data(contentsOf: siteFile)) }

    private var guardProcess: BackgroundProcess {
        BackgroundProcess(
            pidFile: folder.appending(path: "guard.pid"), logFile: guardLog, mark: "\(store.root.path)\0guard\0\(name)\0")
    }
    private var guardLog: URL { folder.appending(path: "guard.log") }

    /// Returns the rules as they should be now; nil if the network is open or not running.
    func rules() throws -> NetworkRules? {
        guard let policy = try store.policy(of: name), let site, HostInterfaces.exists(index: site.bridge) else { return nil }
        var rules = NetworkRules(site: site, policy: policy)
        for machine in (try? FileManager.default.contentsOfDirectory(atPath: permits.path)) ?? [] {
            guard let address = site.machines[machine], try FileLock.tryAcquire(permitLock(of: machine), isShared: true) == nil
            else { continue }
            let file = permitFile(of: machine)
            rules.provisioning[address] = try? JSONDecoder().decode(ProvisioningPermit.self, from: Data(contentsOf: file))
        }
        if policy.allowed.contains(.internet) || !rules.provisioning.isEmpty {
            rules.routes = HostInterfaces.routedBlocks()
        }
        return rules
    }

    /// Verifies that the rules are in force, loads them if not, and starts the guard unless it is running.
    ///
    /// Call it after each change of the network, and before a machine starts on it.
    ///
    /// - Throws: `MachineError.failed` if this computer cannot close the network.
    func enforce(on host: LibvirtHost) async throws {
        guard store.isClosed(network: name) else { return }
        let lock = try await lock()
        defer { withExtendedLifetime(lock) {} }
        let program = try BackgroundProcess.program(for: "the guard of a closed network")
        guard let present = try await host.perform({ try survey($0, program: program) }) else { return }
        let former = site
        if let former, former.bridge != present.bridge || former.program != present.program { await guardProcess.stop() }
        if present != former { try JSONEncoder().encode(present).writePrivately(to: siteFile) }
        if let rules = try rules(), RuleProbe.verdict(on: rules) != .inForce { try await load(rules) }
        if guardProcess.id == nil { try await startGuard(program) }
    }

    /// Returns true if the rules are in force and the guard is running.
    func isIntact() throws -> Bool { try guardProcess.id != nil && rules().map(RuleProbe.verdict) == .inForce }

    /// Loads the rules again if they have gone or changed, as after `nft flush ruleset`. Returns true then.
    func repair() async throws -> Bool {
        guard let seen = try rules(), RuleProbe.verdict(on: seen) == .missing else { return false }
        let lock = try await lock()
        defer { withExtendedLifetime(lock) {} }
        guard let rules = try rules(), RuleProbe.verdict(on: rules) == .missing else { return false }
        try await load(rules)
        return true
    }

    /// Removes the rules and the guard of a network that has gone. The policy stays for its next machine.
    func dismantle() async throws {
        guard store.isClosed(network: name) else { return }
        let lock = try await lock()
        defer { withExtendedLifetime(lock) {} }
        await guardProcess.stop()
        guard let site else { return }
        // The rules concern no other bridge, so they do no harm if they stay.
        _ = try? await removeTable(of: site)
        try FileManager.default.removeItem(at: siteFile)
    }

    func open() async throws {
        guard store.isClosed(network: name) else { return }
        let lock = try await lock()
        defer { withExtendedLifetime(lock) {} }
        await guardProcess.stop()
        if let rules = try rules() { try await removeTable(of: rules.site) }
        try FileManager.default.removeItem(at: folder)
    }

    /// Records what a machine may reach while its permit is active.
    func save(_ permit: ProvisioningPermit, of machine: String) throws {
        try MachineStore.makeFolder(permits)
        try JSONEncoder().encode(permit).writePrivately(to: permitFile(of: machine))
    }

    /// Activates a machine's permit, from the next ``enforce(on:)`` until the lock is released.
    func activatePermit(of machine: String) async throws -> FileLock { try await FileLock.acquire(permitLock(of: machine)) }

    func refusals(since: Date) async throws -> Set<Refusal> {
        guard let rules = try rules() else { return [] }
        // The guard writes its names at intervals.
        try await Task.sleep(for: NetworkGuard.interval)
        let listing = try await shell.run(
            #"nft --json list set inet "$1" refused"#, [rules.site.table], doing: "reading the refused connections")
        return try RefusedPorts(listing: listing).all(since: since, under: rules).union(
            refusedNames.all(since: since).map(Refusal.name))
    }

    // MARK: - Parts

    private func lock() async throws -> FileLock { try await FileLock.acquire(folder.appending(path: "lock")) }

    /// Returns nil if the network is not running. Blocks.
    private func survey(_ connection: Connection, program: URL) throws -> NetworkSite? {
        guard let found = try LabNetwork.find(connection, name: name), try found.network.isActive else { return nil }
        // After a restart of the host, it must not run without its rules.
        if try found.network.autostart { try found.network.setAutostart(false) }
        let bridge = if_nametoindex(try found.network.bridgeName)
        guard bridge > 0, HostInterfaces.subnets().contains(found.subnet) else {
            throw MachineError.failed(
                "cannot close the network \"\(name)\", because its libvirt is on another computer: use lab --host")
        }
        let further = try connection.networks().filter { $0.name.hasPrefix(store.libvirtNames.privateNetworkPrefix) }
        let machines = try found.reservations().map { ($0.name.lowercased(), $0.address) }
        let hasFormerMachines = store.names().compactMap { try? store.load($0).driver }.contains {
            $0.network == name && $0.imageOrder == nil
        }
        return NetworkSite(
            bridge: bridge, privateBridges: further.compactMap { try? if_nametoindex($0.bridgeName) }.filter { $0 > 0 }.sorted(),
            gateway: found.gateway, subnet: found.subnet.block.description, machines: Dictionary(machines) { first, _ in first },
            registryPorts: ImageOrder.allCases.map(\.port) + (hasFormerMachines ? [ImageRegistry.formerPort] : []),
            program: "\(program.resolvingSymlinksInPath().modificationDate?.timeIntervalSince1970 ?? 0)")
    }

    private func load(_ rules: NetworkRules) async throws {
        do {
            try await shell.run(
                #"printf '%s\n' "$1" | nft -f -"#, [rules.text.description], doing: "closing the network \"\(name)\"")
        } catch {
            try Task.checkCancellation()
            let installation = PackageManager.installation(
                of: "nftables libvirt-daemon-driver-lxc", fedora: "nftables libvirt-daemon-lxc")
            throw MachineError.failed(
                "\(error)\nA closed network needs nftables and libvirt's LXC driver: \(installation). "
                    + "With --allow all, the machines reach everything that this computer does.")
        }
        guard RuleProbe.verdict(on: rules) != .missing else {
            throw MachineError.failed(
                "the rules that close the network \"\(name)\" were loaded, but are not in force: "
                    + "stop the program that resets this host's firewall, and try again")
        }
    }

    private func removeTable(of site: NetworkSite) async throws {
        try await shell.run(
            #"nft "add table inet $1; delete table inet $1""#, [site.table], doing: "opening the network \"\(name)\"")
    }

    private func startGuard(_ program: URL) async throws {
        try await guardProcess.start(program, ["--storage-path", store.root.path, "guard", name])
        try await guardProcess.waitUntilReady(saying: NetworkGuard.greeting, as: "the name server of the network \"\(name)\"")
    }
}
