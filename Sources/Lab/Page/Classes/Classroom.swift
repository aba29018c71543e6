import Foundation
import LabClasses
import LabCore
import LabFile
import MachineHost
import NIOCore

/// The students of a class on this host: keeps their labs as the roster wants them, and serves their pages.
public actor Classroom {
    /// The machines of this host, and what the class needs from them.
    public struct Host: Sendable {
        /// Finds the lab of a student, or that of an exam's section, and the machines of an instance.
        public var open: @Sendable (ClassRoster, _ instance: String, _ section: Int) async throws -> Workspace
        /// Takes all labs of an instance down. Only those that no student has opened may stay in the cache.
        public var remove: @Sendable (_ instance: String, _ wasUsed: Bool) async throws -> Void
        /// Issues a certificate for names of this host, and returns PEM files in a folder.
        public var certify: @Sendable (_ folder: URL, _ names: [String]) async throws -> (certificate: URL, key: URL)
        /// Receives messages for the log.
        public var log: @Sendable (String) -> Void

        public init(
            open: @escaping @Sendable (ClassRoster, String, Int) async throws -> Workspace,
            remove: @escaping @Sendable (String, Bool) async throws -> Void,
            certify: @escaping @Sendable (URL, [String]) async throws -> (certificate: URL, key: URL),
            log: @escaping @Sendable (String) -> Void
        ) {
            (self.open, self.remove, self.certify, self.log) = (open, remove, certify, log)
        }
    }

    private struct Place {
        var seat: ClassSeat
        var task: Task<Void, Never>
    }

    /// The content of the trainer's page.
    private struct Entry: Encodable {
        var name: String
        var seat: ClassStatus.Seat
        /// Milliseconds since 1970.
        var since: Int64

        enum Key: String, CodingKey {
            case name, number, phase, detail, exercise, exercises, title, since, isOnline, missing, shown, needsHelp, hints,
                undos, wrongAnswers, began, finished, done, summaries, record
        }

        func encode(to encoder: any Encoder) throws {
            var values = encoder.container(keyedBy: Key.self)
            try values.encode(name, forKey: .name)
            try values.encode(seat.number, forKey: .number)
            try values.encode(seat.phase, forKey: .phase)
            try values.encode(seat.detail, forKey: .detail)
            try values.encodeIfPresent(seat.exercise, forKey: .exercise)
            try values.encode(seat.exercises, forKey: .exercises)
            try values.encode(seat.title, forKey: .title)
            try values.encode(since, forKey: .since)
            try values.encode(seat.isOnline, forKey: .isOnline)
            try values.encode(seat.missing ?? "", forKey: .missing)
            try values.encode(seat.shown ?? [], forKey: .shown)
            try values.encode(seat.helpSince != nil, forKey: .needsHelp)
            try values.encode(seat.done ?? 0, forKey: .done)
            try values.encodeIfPresent(seat.summaries, forKey: .summaries)
            try values.encodeIfPresent(seat.record, forKey: .record)
            let effort = seat.effort ?? .init()
            try values.encode(effort.hints, forKey: .hints)
            try values.encode(effort.undos, forKey: .undos)
            try values.encode(effort.wrongAnswers, forKey: .wrongAnswers)
            try values.encodeIfPresent(effort.began.map { $0.timeIntervalSince1970 * 1000 }, forKey: .began)
            try values.encodeIfPresent(effort.finished.map { $0.timeIntervalSince1970 * 1000 }, forKey: .finished)
        }
    }

    private let name: String
    private let store: ClassStore
    private let host: Host
    private let queue: ClassQueue
    private let overview = PageState()
    private let proxy = ServiceProxy()
    private var roster: ClassRoster?
    private var places: [String: Place] = [:]
    private var removals: [String: Task<Void, Never>] = [:]
    private var instances: Set<String>
    private var lastMessage = ""
    /// The last state of each student before a restart.
    private let former: [ClassStatus.Seat]
    private var status: ClassStatus
    private var isStatusSaved = true

    /// - Throws: ``LabError`` if this host has no such class.
    public init(_ name: String, store: ClassStore, host: Host) throws {
        (self.name, self.store, self.host) = (name, store, host)
        let instances = try store.instances()
        self.instances = instances
        // Without a roster, a former server has not removed everything.
        guard try store.roster() != nil || store.status() != nil else {
            throw LabError("there is no class \"\(name)\" on this computer: \(store.rosterFile.path) is missing")
        }
        status = try store.status() ?? ClassStatus()
        former = status.seats
        let cores = ProcessInfo.processInfo.activeProcessorCount
        queue = ClassQueue(limit: max(1, min(cores / 2, 8)))
    }

    // MARK: Labs

    /// Serves the class until the roster disappears, and takes all labs down then. They remain if the task is cancelled.
    public func run() async throws {
        let lock = try store.lock(name)
        defer { lock.release() }
        repeat {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.keepCurrent() }
                group.addTask { try await self.followCheckRequests() }
                group.addTask { try await self.serveTrainer() }
                group.addTask { try await self.serveStudents() }
                defer { group.cancelAll() }
                do { try await group.next() } catch {
                    await endPlaces()
                    throw error
                }
            }
            // The trainer may have begun again meanwhile.
        } while try store.roster() != nil
        try store.remove()
    }

    private func endPlaces() async {
        let tasks = places.values.map(\.task) + removals.values
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
    }

    /// Follows the roster until it is gone.
    private func keepCurrent() async throws {
        var content: Data?
        var hasEnded = false
        while true {
            do {
                if let new = try? Data(contentsOf: store.rosterFile) {
                    if new != content { try apply(try store.roster()) }
                    (content, hasEnded) = (new, false)
                } else if !FileManager.default.fileExists(atPath: store.rosterFile.path) {
                    if !hasEnded { log("The class has ended; its labs are being removed.") }
                    if !hasEnded { try apply(nil) }
                    (content, hasEnded) = (nil, true)
                    if instances.isEmpty { return }
                }
            } catch { log("\(error)") }
            await report()
            try await Time.sleep(for: .seconds(1))
        }
    }

    private func followCheckRequests() async throws {
        while true {
            try await Time.sleep(for: .milliseconds(500))
            guard let request = store.checkRequest().map(ClassRequest.init), request.token != status.checked else { continue }
            let seats = places.values.map(\.seat)
            await withDiscardingTaskGroup { group in
                for seat in seats {
                    group.addTask { await request.action == .retryFailedLabs ? seat.retry() : seat.checkOnceMore() }
                }
            }
            await report()
            announce { $0.checked = request.token }
        }
    }

    /// Writes a message to the log, unless it is the last one again.
    private func log(_ message: String) {
        if message != lastMessage { host.log(message) }
        lastMessage = message
    }

    /// Adds and removes students. Changes nothing if it fails.
    func apply(_ new: ClassRoster?) throws {
        let change = RosterChange(from: roster, to: new, existing: instances)
        let sittings = try change.added.map { student in try new.flatMap { try sitting(of: student, $0) } }
        if let new, !change.added.isEmpty {
            // Note them first, so that none is forgotten after a crash.
            let instances = instances.union(change.added.map(new.instance))
            try store.save(instances: instances)
            self.instances = instances
        }
        roster = new
        for instance in change.removed { remove(instance) }
        if let new { for (student, sitting) in zip(change.added, sittings) { add(student, new, sitting) } }
        for student in change.renamed {
            guard let place = new.flatMap({ places[$0.instance(of: student)] }) else { continue }
            Task { await place.seat.rename(student) }
        }
    }

    private func sitting(of student: ClassRoster.Student, _ roster: ClassRoster) throws -> ExamSitting? {
        let instance = roster.instance(of: student)
        return try roster.exam.map { exam in
            try ExamSitting(exam, of: student, seed: roster.seed(of: instance), store: store) { [host] in
                try await host.remove(instance, true)
            }
        }
    }

    private func add(_ student: ClassRoster.Student, _ roster: ClassRoster, _ sitting: ExamSitting?) {
        let instance = roster.instance(of: student)
        let seat = ClassSeat(
            student, status: former.first { $0.number == student.number }, language: roster.language, queue: queue, proxy: proxy,
            sitting: sitting, open: { [host] in try await host.open(roster, instance, $0) })
        let removal = removals[instance]
        places[instance] = Place(
            seat: seat,
            task: Task {
                await queue.expect(student.number)
                await removal?.value
                await seat.run()
            })
    }

    private func remove(_ instance: String) {
        let (place, former) = (places.removeValue(forKey: instance), removals[instance])
        place?.task.cancel()
        removals[instance] = Task {
            await former?.value
            await place?.seat.state.dismissClients()
            await place?.task.value
            while !Task.isCancelled {
                do {
                    try await host.remove(instance, store.wasUsed(instance))
                    log("\(instance): removed")
                    return finishRemoval(of: instance)
                } catch { log("\(instance) cannot be removed yet: \(error)") }
                try? await Time.sleep(for: .seconds(10))
            }
        }
    }

    private func finishRemoval(of instance: String) {
        removals[instance] = nil
        // A later roster may have the student again.
        guard places[instance] == nil else { return }
        instances.remove(instance)
        do { try store.save(instances: instances) } catch { log("\(error)") }
    }

    /// Updates the file for the trainer's computer, and the trainer's page.
    private func report() async {
        let hosts = Set(roster?.elsewhere.values.map { $0 } ?? []).sorted()
        var seats: [ClassStatus.Seat] = []
        var entries: [String: any Encodable] = [:]
        for place in places.values {
            await place.seat.refresh(hosts: hosts)
            let seat = await place.seat.status
            seats.append(seat)
            entries["seat/\(seat.number)"] = await Entry(
                name: place.seat.student.name, seat: seat, since: Int64(seat.since.timeIntervalSince1970 * 1000))
        }
        seats.sort { $0.number < $1.number }
        await overview.replace("seat/", with: entries)
        await overview.set(
            "class", ["name": name, "host": ProcessInfo.processInfo.hostName, "language": roster?.language ?? "en"])
        await overview.set("exam", roster?.exam?.labels.flatMap(\.self))
        await overview.set("time", Self.time())
        guard seats != status.seats || !isStatusSaved else { return }
        for seat in seats {
            let old = status.seats.first { $0.number == seat.number }
            guard old?.phase != seat.phase else { continue }
            log("student \(seat.number): \(seat.phase.rawValue)\(seat.detail.isEmpty ? "" : ": \(seat.detail)")")
        }
        status.seats = seats
        saveStatus()
    }

    /// After a failure, the next report tries again.
    private func saveStatus() {
        do {
            try store.save(status)
            isStatusSaved = true
        } catch {
            isStatusSaved = false
            log("\(error)")
        }
    }

    /// A value that changes every 5 seconds. Connections do not end by themselves when a host is gone.
    static func time() -> Int64 { Int64(Date().timeIntervalSince1970) / 5 * 5 }

    private func reset(_ numbers: [Int]?) async {
        for place in places.values where await numbers?.contains(place.seat.status.number) ?? true { await place.seat.reset() }
    }

    // MARK: Pages

    private func serveStudents() async throws {
        while true {
            guard let settings = roster else {
                try await Time.sleep(for: .milliseconds(100))
                continue
            }
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.serveStudents(settings) }
                group.addTask { try await self.waitForOther(settings) }
                defer { group.cancelAll() }
                try await group.next()
            }
        }
    }

    /// Returns when students need another address or certificate.
    private func waitForOther(_ old: ClassRoster) async throws {
        while roster.map({
            $0.address == old.address && $0.port == old.port && $0.certificate == old.certificate
                && $0.certificateKey == old.certificateKey && $0.publicName == old.publicName
        }) ?? true { try await Time.sleep(for: .seconds(1)) }
    }

    private func serveStudents(_ roster: ClassRoster) async throws {
        var options = LabPage.Options()
        options.host = roster.address
        let shownHost = roster.publicName ?? options.shownHost
        let files: (certificate: URL, key: URL)
        if let certificate = roster.certificate, let key = roster.certificateKey {
            files = (URL(filePath: certificate), URL(filePath: key))
        } else {
            files = try await host.certify(store.certificateFolder, Set(options.names + [shownHost]).sorted())
        }
        let fingerprint = try ClassKey.fingerprint(ofCertificate: files.certificate)
        let tls = try PageServer.context(certificate: files.certificate, key: files.key)
        async let _: Void = proxy.run(host: roster.address, beside: roster.port, tls: tls)
        let server = PageServer(
            // Students know this host by names of their network. Without a key, the page has no secrets.
            files: try .shipped(), isOwnName: { _ in true },
            tls: tls, connectionsPerAddress: 400,
            serve: { socket in try await PageClient { await self.admitStudent($0, $1) }.serve(socket) })
        do {
            try await server.run(host: roster.address, port: roster.port) { port in
                let address = PageAddress(scheme: "https", host: shownHost, port: port, key: "").text.dropLast(2)
                await self.announce { ($0.address, $0.fingerprint) = (String(address), fingerprint) }
                await self.log("Students find their pages at \(address)")
            }
        } catch let error as IOError where [EADDRINUSE, EADDRNOTAVAIL, EACCES].contains(error.errnoCode) {
            throw LabError(
                "cannot listen at \(roster.address), port \(roster.port): \(String(cString: strerror(error.errnoCode))). "
                    + "The labs remain; choose another address or port for the class")
        }
    }

    private func serveTrainer() async throws {
        var files = try PageFiles.shipped()
        // Connections through SSH lead to the other hosts of the class.
        files.connections = "'self' ws://127.0.0.1:* ws://localhost:*"
        let server = PageServer(
            files: files, isOwnName: Self.isLocal, tls: nil,
            isAllowedOrigin: { $0.hasPrefix("http://") && Self.isLocal(String($0.dropFirst(7))) },
            serve: { socket in try await PageClient { await self.admitTrainer($0, $1) }.serve(socket) })
        let ready: @Sendable (Int) async throws -> Void = { port in
            await self.announce { $0.localPort = port }
            await self.log("The trainer's page is at http://127.0.0.1:\(port)/class.html")
        }
        do { try await server.run(host: "127.0.0.1", port: status.localPort, ready: ready) } catch let error as IOError
            where error.errnoCode == EADDRINUSE
        {
            try await server.run(host: "127.0.0.1", port: 0, ready: ready)
        }
    }

    /// Returns true for this computer's own names in a header `Host`.
    static func isLocal(_ name: String) -> Bool { name.wholeMatch(of: #/(127\.0\.0\.1|localhost)(:[0-9]{1,5})?/#) != nil }

    private func announce(_ change: @Sendable (inout ClassStatus) -> Void) {
        change(&status)
        saveStatus()
    }

    func admitStudent(_ entry: PageRequest.Entry, _ id: UUID) async -> PageEntrance {
        if let found = await findStudent(entry, id) { return found }
        guard !entry.key.isEmpty else { return .unknownKey }
        // Guessing does not pay. A student who comes from another host may be earlier than the new roster.
        try? await Time.sleep(for: .seconds(1))
        return await findStudent(entry, id) ?? .unknownKey
    }

    private func findStudent(_ entry: PageRequest.Entry, _ id: UUID) async -> PageEntrance? {
        guard let roster else { return nil }
        // Compares all, so that the time does not tell whose key was nearly right.
        let found = roster.students.filter { ClassKey.areEqual($0.key, entry.key) }
        if let student = found.first, let place = places[roster.instance(of: student)] {
            do {
                try store.noteUse(of: roster.instance(of: student))
            } catch {
                // The cache would give the machines to the next class, although this student may know their keys.
                log("student \(student.number) is refused, because the visit cannot be recorded: \(error)")
                return .unknownKey
            }
            return .visit(await place.seat.visit(as: .student, id))
        }
        return roster.elsewhere[ClassKey.digest(entry.key)].map { .elsewhere($0) }
    }

    func admitTrainer(_ entry: PageRequest.Entry, _ id: UUID) async -> PageEntrance {
        guard let roster, ClassKey.areEqual(entry.key, roster.trainerKey) else {
            if !entry.key.isEmpty { try? await Time.sleep(for: .seconds(1)) }
            return .unknownKey
        }
        if let number = entry.student {
            guard let student = roster.students.first(where: { $0.number == number }),
                let place = places[roster.instance(of: student)]
            else { return .refused }
            return .visit(await place.seat.visit(as: .trainer, id))
        }
        return .visit(
            PageVisit(
                state: overview, page: { nil },
                admit: { request, _ in
                    if case .classroom(let command) = request { await self.obey(command) }
                    return false
                }, welcome: .init(role: "trainer", id: id)))
    }

    private func obey(_ command: PageRequest.ClassCommand) async {
        switch command {
        case .reset(let number): await reset([number])
        case .resetAll: await reset(nil)
        }
    }
}
