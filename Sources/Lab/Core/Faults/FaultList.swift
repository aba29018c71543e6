import Basics
import Foundation
import IPAddresses
import LabFile
import MachineHost
import Synchronization

/// The faults in force in a lab, in `<store>/labs/NAME.faults`. The machines themselves end them in time, whatever happens to this program.
///
/// Each machine receives its whole state, which follows from this list, so a change never depends on the former state. Connections to this
/// computer are not affected: `lab` reaches the machines during all faults but ``Hold``s.
public struct FaultList: Sendable {
    let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    /// The listed faults whose time is not over, in the order in which they began. ``observe()`` asks the machines.
    ///
    /// - Throws: ``LabError`` if the list exists, but cannot be read.
    public func all(now: Date = Date()) throws -> [ActiveFault] { try lab.store.faults(of: lab.name).filter { $0.end > now } }

    func save(_ entries: [ActiveFault]) throws {
        try lab.store.reserve(lab.name).write(JSONEncoder().encode(entries), to: lab.store.faultFile(lab.name))
    }

    // MARK: Changes

    /// Begins a fault. If one of its machines cannot have it, nothing changes.
    func begin(_ fault: Fault) async throws {
        if fault.isVoid(among: names) {
            throw LabError("\"\(fault.verb.rawValue)\" of \(fault.machines[0]) from itself changes nothing: name another machine")
        }
        try await exclusively {
            if let undone = try await verify(since: Date()) { throw LabError(undone) }
            try await reconcileWhileLocked()
            let affected = Set(fault.machines + fault.ends(among: names))
            try await check(fault, on: affected)
            if fault.hold != nil { try await lab.fleet.faults.startFaultTimer(for: lab.name) }
            let faults = try all() + [ActiveFault(fault: fault, end: Date() + fault.time.seconds)]
            let released = try await release(keeping: faults)
            try save(faults)
            if fault.hold != nil { try await impose(fault) }
            try await update(affected.union(released), to: faults)
        }
    }

    private func check(_ fault: Fault, on machines: Set<String>) async throws {
        if fault.hold != nil {
            let active = try await lab.machines().filter { $0.state == .running || $0.isHeld }.map(\.name)
            guard let name = fault.machines.first(where: { !active.contains($0) }) else { return }
            throw LabError("\"\(fault.verb.rawValue)\" needs a running machine, and \(name) is none (\(lab.command("status")))")
        }
        let (systems, programs) = (lab.systemMachines, FaultProgram.programs(of: [fault]))
        try await run(on: machines.subtracting(holds.keys), lending: programs) { name in
            let needs = (systems.contains(name) ? programs.map { "program:\($0)" } : []) + FaultProgram.needs(fault, on: name)
            return needs.isEmpty ? nil : (["check"] + needs, nil)
        }
    }

    /// Kills a process, or the main process of a unit.
    func kill(_ process: String, on machines: [String]) async throws {
        if holds.keys.contains(where: machines.contains) { try refuseDuringHolds("kill a process") }
        try await exclusively {
            try await run(on: Set(machines)) { _ in (["check", "process:\(process)"], nil) }
            try await run(on: Set(machines)) { _ in (["kill", process], nil) }
        }
    }

    /// Ends the faults of some machines, or all. Faults that name other machines, too, continue for those.
    ///
    /// - Parameter name: ends only the faults with this name.
    /// - Throws: ``LabError`` after their end, if a machine had undone one.
    public func heal(_ machines: [String] = [], named name: String? = nil) async throws {
        try await exclusively {
            let undone = try await verify(since: .distantPast)
            let isEverything = machines.isEmpty && name == nil
            if !isEverything { try await reconcileWhileLocked(completes: false) }
            // The end of all faults needs no list, so it also repairs a damaged one.
            let before = isEverything ? [] : try all()
            // A machine that was suspended still has a fault whose listed time is over.
            let listed = (try? all(now: .distantPast).filter { !before.contains($0) }).map(affected(by:)) ?? Set(names)
            let after = before.compactMap { entry -> ActiveFault? in
                guard name == nil || entry.fault.name == name else { return entry }
                guard !machines.isEmpty, let rest = entry.fault.without(machines, among: names) else { return nil }
                return ActiveFault(fault: rest, end: entry.end)
            }
            let changed = affected(by: before.filter { !after.contains($0) })
            // The list changes last, so that a repetition visits the same machines.
            let released = try await release(keeping: after)
            try await update(listed.union(changed).union(machines).union(released), to: after)
            try save(after)
            if let undone { throw LabError(undone) }
        }
    }

    /// Returns an explanation if a cloud image has undone a fault that was in force at some time after `since`, or cannot tell.
    ///
    /// - Throws: `CancellationError` only.
    func undoneFaults(since: Date) async throws -> String? {
        guard !systemMachines(withFaultsAfter: since).isEmpty else { return nil }
        var undone: String?
        do { try await exclusively { undone = try await verify(since: since) } } catch {
            try Task.checkCancellation()
            return "\(error)"
        }
        return undone
    }

    private func verify(since: Date) async throws -> String? {
        let (asked, active) = (systemMachines(withFaultsAfter: since), systemMachines(withFaultsAfter: Date()))
        guard !asked.isEmpty, try await !lab.machines().contains(where: \.isSuspended) else { return nil }
        do { try await run(on: asked) { (["verify", active.contains($0) ? "active" : "ended"], nil) } } catch let error
            as LabError
        {
            return "a fault did not hold, so what happened meanwhile proves nothing:\n\(error)"
        }
        return nil
    }

    private func systemMachines(withFaultsAfter date: Date) -> Set<String> {
        let systems = lab.systemMachines
        guard !systems.isEmpty, let faults = try? all(now: date) else { return [] }
        return systems.intersection(affected(by: faults.filter { $0.fault.hold == nil })).subtracting(holds.keys)
    }

    /// Puts machines that have started again into the state that the faults in force demand.
    func renew(_ machines: [String]) async throws {
        guard try !all().isEmpty else { return }
        try await exclusively { try await update(Set(machines), to: all()) }
    }

    /// Continues the faults that machines had when they were saved, for the rest of their time.
    func restore(_ entries: [ActiveFault], savedAt time: Date) async throws {
        guard try !entries.isEmpty || !all().isEmpty || !holds.isEmpty else { return }
        let pause = Date().timeIntervalSince(time)
        try await exclusively {
            try save(entries.map { ActiveFault(fault: $0.fault, end: $0.end + pause) })
            // The host has corrected the clocks.
            try await update(affected(by: entries), to: all())
        }
    }

    /// Runs `body` when no other program changes the list, or the machines' state.
    func exclusively(_ body: () async throws -> Void) async throws {
        try lab.store.loadUp(lab.name)
        try await betweenCheckpoints {
            let lock = try await LabLock.waiting(limit: .seconds(300), for: { try lab.store.lockFaults(lab.name) })
            defer { lock.release() }
            try await body()
        }
    }

    /// Runs `body` when no checkpoint is being saved. A lesson saves one while the learner already works.
    func betweenCheckpoints(_ body: () async throws -> Void) async throws {
        let lock = try await lab.store.lockMachines(lab.name, isShared: true)
        defer { lock.release() }
        try await body()
    }

    // MARK: Machines

    var names: [String] { lab.topology.machines.map(\.name) }

    func affected(by entries: [ActiveFault]) -> Set<String> {
        Set(entries.flatMap { $0.fault.machines + $0.fault.ends(among: names) })
    }

    /// Brings machines into the state that a list describes. Those that it holds get theirs at their release.
    func update(_ machines: Set<String>, to faults: [ActiveFault]) async throws {
        let machines = machines.subtracting(faults.holds.keys)
        guard !machines.isEmpty else { return }
        let present = try await lab.machines()
        let addresses = present.reduce(into: [:]) { $0[$1.name] = $1.address.flatMap { IPv4Address($0) }?.description }
        let further = present.reduce(into: [:]) { $0[$1.name] = $1.furtherAddresses.compactMap { IPv4Address($0)?.description } }
        let (names, systems) = (names, lab.systemMachines)
        let programs = FaultProgram.programs(of: faults.map(\.fault))
        try await run(on: machines, lending: programs) { name in
            let own = FaultProgram.programs(of: faults.filter { affected(by: [$0]).contains(name) }.map(\.fault))
            let plan = FaultPlan(of: name, faults: faults, machines: names, addresses: addresses, further: further, now: Date())
            return (["begin"] + (systems.contains(name) ? own.map { "program:\($0)" } : []), plan)
        }
    }

    /// Runs the machines' program on those that are on. Tries all of them before it reports failures.
    ///
    /// - Parameters:
    ///   - programs: go to a machine that lacks one of them.
    ///   - job: returns the arguments and the plan for a machine; nil if there is nothing to do.
    private func run(
        on names: Set<String>, lending programs: [String] = [],
        _ job: @escaping @Sendable (String) -> (words: [String], plan: FaultPlan?)?
    ) async throws {
        let machines = try await lab.machines().filter { names.contains($0.name) }
        guard !machines.contains(where: \.isSuspended) else {
            throw LabError("lab \"\(lab.name)\" is suspended; resume it first (\(lab.command("resume")))")
        }
        // A machine that is off has no state.
        let running = machines.filter { $0.state == .running }.map(\.name)
        let fleet = lab.fleet
        let failures = FailuresByReason()
        try await forEachConcurrently(running, limit: 8) { name in
            func attempt() async throws -> CommandResult {
                guard let (words, plan) = job(name) else { return CommandResult(status: 0) }
                let text = Data(FaultProgram.text(plan).utf8)
                return try await fleet.shells.run(FaultProgram.command(words), on: name, input: text, timeout: .seconds(120)) {
                    _, _ in
                }
            }
            do {
                var result = try await attempt()
                if result.status == FaultProgram.lacksProgram {
                    try await ProgramLoan(programs: programs).lend(to: name, of: fleet)
                    result = try await attempt()
                }
                let reason = result.errorText.trimmed
                if !result.succeeded { failures.add(reason.isEmpty ? "its program ended with \(result.status)" : reason, name) }
            } catch {
                try Task.checkCancellation()
                failures.add("\(error)", name)
            }
        }
        if let failure = failures.description { throw LabError(failure) }
    }
}

/// Machines with the same problem.
private final class FailuresByReason: Sendable {
    private let machines = Mutex<[String: [String]]>([:])

    func add(_ reason: String, _ machine: String) { machines.withLock { $0[reason, default: []].append(machine) } }

    /// One line for each reason; nil without failures.
    var description: String? {
        let lines = machines.withLock { $0.map { "\($0.value.sorted().joined(separator: ", ")): \($0.key)" } }
        return lines.isEmpty ? nil : lines.sorted().joined(separator: "\n")
    }
}
