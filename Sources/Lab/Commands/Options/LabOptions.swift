import ArgumentParser
import Foundation
import LabCore
import LabFile
import LabHosts
import MachineHost
import MachineModel

/// Options of every command: the machine store and the hypervisor.
struct LabOptions: ParsableArguments {
    @Option(
        name: [.customShort("s"), .long],
        help: "Directory of the machine store. ($MACHINE_STORAGE_PATH; default: ~/.docker/machine)")
    var storagePath: String?

    @Option(name: .customLong("libvirt-uri"), help: "URI of the libvirt daemon. ($LIBVIRT_DEFAULT_URI)")
    var libvirtURI: String?

    @Option(
        help: ArgumentHelp(
            "Use separate machines in a network of their own, so that a lab can be up several times. ($LAB_INSTANCE)",
            valueName: "name"))
    var instance: String?

    /// Read by ``HostChoice``.
    @Option(
        help: ArgumentHelp(
            "Run the command on this remote host, over SSH. ($LAB_HOST; default: where the lab is, see lab host)",
            valueName: "host"))
    var host: String?

    @OptionGroup var sending: SendOptions

    func validate() throws {
        guard let instance = chosenInstance, !Names.isLab(instance) else { return }
        throw ValidationError("--instance: \"\(instance)\" is invalid; use lower-case letters, digits and hyphens")
    }

    var chosenInstance: String? {
        instance ?? ProcessInfo.processInfo.environment["LAB_INSTANCE"].flatMap { $0.isEmpty ? nil : $0 }
    }

    var ownStore: MachineStore {
        let set = storagePath ?? ProcessInfo.processInfo.environment["MACHINE_STORAGE_PATH"] ?? ""
        return MachineStore(
            root: set.isEmpty
                ? FileManager.default.homeDirectoryForCurrentUser.appending(path: ".docker/machine") : URL(filePath: set))
    }

    var machineStore: MachineStore { chosenInstance.map(ownStore.instance) ?? ownStore }

    var store: LabStore { store(of: chosenInstance) }

    func store(of instance: String?) -> LabStore { LabStore(root: (instance.map(ownStore.instance) ?? ownStore).root) }

    /// The hosts of labs that were created from this computer.
    var places: LabPlaces { LabPlaces(root: ownStore.root) }

    /// The folder for keys of machines on another computer.
    func hostFiles(_ host: RemoteHost) -> URL { ownStore.root.appending(path: "hosts").appending(path: host.description) }

    /// The stores that `lab ls` shows: the chosen instance, or the user's own store and all its instances.
    var visibleStores: [MachineStore] {
        chosenInstance == nil ? ownStore.withInstances() : [machineStore]
    }

    func fleet() async throws -> any Fleet { try await fleet(of: machineStore) }

    func fleet(of store: MachineStore) async throws -> any Fleet {
        guard let make = CommandContext.current.makeFleet else { throw LabError("this program has no machine driver") }
        let environment = ProcessInfo.processInfo.environment
        return try await make(.init(storagePath: store.root, libvirtURI: libvirtURI ?? environment["LIBVIRT_DEFAULT_URI"]))
    }

    /// Removes the chosen instance's folder if no lab is up in it. Call this method after the lab's lock is released.
    func removeUnusedInstance() {
        // A store that the user has named by its path stays, wherever it is.
        guard machineStore.root.path != ownStore.root.path else { return }
        machineStore.removeIfUnused()
    }

    private var locator: LabLocator {
        LabLocator(directory: URL(filePath: FileManager.default.currentDirectoryPath, directoryHint: .isDirectory), store: store)
    }

    /// Finds a lab file, whatever else is up under its name.
    func find(_ lab: String?, for purpose: LabLocator.Purpose = .changing) throws -> LabLocator.Found {
        try locator.find(lab ?? defaultLab, for: purpose)
    }

    /// Finds the lab on whose machines a command acts.
    func target(_ lab: String?, for purpose: LabLocator.Purpose = .changing) throws -> LabLocator.Found {
        let found = try find(lab, for: purpose)
        try locator.checkIdentity(of: found, for: purpose)
        return found
    }

    /// The lab that `LAB` names, if it is up. CI jobs use the same variable for other things.
    var defaultLab: String? { CommandContext.current.environment["LAB"].flatMap { try? store.load($0)?.name } }

    /// Returns the run of a lab if this program is part of its command.
    func enclosingRun(of lab: String) -> CommandRun? {
        store.enclosingRun(of: lab, environment: CommandContext.current.environment)
    }

    /// Locks a lab for a command that may also be called within `lab run`.
    func lock(_ lab: String) throws -> LabLock { try enclosingRun(of: lab) == nil ? store.lock(lab) : store.lockWithinRun(lab) }

    /// - Throws: ``LabError`` if this program is part of the command of the lab's run.
    func refuseWithinRun(of lab: String, _ verb: String) throws {
        guard enclosingRun(of: lab) != nil else { return }
        throw LabError("lab \(verb) cannot use lab \"\(lab)\" within its lab run; lab reset returns to the state after the steps")
    }

    /// Opens a lab. Every command that uses its machines starts here.
    ///
    /// - Parameter inheriting: the state whose settings apply if the lab is not up.
    func workspace(
        _ lab: String?, for purpose: LabLocator.Purpose = .changing, flags: LabSettings.Flags = .init(),
        inheriting original: LabState? = nil, events: @escaping LabEvents = { _ in }
    ) async throws -> Workspace {
        let found = try target(lab, for: purpose)
        for warning in found.warnings {
            Terminal.write(warning.text(file: found.file.shownPath) + "\n", to: .errors)
        }
        let name = found.topology.name
        let state = try store.load(name)
        if let seed = flags.seed, let other = state?.settings.seed, other != seed {
            throw LabError("lab \"\(name)\" is up with seed \(other); take it down first (\(store.command("down", name)))")
        }
        let fleet = try await fleet()
        let settings = try await LabSettings.resolve(flags, for: found, storedIn: state ?? original, on: fleet, events: events)
        var workspace = try Workspace(
            found, settings: settings, fleet: fleet, store: store, isFresh: flags.isFresh, events: events)
        if let run = enclosingRun(of: name) { workspace = workspace.within(run.scope) }
        // The process that ends them may have been killed. A failure must not keep a command from repairing or removing the lab.
        try? await FaultList(workspace).endOverdueHolds()
        try await verifyNetwork(of: workspace, for: purpose, flags: flags)
        return workspace
    }

    /// Restores a closed network whose guard has died. If that fails, the user can still inspect the lab, or open its network.
    private func verifyNetwork(of lab: Workspace, for purpose: LabLocator.Purpose, flags: LabSettings.Flags) async throws {
        // A command that brings the lab up closes the network itself.
        guard purpose != .creating, flags.allowed?.contains(.all) != true else { return }
        do {
            try await NetworkClosure(lab).verify()
        } catch let error as LabError where purpose == .looking {
            Terminal.printError(error.description)
        }
    }

    /// Splits `[LAB] REST…`: the first name is the lab if there are more than `least` names.
    static func split(_ names: [String], least: Int) -> (lab: String?, rest: [String]) {
        names.count > least ? (names[0], Array(names.dropFirst())) : (nil, names)
    }
}

/// The machine store, for commands that use no machines.
struct StoreOptions: ParsableArguments {
    @Option(
        name: [.customShort("s"), .long],
        help: "Directory of the machine store. ($MACHINE_STORAGE_PATH; default: ~/.docker/machine)")
    var storagePath: String?

    /// The same store for other functions.
    var lab: LabOptions {
        var options = LabOptions()
        (options.storagePath, options.libvirtURI, options.instance, options.host) = (storagePath, nil, nil, nil)
        options.sending = .nothing
        return options
    }
}

extension Workspace {
    /// - Throws: ``LabError`` if any of `machines` is suspended.
    func checkAwake(_ machines: [FleetMachine]) throws {
        guard machines.contains(where: \.isSuspended) else { return }
        throw LabError("lab \"\(name)\" is suspended; resume it first (\(command("resume")))")
    }
}

extension Orchestrator: ExpressibleByArgument {}

extension URL {
    /// The path relative to the current folder, if it lies inside.
    var shownPath: String {
        let here = FileManager.default.currentDirectoryPath + "/"
        return path.hasPrefix(here) ? String(path.dropFirst(here.count)) : path
    }
}
