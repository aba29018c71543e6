import Foundation
import LabFile
import LabHosts
import MachineHost

/// Begins a class, or adds students and hosts to one: prepares the hosts, gives each student one, and waits for their labs.
package struct ClassStart {
    private let director: ClassDirector
    private let topology: Topology
    /// Decides on light machines for a new host.
    private let choosesLight: (ClassHost) async throws -> Bool
    /// Nil for those of the class, of the settings, or this computer.
    package var hosts: [String]?
    /// The names under which students reach the hosts; empty to find them out.
    package var addresses: [String] = []
    package var hasNewCertificate = false
    package var overcommits = false
    /// Files and folders that remote hosts get besides those that the lab names.
    package var furtherFiles: [URL] = []

    package init(_ director: ClassDirector, lab: Topology, choosesLight: @escaping (ClassHost) async throws -> Bool) {
        (self.director, topology, self.choosesLight) = (director, lab, choosesLight)
    }

    /// - Parameter names: of all students; empty ones for those who only have a number.
    /// - Returns: the plan, when everybody can begin.
    package func run(students names: [String]) async throws -> ClassPlan {
        try Self.check(topology)
        let start = Instant.now
        var (director, plan) = (director, director.plan)
        let earlierHosts = Set(plan.students.map(\.host))
        let rooms = try await prepare(&plan)
        guard addresses.isEmpty || addresses.count == plan.hosts.count else {
            throw LabError(
                "--address needs one address for each host, in this order: \(plan.hosts.map(\.name).joined(separator: ", "))")
        }
        for (index, host) in plan.hosts.enumerated() {
            let name = addresses.isEmpty ? await publicName(of: host, certificate: plan.certificate) : addresses[index]
            plan.hosts[index].publicName = name
        }
        try checkRoom(for: plan.newcomers(among: names).count, rooms)
        var load: [String: Int] = [:]
        try plan.add(names) { _ in try HostCapacity.take(from: rooms, load: &load) }
        plan.isEnding = false
        let errors = try await director.replacePlan(by: plan)
        guard errors.isEmpty else { throw LabError(errors.joined(separator: "\n")) }
        for host in earlierHosts { try await director.host(host).retryFailedLabs(plan.name) }
        try await wait(for: &director, since: start)
        return director.plan
    }

    /// - Throws: ``LabError`` if a lab is not for a class.
    package static func check(_ lab: Topology) throws {
        if let conflict = lab.conflictWithClasses { throw LabError("lab \"\(lab.name)\" is not for a class: \(conflict)") }
    }

    /// Connects to the hosts, sends them the lab, and asks for their room.
    private func prepare(_ plan: inout ClassPlan) async throws -> [HostCapacity] {
        let configured = try HostSettings(environment: director.environment)?.hosts().map(\.description) ?? []
        var wanted = plan.hosts.map(\.name)
        for name in hosts ?? (wanted.isEmpty ? (configured.isEmpty ? ["localhost"] : configured) : [])
        where !wanted.contains(name) {
            wanted.append(name)
        }
        var rooms: [HostCapacity] = []
        for name in wanted {
            let host = try director.host(name)
            let present = plan.students.count { $0.host == name }
            do { try await host.connection?.open(asks: true) } catch  where plan.hosts.contains(where: { $0.name == name }) {
                guard present == 0 else {
                    throw LabError("\(error)\nIts students can go on elsewhere: lab class move --from \(name)")
                }
                director.trainer.warn("\(error)")
                continue
            }
            guard let report = try await host.report(), report.version != nil else {
                throw LabError("\(name) has no Swarmlab; install it with: lab host add \(name)")
            }
            if let certificate = plan.certificate, let key = plan.certificateKey {
                try await host.checkPEMFile(certificate, label: "CERTIFICATE", option: "--certificate")
                try await host.checkPEMFile(key, label: "PRIVATE KEY", option: "--certificate-key")
            }
            try await host.connection?.shareRegistrySettings(of: director.root, environment: director.environment)
            let known = plan.hosts.firstIndex { $0.name == name }
            if known == nil, try await host.status(of: plan.name) == nil, try await host.isTaken(port: plan.port) {
                throw LabError("another program or class listens on port \(plan.port) of \(name); choose another one with --port")
            }
            let isLight = if let known { plan.hosts[known].isLight } else { try await choosesLight(host) }
            let path = try await host.send(URL(filePath: plan.lab), with: furtherFiles, warn: director.trainer.warn)
            var (exam, sent) = (plan.exam, [plan.lab: path])
            for (index, section) in (plan.exam?.sections ?? []).enumerated() {
                let copy =
                    if let copy = sent[section.lab] { copy } else {
                        try await host.send(URL(filePath: section.lab), with: furtherFiles, warn: director.trainer.warn)
                    }
                exam?.sections[index].lab = copy
                sent[section.lab] = copy
            }
            if known == nil { plan.hosts.append(.init(name: name, lab: path, isLight: isLight)) }
            let index = known ?? plan.hosts.count - 1
            (plan.hosts[index].lab, plan.hosts[index].exam) = (path, exam)
            var topology = topology
            topology.isLight = isLight
            rooms.append(HostCapacity(report, of: name, lab: topology, present: present))
        }
        return rooms
    }

    /// Returns the name under which students reach a host.
    private func publicName(of host: ClassPlan.Host, certificate: String?) async -> String? {
        // The sheets of a class that has begun remain true.
        guard host.address.isEmpty || hasNewCertificate, let connected = try? director.host(host.name) else {
            return host.publicName
        }
        return await connected.publicName(certificate: certificate) ?? host.publicName
    }

    private func checkRoom(for new: Int, _ rooms: [HostCapacity]) throws {
        guard new > 0 else { return }
        for room in rooms { director.trainer.tell("\(room.host) has room for \(room.students) students") }
        let total = rooms.reduce(0) { $0 + $1.students }
        guard total < new, !overcommits else { return }
        let limits = rooms.map { "on \($0.host), \($0.limit)" }.joined(separator: "; ")
        throw LabError(
            "the hosts have room for \(total) more students, not for \(new) (\(limits)): "
                + "add a host with --hosts, or use --overcommit")
    }

    /// One lab of emulated machines can take half an hour.
    private static let stallTimeout = Duration.seconds(3600)
    /// A server lists its students within seconds, long before their labs are ready.
    private static let listingTimeout = Duration.seconds(90)
    private static let hostCheckInterval = Duration.seconds(15)

    /// Fails if a reachable host will never report progress, because its disk is full or its server does not start.
    private func check(
        _ host: String, isServing: Bool, of director: ClassDirector, phases: [Int: ClassStatus.Seat.Phase], after waited: Duration
    ) async throws {
        let name = director.plan.name
        let students = director.plan.students.filter { $0.host == host }
        guard students.contains(where: { ![.ready, .failed].contains(phases[$0.number]) }) else { return }
        try await director.host(host).checkDiskSpace(for: name)
        let hasStarted = isServing && students.allSatisfy { phases[$0.number] != nil }
        guard waited >= Self.listingTimeout, !hasStarted else { return }
        let log = try await director.host(host).logTail(of: name)
        throw LabError(
            "\(host) has not started class \"\(name)\". Fix the cause in its log, and repeat the command:\n\(log.trimmed)")
    }

    /// Shows the progress until everybody can begin.
    private func wait(for director: inout ClassDirector, since start: Instant) async throws {
        var known: [Int: ClassStatus.Seat.Phase] = [:]
        var failures = 0
        let began = Instant.now
        let deadline = began + .seconds(30)
        var nextHostCheck = began + Self.hostCheckInterval
        var polling = Polling(within: Self.stallTimeout, every: .seconds(1))
        while true {
            let reports = try await director.update()
            guard !director.plan.isEnding else { throw ClassDirector.Ended(name: director.plan.name) }
            for report in reports {
                if let error = report.error { director.trainer.warn(error) }
                // A host that is serving needs a moment for another address.
                let publicName = director.plan.hosts.first { $0.name == report.host }?.publicName
                if let publicName, report.status?.address.contains(publicName) != true, Instant.now < deadline {
                    continue
                }
                if report.status?.address.isEmpty == true, Instant.now < deadline { continue }
                for seat in report.status?.seats ?? [] where known[seat.number] != seat.phase {
                    guard
                        let student = director.plan.students.first(where: { $0.number == seat.number && $0.host == report.host })
                    else { continue }
                    known[seat.number] = seat.phase
                    polling = Polling(within: Self.stallTimeout, every: .seconds(1))
                    let who = "student \(student.number)\(student.name.isEmpty ? "" : " (\(student.name))")"
                    let time = start.elapsed.brief
                    switch seat.phase {
                    case .ready where director.plan.exam != nil && seat.record == nil:
                        throw LabError(
                            "the Swarmlab on \(report.host) is too old for exams: end the class, and upgrade that host")
                    case .ready:
                        director.trainer.tell(
                            "\(who) can begin at \(report.status?.address ?? "") with key \(student.key)  (\(time))")
                    case .failed:
                        failures += 1
                        director.trainer.warn("\(who): \(seat.detail)")
                    case .waiting, .preparing: break
                    }
                }
            }
            if director.plan.students.allSatisfy({ [.ready, .failed].contains(known[$0.number]) }) { break }
            if Instant.now >= nextHostCheck {
                for report in reports where report.error == nil {
                    let isServing = report.status?.address.isEmpty == false
                    try await check(report.host, isServing: isServing, of: director, phases: known, after: began.elapsed)
                }
                nextHostCheck = Instant.now + Self.hostCheckInterval
            }
            guard try await polling.next() else {
                throw LabError(
                    "no student's lab has made progress for \(Self.stallTimeout.brief). See classes/\(director.plan.name)/log in the "
                        + "machine store of each host, and repeat the command")
            }
        }
        guard failures == 0 else { throw LabError("\(failures) labs could not be created; see above, then repeat the command") }
    }
}
