import Foundation
import LabCore
import LabFile
import MachineHost

/// The lab of one student.
public struct ClassLab: Sendable {
    public let lab: Workspace
    /// Nil if the lesson needs no shell on the host.
    public let workstation: StudentWorkstation?

    /// - Parameter lesson: replaces the lab's own, in an exam.
    public init(_ lab: Workspace, lesson: Topology? = nil) {
        var lab = Workspace(
            topology: lesson ?? lab.topology, settings: lab.settings.isolated, file: lab.file, source: lab.source,
            fleet: ComposedFleet.forStudent(lab.fleet), store: lab.store, usesLogins: false, events: lab.events)
        workstation = lab.topology.usesHostShell ? StudentWorkstation(lab) : nil
        lab.workstation = workstation
        self.lab = lab
    }

    /// The MiB of memory that a new lab needs.
    public var memory: Int { Self.memory(of: lab.topology) }

    /// The MiB of memory that a new lab needs.
    package static func memory(of topology: Topology) -> Int {
        let sizes = topology.machines.map(\.request.memoryMiB) + (topology.usesHostShell ? [StudentWorkstation.memory] : [])
        return sizes.reduce(0) { sum, size in
            // Containers only use what their programs need. New virtual machines share half of their memory with their template, but after a
            // return to an earlier exercise they have most of it for themselves.
            sum + (topology.capabilities.hasOwnKernel ? size * 4 / 5 : 250)
        }
    }

    /// True if the lab can be used as it is, whatever its student has done to the machines.
    public func isUp() async throws -> Bool {
        guard try lab.store.load(lab.name)?.phase == .up, try await hasAllMachines() else { return false }
        // After a restart of this computer, all are off.
        return try await lab.machines().contains { $0.state == .running }
    }

    /// False if a return to an earlier exercise was interrupted.
    private func hasAllMachines() async throws -> Bool {
        let present = Set(try await lab.machines().filter { $0.state != nil }.map(\.name))
        return lab.topology.machines.allSatisfy { $0.creation == .steps || present.contains($0.name) }
    }

    /// Brings the lab up. New machines begin after the steps that the student has finished, here or on another host.
    ///
    /// - Parameter finishedSteps: the steps that were finished on another host.
    public func bringUp(finishedSteps: Int) async throws {
        let lock = try await lab.waitForLock()
        defer { lock.release() }
        let wasThere = try lab.store.load(lab.name) != nil
        let known = try lab.lessonProgress()
        let finished = min(known?.position.step ?? finishedSteps, lab.topology.steps.count)
        let isIntact = try await hasAllMachines()
        guard finished > 0, lab.topology.isLesson, known == nil || !isIntact else {
            var options = BuildOptions()
            options.acceptsOutdatedMachines = true
            try await LabBuilder(lab, options: options).reach(.start)
            // A later start does not repeat steps of another host.
            try lab.store.save(known ?? LessonProgress(), of: lab.name)
            return
        }
        // An interrupted attempt has done some of the steps.
        let arrival = try await LabBuilder(lab).reach(.step(finished), from: wasThere ? .newMachines : .current)
        var progress = known ?? LessonProgress()
        progress.position = arrival.progress
        try lab.store.save(progress, of: lab.name)
    }

    public func takeDown() async throws {
        await workstation?.disconnect()
        try await Self.takeDown(lab.name, fleet: lab.fleet, store: lab.store)
    }

    /// Takes a lab down whose file may be gone. Does nothing if it is not up.
    public static func takeDown(_ name: String, fleet: any Fleet, store: LabStore, fillsCache: Bool = true) async throws {
        let lock = try await LabLock.waiting(limit: .seconds(1800), for: { try store.lock(name) })
        defer { lock.release() }
        var down = LabDown(name, fleet: fleet, store: store)
        down.fillsCache = fillsCache
        _ = try await down.run()
    }

    /// Takes all labs of a seat down.
    ///
    /// - Parameter wasUsed: true if a student has had the seat. They may know its keys, so the cache must not pass those to the next one.
    public static func clearSeat(_ store: MachineStore, fleet: any Fleet, wasUsed: Bool) async throws {
        let labs = LabStore(root: store.root)
        for lab in labs.labs() { try await takeDown(lab.name, fleet: fleet, store: labs, fillsCache: !wasUsed) }
        if wasUsed {
            let entries = ParkingLot(store: store).entries.map(\.id)
            try await fleet.snapshots.parking?.evict { entries.contains($0.id) }
        }
        store.removeIfUnused()
    }
}
