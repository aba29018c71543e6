import Basics
import Foundation
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// Everything that Swarmlab has created on this host for a store and its instances.
public struct Installation: Sendable {
    /// A lab that is up on this host.
    public struct Lab: Sendable {
        public let name: String
        public let store: MachineStore
    }

    public let labs: [Lab]
    /// The machines on libvirt.
    public let machines: [Machine]
    /// The machines of the original docker-machine, and users' own servers. Their folders have the only keys to them, so they stay.
    public let keptMachines: [String]
    /// The number of labs in the cache.
    public let parkedLabs: Int
    public let libvirt: LibvirtObjects
    public let files: StoreFiles

    private let own: Machines
    private let stores: [Machines]

    public var isEmpty: Bool { machines.isEmpty && libvirt.isEmpty && files.present.isEmpty }

    /// Examines the host, and changes nothing.
    ///
    /// - Throws: `MachineError.failed` while there is a class, and if libvirt does not answer.
    public init(of own: Machines, environment: [String: String]) async throws {
        let store = own.store
        guard store.instanceName == nil else {
            throw MachineError.failed("\(store.root.path) is an instance: uninstall its store, \(store.base.path)")
        }
        files = StoreFiles(store: store, environment: environment)
        if let name = files.classes.first {
            throw MachineError.failed(
                "class \"\(name)\" has not ended, and its results would be lost: run \"lab class down \(name)\" "
                    + "on the computer that has begun it")
        }
        self.own = own
        stores = store.withInstances().map { Machines(store: $0, libvirtURI: own.libvirtURI) }
        var machines: [Machine] = []
        var kept: [String] = []
        for (name, loaded) in stores.flatMap({ $0.all().sorted { $0.name < $1.name } }) {
            if let machine = try? loaded.get(), machine.driver is any DomainDriver {
                machines.append(machine)
            } else {
                kept.append(name)
            }
        }
        self.machines = machines
        keptMachines = kept
        labs = stores.flatMap { machines in OwnedFiles.labs(in: machines.store).map { Lab(name: $0, store: machines.store) } }
        parkedLabs = own.parked.count
        libvirt = try await LibvirtObjects(of: stores.map(\.store), on: own.host, containers: own.containerHost)
    }

    /// Removes everything. The store goes last, so that the next attempt finds what a failure or an interruption has left.
    public func remove(log: @escaping Log) async throws {
        for lab in labs { try await remove(lab, log: log) }
        for machines in stores { await machines.recover(log: log) }
        try await mapConcurrently(machines.filter(\.exists), limit: 4) { machine in
            try await machine.remove { _ in }
            log("Removed machine \(machine.label)")
        }
        try await own.evict { _ in true }
        for store in stores.map(\.store) {
            for registry in ImageRegistry.running(store: store) { await registry.stop() }
        }
        let cacheUser = try await libvirt.remove(log: log)
        for store in stores.map(\.store) {
            for network in store.closedNetworkNames where store.isClosed(network: network) {
                try await dismantle(network, in: store)
            }
        }
        if let cacheUser { log("Kept \(own.store.cache.path), because \(cacheUser) uses it") }
        try files.remove(keepingCache: cacheUser != nil)
        if cacheUser == nil, FileManager.default.fileExists(atPath: own.store.root.path) {
            log("Kept the files in \(own.store.root.path) that Swarmlab did not create")
        }
    }

    /// Removes the rules of a closed network, unless it was kept for a machine, which could then reach outside.
    private func dismantle(_ network: String, in store: MachineStore) async throws {
        guard try await own.host.perform({ try $0.network(named: network) == nil }) else {
            throw MachineError.failed(
                "a machine that stays is on the closed network \"\(network)\", and needs its rules: remove it, and repeat this")
        }
        try await ClosedNetwork(network, in: store).dismantle()
    }

    /// Leaves the work to `lab`, which also ends the lab's processes and removes its Docker context.
    private func remove(_ lab: Lab, log: Log) async throws {
        guard let program = Program.companion("lab") else {
            throw MachineError.failed("cannot remove lab \"\(lab.name)\", because the program lab is not beside this one")
        }
        var command = Command(
            program.path, ["down", "--storage-path", lab.store.root.path, "--libvirt-uri", own.libvirtURI, lab.name])
        command.environment = ["LAB_HOST": "localhost", "LAB_INSTANCE": nil, "LAB_CACHE_SIZE": "0"]
        let result = try await command.run()
        guard result.succeeded else {
            let reason = result.errorText.trimmingCharacters(in: .whitespacesAndNewlines)
            throw MachineError.failed("cannot remove lab \"\(lab.label)\": \(reason)")
        }
        log("Removed lab \(lab.label)")
    }
}

extension Installation.Lab {
    /// The name, behind that of its instance: `job7/shop`.
    public var label: String { store.label(of: name) }
}

extension Machine {
    /// The name, behind that of its instance: `job7/n1`.
    public var label: String { store.label(of: name) }
}

extension MachineStore {
    fileprivate func label(of name: String) -> String { instanceName.map { "\($0)/\(name)" } ?? name }
}
