import Basics
import Foundation
import LabFile
import MachineHost
import MachineRegistry
import Processes

/// Saves the stages of a lab that is coming up, and returns a lab from the cache to one of them.
struct StageCheckpoints: Sendable {
    let lab: Workspace
    let cache: LabCache
    let options: LabUp.Options

    private var images: PrivateImages { PrivateImages(store: lab.store.machines, owner: lab.name) }
    private var folder: URL { lab.store.stageFolder(lab.name) }

    /// Saves the last stage.
    ///
    /// - Parameter isFinal: true if later starts will usually resume here.
    /// - Throws: an error that says why the lab cannot resume here.
    func save(isFinal: Bool) async throws {
        let state = try lab.store.loadUp(lab.name)
        let machines = try await lab.machines()
        guard machines.map({ $0.id ?? "" }).sorted() == state.stages.first?.machines,
            machines.allSatisfy({ $0.state == .running }),
            try FaultList(lab).all().isEmpty
        else { throw LabError("it has added, removed, stopped or disturbed a machine") }
        let memory = lab.requests.map { UInt64($0.memoryMiB) << 20 }.reduce(0, +)
        guard try await cache.parking.trimParked(to: cache.limit, leaving: memory) else {
            throw LabError("the disk is nearly full")
        }
        let name = Checkpoint.newStageName()
        lab.events(.machine("cache", "saving the machines"))
        defer { lab.events(.machineDone("cache", "finished")) }
        try await LabCheckpoints(lab.quiet).create(name, whenIdle: isFinal)
        try cache.parking.saveFiles(of: machines.map(\.name), at: name)
        try await images.save(to: folder.appending(path: name))
        try lab.store.update(lab.name) { $0.stages[$0.stages.count - 1].checkpoint = name }
    }

    /// Brings a lab that is down to the last of these stages. After a failure, the lab has to be taken down.
    func resume(_ entry: LabCache.Entry, until count: Int) async throws {
        let stages = Array(entry.lab.stages.prefix(count))
        guard let name = stages.last?.checkpoint else { throw LabError("it has no checkpoint") }
        try LabUp(lab).record(after: nil, settings: MachineSettingsRecord.all(of: lab))
        try lab.store.update(lab.name) { state in
            state.isInTransit = true
            state.stages = stages
            state.logins = stages.last?.logins
            state.checkpoints = entry.lab.checkpoints
        }
        for request in lab.requests { lab.events(.machine(request.name, "resuming")) }
        try await NetworkClosure(lab).apply()
        async let standIns = lab.hasEngines ? lab.fleet.standInNotice(for: lab.topology.imageOrder) : nil
        try await cache.parking.unpark(entry.parked, as: lab.requests, at: name, attachments: folder)
        try await images.restore(from: folder.appending(path: name))
        let checkpoints = LabCheckpoints(lab.quiet, timeout: min(options.timeout, .seconds(120)))
        // From here on, the user could work with the machines after an interruption.
        _ = try await checkpoints.rewind(to: name) { try lab.store.update(lab.name) { $0.isInTransit = false } }
        for outdated in entry.lab.stages.dropFirst(count).compactMap(\.checkpoint) {
            try await checkpoints.remove(outdated)
            try? FileManager.default.removeItem(at: folder.appending(path: outdated))
        }
        try await waitForMaintenance(after: Date().timeIntervalSince(entry.parked.note.built))
        for request in lab.requests { lab.events(.machineDone(request.name, "resumed")) }
        if let notice = await standIns { lab.events(.note(notice)) }
    }

    /// Waits for the daily jobs that the jump of a cloud image's clock has started, because they lock its packages.
    private func waitForMaintenance(after age: TimeInterval) async throws {
        guard age > 600 else { return }
        let script = ShellScript(PackageResources.await_maintenance_sh).text
        try await forEachConcurrently(lab.systemMachines.sorted(), limit: 8) { [lab] machine in
            lab.events(.machine(machine, "waiting for the system's daily jobs"))
            _ = try await lab.fleet.run(script, on: machine, input: nil, timeout: .seconds(600), output: { _, _ in })
        }
    }
}
