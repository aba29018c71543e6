import Basics
import Foundation
import LabCore
import LabFile
import LabHosts
import MachineHost

/// Keeps the hosts of a class at what the trainer has planned, and the plan at what the students have reached.
///
/// Several commands can direct a class at once. Each saves the plan and sends rosters only under a lock, after it has read the plan again.
public struct ClassDirector: Sendable {
    public struct Report: Sendable {
        public var host: String
        /// Nil if the host has not reported anything yet.
        public var status: ClassStatus?
        /// Why the host does not answer.
        public var error: String?
    }

    /// Another command has ended the class.
    public struct Ended: Error, CustomStringConvertible {
        let name: String

        public var description: String { "class \"\(name)\" has ended" }
    }

    /// Shows progress and problems.
    public typealias Trainer = (tell: @Sendable (String) -> Void, warn: @Sendable (String) -> Void)

    public private(set) var plan: ClassPlan
    let root: URL
    let environment: [String: String]
    let trainer: Trainer
    private let program: URL

    /// - Parameters:
    ///   - root: the machine store on this computer.
    ///   - program: the path of `lab` on this computer.
    public init(_ plan: ClassPlan, root: URL, program: URL, environment: [String: String], trainer: Trainer) {
        (self.plan, self.root, self.program, self.environment, self.trainer) = (plan, root, program, environment, trainer)
    }

    public func host(_ name: String) throws -> ClassHost {
        guard let host = ClassHost(name, root: root, program: program, environment: environment) else {
            throw LabError("\"\(name)\" is no host")
        }
        return host
    }

    private var plans: ClassPlans { ClassPlans(root: root) }

    private mutating func save(_ new: ClassPlan) throws {
        try plans.save(new)
        plan = new
    }

    /// Locks the plan, and reads its current state.
    ///
    /// - Throws: ``Ended``, also if a new class has taken the name.
    private mutating func lockPlan() async throws -> LabLock {
        let lock = try await plans.lock(plan.name)
        guard let stored = try plans.load(plan.name), stored.trainerKey == plan.trainerKey else {
            lock.release()
            throw Ended(name: plan.name)
        }
        plan = stored
        return lock
    }

    /// Saves a plan that was derived from ``plan``, and sends it to hosts.
    ///
    /// - Returns: the reasons of the hosts that failed.
    /// - Throws: ``LabError`` if another command has changed the students or ended the class meanwhile.
    mutating func replacePlan(by new: ClassPlan, on hosts: [String]? = nil) async throws -> [String] {
        let lock = try await plans.lock(plan.name)
        defer { lock.release() }
        func seats(in plan: ClassPlan?) -> [String] { plan?.students.map { "\($0.key) \($0.host)" } ?? [] }
        let stored = try plans.load(plan.name)
        guard seats(in: stored) == seats(in: plan), stored?.isEnding ?? false == plan.isEnding else {
            throw LabError(
                "another command has changed class \"\(plan.name)\" meanwhile; check it with lab class ls, and try again")
        }
        try save(new)
        return try await apply(to: hosts)
    }

    /// Asks all hosts, tells them what has changed, and saves the progress of the students.
    ///
    /// - Throws: ``Ended``.
    public mutating func update() async throws -> [Report] {
        let reports = try await ask()
        let lock = try await lockPlan()
        defer { lock.release() }
        var new = plan
        for report in reports {
            guard let status = report.status, let index = new.hosts.firstIndex(where: { $0.name == report.host }) else {
                continue
            }
            (new.hosts[index].address, new.hosts[index].fingerprint) = (status.address, status.fingerprint)
            for seat in status.seats where seat.phase == .ready {
                guard let student = new.students.firstIndex(where: { $0.number == seat.number && $0.host == report.host }) else {
                    continue
                }
                (new.students[student].finishedSteps, new.students[student].record) = (seat.finishedSteps, seat.record)
            }
        }
        // Students who open the page of another host are sent to their own.
        let isMoved = new.hosts.map(\.address) != plan.hosts.map(\.address)
        if new != plan { try save(new) }
        let outdated = reports.filter { report in
            guard let status = report.status else { return false }
            return isMoved
                || Set(status.seats.map(\.number)) != Set(plan.students.filter { $0.host == report.host }.map(\.number))
        }
        if !plan.isEnding, !outdated.isEmpty { try await apply(to: outdated.map(\.host)) }
        return reports
    }

    /// Lets the hosts that have students check all exercises, so that the results have what was done after a page was closed.
    ///
    /// - Returns: the reasons of the hosts that have failed.
    public func checkOnceMore() async throws -> [String] {
        let names = plan.hosts.map(\.name).filter { name in plan.students.contains { $0.host == name } }
        let results = try await results(from: names) { [plan] in try await $0.checkOnceMore(plan.name) }
        return results.compactMap(\.failure).map { "\($0)" }
    }

    /// Runs a request on several hosts concurrently.
    ///
    /// - Throws: `CancellationError` only, which says nothing about a host.
    private func results<Value: Sendable>(
        from names: [String], of request: @escaping @Sendable (ClassHost) async throws -> Value
    ) async throws -> [Result<Value, any Error>] {
        let results = await resultsConcurrently(names) { [self] name in
            let host = try host(name)
            try await host.connection?.open(asks: false)
            return try await request(host)
        }
        try Task.checkCancellation()
        return results
    }

    /// In the order of the plan.
    private func ask() async throws -> [Report] {
        let names = plan.hosts.map(\.name)
        let answers = try await results(from: names) { [plan] in try await $0.status(of: plan.name) }
        return zip(names, answers).map { name, answer in
            switch answer {
            case .success(let status): Report(host: name, status: status)
            case .failure(let error): Report(host: name, error: "\(error)")
            }
        }
    }

    /// Tells hosts what to do. Those that do not answer learn it when they are back.
    ///
    /// - Returns: the reasons of those that failed.
    @discardableResult
    private func apply(to names: [String]?) async throws -> [String] {
        var errors: [String] = []
        for host in plan.hosts where names?.contains(host.name) ?? true {
            do { try await self.host(host.name).apply(plan.roster(of: host)) } catch { errors.append("\(error)") }
        }
        try Task.checkCancellation()
        return errors
    }

    /// Gives the students of a host that has failed new labs on others, at the steps that they had reached.
    ///
    /// - Returns: the students, with their new hosts.
    public mutating func moveStudents(from failed: String) async throws -> [ClassPlan.Student] {
        guard plan.hosts.contains(where: { $0.name == failed }) else {
            throw LabError("\(failed) is no host of the class; it has \(plan.hosts.map(\.name).joined(separator: ", "))")
        }
        let alive = try await update().filter { $0.error == nil }.map(\.host)
        let others = plan.hosts.filter { alive.contains($0.name) && $0.name != failed }
        guard !others.isEmpty else {
            throw LabError("no other host of the class answers; add one by repeating lab class up with --hosts")
        }
        var topology = try TopologyReader.read(file: URL(filePath: plan.lab)).topology
        var rooms: [HostCapacity] = []
        for other in others {
            guard let report = try await host(other.name).report() else { continue }
            topology.isLight = other.isLight
            rooms.append(
                HostCapacity(report, of: other.name, lab: topology, present: plan.students.count { $0.host == other.name }))
        }
        var (new, load) = (plan, [String: Int]())
        let indices = plan.students.indices.filter { plan.students[$0].host == failed }
        for index in indices { new.students[index].host = try HostCapacity.take(from: rooms, load: &load) }
        try await replacePlan(by: new, on: alive).forEach(trainer.warn)
        let moved = indices.map { new.students[$0] }
        // Until the new hosts know their students, they would send them back.
        var polling = Polling(within: .seconds(30), every: .milliseconds(500))
        repeat {
            let seats = try await update().flatMap { report in (report.status?.seats ?? []).map { "\(report.host)/\($0.number)" }
            }
            if moved.allSatisfy({ seats.contains("\($0.host)/\($0.number)") }) { break }
        } while try await polling.next()
        return moved
    }

    /// Removes all labs, and then the plan.
    public mutating func end(forgetsSilentHosts: Bool) async throws {
        try await markAsEnding()
        var reached: [ClassHost] = []
        for name in plan.hosts.map(\.name) {
            do {
                let host = try host(name)
                try await host.connection?.open(asks: true)
                try await host.end(plan.name)
                trainer.tell("\(name): removing the labs")
                reached.append(host)
            } catch {
                try Task.checkCancellation()
                trainer.warn("\(error)")
            }
        }
        guard forgetsSilentHosts || reached.count == plan.hosts.count else {
            throw LabError(
                "some hosts keep their labs; when they answer, repeat: lab class down \(plan.name). --force forgets them")
        }
        let timeout = Duration.seconds(600 + 30 * plan.students.count)
        var polling = Polling(within: timeout, every: .seconds(1))
        for host in reached {
            while try await !host.isGone(plan.name) {
                guard try await polling.next() else {
                    throw LabError(
                        "\(host.name) has not removed its labs within \(timeout.brief). See classes/\(plan.name)/log in its machine store, "
                            + "and repeat: lab class down \(plan.name)")
                }
            }
        }
        // A second `lab class down` may have been faster.
        do {
            let lock = try await lockPlan()
            defer { lock.release() }
            try plans.remove(plan.name)
        } catch is Ended {}
    }

    /// From now on, no other command sends a roster.
    private mutating func markAsEnding() async throws {
        let lock = try await lockPlan()
        defer { lock.release() }
        var ending = plan
        ending.isEnding = true
        try save(ending)
    }
}
