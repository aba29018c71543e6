import ArgumentParser
import Foundation
import LabCore

struct ClassCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "class", abstract: "Give each student of a class a lab of their own, on one or several computers.",
        discussion: "Students only need a browser. The trainer sees who is at which exercise.",
        subcommands: [
            BeginClass.self, ShowClass.self, OpenClass.self, PrintSheet.self, MoveStudents.self, EndClass.self, ServeClass.self,
            AdviseClass.self,
        ],
        defaultSubcommand: ShowClass.self)
}

extension StoreOptions {
    var root: URL { lab.store.folder.deletingLastPathComponent() }

    var plans: ClassPlans { ClassPlans(root: root) }

    func director(_ plan: ClassPlan) -> ClassDirector {
        let (root, environment) = (root, CommandContext.current.environment)
        return ClassDirector(plan, plans: plans) { name in
            ClassHost(name, root: root, program: URL(filePath: MachineShells.program), environment: environment)
        }
    }
}

extension ClassDirector {
    /// Measures how many students fit on hosts.
    func rooms(on hosts: [String], lab: (String) -> Topology) async throws -> [ClassRoom] {
        var rooms: [ClassRoom] = []
        for name in hosts {
            guard let report = try await host(name).report() else { continue }
            let present = plan.students.count { $0.host == name }
            rooms.append(ClassRoom(report, of: name, lab: lab(name), present: present))
        }
        return rooms
    }
}

struct ShowClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "Show who is at which exercise, or list the classes.")

    @OptionGroup var options: StoreOptions

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        if name == nil, options.plans.names.count != 1 {
            let names = options.plans.names
            return Terminal.print(
                names.isEmpty
                    ? "There is no class. Begin one with: lab class up FILE --students 12" : names.joined(separator: "\n"))
        }
        var director = options.director(try options.plans.find(name))
        let reports = try await director.update()
        let seats = Dictionary(
            reports.flatMap { report in (report.status?.seats ?? []).map { ("\(report.host)/\($0.number)", $0) } }
        ) {
            first, _ in first
        }
        let rows = director.plan.students.map { student in
            ["\(student.number)", student.name, student.host] + Self.cells(seats["\(student.host)/\(student.number)"])
        }
        Terminal.print(Terminal.table([["STUDENT", "NAME", "HOST", "EXERCISE", "FOR", "STATE"]] + rows))
        for report in reports { if let error = report.error { Terminal.printError(error) } }
    }

    private static func cells(_ seat: ClassStatus.Seat?) -> [String] {
        guard let seat else { return ["", "", "unknown"] }
        let exercise = seat.exercise.map { "\($0)/\(seat.exercises) \(seat.title)" } ?? (seat.exercises > 0 ? "finished" : "")
        switch seat.phase {
        case .ready: return [exercise, seat.since.age, seat.isOnline ? "online" : "offline"]
        case .waiting, .preparing, .failed:
            return [exercise, "", seat.phase.rawValue + (seat.detail.isEmpty ? "" : ": \(seat.detail)")]
        }
    }
}

struct OpenClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "open", abstract: "Show the trainer's page in a browser: who is at which exercise, and their terminals.",
        discussion:
            "It also notes the progress, so that students can go on after a host has failed. Ctrl-C ends it; the class goes on.")

    @OptionGroup var options: StoreOptions

    @Flag(help: "Print the address, and start no browser.")
    var noBrowser = false

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        CommandContext.current.catchInterruptions()
        var director = options.director(try options.plans.find(name))
        var ports: [Int] = []
        for report in try await director.update() {
            guard let port = report.status?.localPort, port > 0 else {
                Terminal.printError(report.error ?? "\(report.host) does not serve the class yet")
                continue
            }
            ports.append(try await director.host(report.host).port(to: port))
        }
        guard let first = ports.first else { throw LabError("no host of class \"\(director.plan.name)\" answers") }
        let others = ports.map { "&\($0)" }.joined()
        let address = "http://127.0.0.1:\(first)/class.html#\(director.plan.trainerKey)\(others)"
        Terminal.print("The trainer's page of class \"\(director.plan.name)\": \(address)")
        Terminal.print("It is there until you press Ctrl-C.")
        if !noBrowser { Browser.open(address) }
        do {
            while true {
                try await Task.sleep(for: .seconds(5))
                _ = try await director.update()
            }
        } catch is CancellationError {}  // the usual end
    }
}

struct PrintSheet: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sheet", abstract: "Write a sheet to print and cut, with each student's address and key.")

    @OptionGroup var options: StoreOptions

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        var director = options.director(try options.plans.find(name))
        _ = try await director.update()
        Terminal.print(try ClassSheet(director.plan).write(for: options.plans).path)
    }
}

struct MoveStudents: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Give the students of a failed host new labs on the others, at the steps that they had reached.",
        usage: "lab class move --from <host> [<name>]")

    @OptionGroup var options: StoreOptions

    @Option(help: "The host that has failed.")
    var from: String

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        var director = options.director(try options.plans.find(name))
        guard director.plan.hosts.contains(where: { $0.name == from }) else {
            throw LabError("\(from) is no host of the class; it has \(director.plan.hosts.map(\.name).joined(separator: ", "))")
        }
        let reports = try await director.update()
        let alive = reports.filter { $0.error == nil && $0.host != from }.map(\.host)
        guard !alive.isEmpty else {
            throw LabError("no other host of the class answers; add one with: lab class up \(director.plan.lab) --hosts …")
        }
        let topology = try TopologyReader.read(file: URL(filePath: director.plan.lab)).topology
        let hosts = director.plan.hosts
        let rooms = try await director.rooms(on: alive) { name in
            var topology = topology
            topology.isLight = hosts.first { $0.name == name }?.isLight ?? true
            return topology
        }
        var new: [String: Int] = [:]
        let moved = try director.move(from: from) { _ in
            guard let host = ClassRoom.best(of: rooms, load: new) else { throw LabError("no host has room") }
            new[host, default: 0] += 1
            return host
        }
        for error in await director.apply(to: reports.filter { $0.error == nil }.map(\.host)) { Terminal.printError(error) }
        // Until the new hosts know their students, they would send them back.
        let deadline = SuspendingClock.now + .seconds(30)
        while SuspendingClock.now < deadline {
            let seats = try await director.update().flatMap { report in
                (report.status?.seats ?? []).map { "\(report.host)/\($0.number)" }
            }
            if moved.allSatisfy({ seats.contains("\($0.host)/\($0.number)") }) { break }
            try await Task.sleep(for: .milliseconds(500))
        }
        for student in moved {
            Terminal.print(
                "Student \(student.number)\(student.name.isEmpty ? "" : " (\(student.name))") goes on at \(student.host), after step \(student.finishedSteps)"
            )
        }
        for host in director.plan.hosts where new[host.name] != nil { Terminal.print("Their pages are at \(host.address)") }
    }
}

struct EndClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "down", abstract: "End a class, and remove all of its labs.")

    @OptionGroup var options: StoreOptions

    @Flag(help: "Forget hosts that do not answer. Their labs stay there.")
    var force = false

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        let director = options.director(try options.plans.find(name))
        var plan = director.plan
        plan.isEnding = true
        try options.plans.save(plan)
        var reached: [ClassHost] = []
        for host in plan.hosts {
            do {
                let connected = try director.host(host.name)
                try await connected.connection?.open(asks: true)
                try await connected.end(plan.name)
                Terminal.print("\(host.name): removing the labs")
                reached.append(connected)
            } catch {
                Terminal.printError("\(error)")
            }
        }
        guard force || reached.count == plan.hosts.count else {
            throw LabError(
                "some hosts keep their labs; when they answer, repeat: lab class down \(plan.name). --force forgets them")
        }
        for host in reached {
            while try await !host.isGone(plan.name) { try await Task.sleep(for: .seconds(1)) }
        }
        try options.plans.remove(plan.name)
        Terminal.print("Class \"\(plan.name)\" has ended")
    }
}

/// Tells the trainer's computer which machines suit this host.
struct AdviseClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "advise", shouldDisplay: false)

    @OptionGroup var options: LabOptions

    func run() async throws { Terminal.print(try await options.fleet().shouldBeLight() ? "light" : "virtual") }
}
