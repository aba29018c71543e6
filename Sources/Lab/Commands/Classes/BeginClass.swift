import ArgumentParser
import Foundation
import LabCore
import MachineCore

struct BeginClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up", abstract: "Create a lab for each student, and print where they find it.",
        discussion: """
            Repeat the command to add students or hosts, or after a host was restarted: students who are there keep their keys and labs. \
            Pages use a certificate of their own, so browsers warn once; --certificate names one that the browsers know.
            """)

    @OptionGroup var options: StoreOptions

    @Option(
        help: ArgumentHelp("How many, or their names: 12, anna,bob, or a file with a name on each line.", valueName: "students"))
    var students: String?

    @Option(
        help: ArgumentHelp(
            "The computers for the labs, separated by commas. (default: those of lab host, or this one)", valueName: "hosts"))
    var hosts: String?

    @Option(help: "Name of the class. (default: that of the lab)")
    var name: String?

    @Option(help: "The port for students on each host.")
    var port = 8443

    @Option(
        help: ArgumentHelp(
            "The name or address at which students reach the host; for several hosts, one for each, separated by commas. "
                + "(default: the name in --certificate, or the address that SSH uses)", valueName: "address"))
    var address: String?

    @Option(help: "Language of the texts, such as en or fr. (default: that of the terminal)")
    var language: String?

    @Flag(
        help: """
            Create containers instead of virtual machines. Students can then become root of the hosts. \
            (default: after asking, where virtual machines would be emulated; never with MACHINE_LIGHT=0)
            """)
    var light = false

    @Flag(help: "Begin although the hosts have too little memory or too few processors.")
    var overcommit = false

    @Option(help: ArgumentHelp("The pages' certificate: a PEM file on each host.", valueName: "file"))
    var certificate: String?

    @Option(help: ArgumentHelp("The key of the certificate, on each host.", valueName: "file"))
    var certificateKey: String?

    @Argument(help: "Lesson or lab file.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String

    func validate() throws {
        guard (certificate == nil) == (certificateKey == nil) else {
            throw ValidationError("--certificate and --certificate-key belong together")
        }
        guard (1..<65536).contains(port) else { throw ValidationError("--port must be between 1 and 65535, not \(port)") }
        if let wrong = addresses.first(where: { PageOptions.split($0).map { $0.port != nil } ?? true }) {
            throw ValidationError("--address: \"\(wrong)\" is no name or address, such as lab.example.com; --port names the port")
        }
        if let name, !Names.isLab(name) {
            throw ValidationError("--name: \"\(name)\" is invalid; use lower-case letters, digits and hyphens")
        }
    }

    private var addresses: [String] { address?.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) } ?? [] }

    func run() async throws {
        CommandContext.current.catchInterruptions()
        let start = SuspendingClock.now
        let found = try options.lab.find(lab)
        let name = name ?? found.topology.name
        let language = language ?? LocalizedText.language(of: CommandContext.current.environment)
        var plan =
            try options.plans.load(name) ?? ClassPlan(name: name, lab: found.file.path, language: language, port: port)
        guard plan.lab == found.file.path else {
            throw LabError("class \"\(name)\" uses \(plan.lab); end it first (lab class down \(name)), or choose another --name")
        }
        if let certificate { (plan.certificate, plan.certificateKey) = (certificate, certificateKey) }
        let names = try students.map { try StudentNames.read($0) } ?? (plan.students.isEmpty ? [""] : plan.students.map(\.name))
        var director = options.director(plan)
        let rooms = try await prepare(&plan, director, found.topology)
        try await chooseAddresses(&plan, director)
        try checkRoom(for: names.count, plan, rooms)
        let present = plan.students.count
        try plan.add(names) { plan in
            let load = Dictionary(plan.students.dropFirst(present).map { ($0.host, 1) }, uniquingKeysWith: +)
            guard let host = ClassRoom.best(of: rooms, load: load) else { throw LabError("no host has room") }
            return host
        }
        plan.isEnding = false
        try options.plans.save(plan)
        director = options.director(plan)
        let errors = await director.apply()
        guard errors.isEmpty else { throw LabError(errors.joined(separator: "\n")) }
        try await wait(&director, start)
        Terminal.print("Keys to print: \(try ClassSheet(director.plan).write(for: options.plans).path)")
        for host in director.plan.hosts { if let problem = await host.problemOfAddress() { Terminal.printError(problem) } }
        Terminal.print("See who is where: lab class open \(name)")
    }

    /// Connects to the hosts, sends them the lab, and asks for their room.
    private func prepare(_ plan: inout ClassPlan, _ director: ClassDirector, _ topology: Topology) async throws -> [ClassRoom] {
        let configured = try HostSettings(environment: CommandContext.current.environment)?.hosts().map(\.description) ?? []
        let named = hosts?.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
        var wanted = plan.hosts.map(\.name)
        for name in named ?? (wanted.isEmpty ? (configured.isEmpty ? ["localhost"] : configured) : [])
        where !wanted.contains(name) {
            wanted.append(name)
        }
        var rooms: [ClassRoom] = []
        for name in wanted {
            let host = try director.host(name)
            let present = plan.students.count { $0.host == name }
            do { try await host.connection?.open(asks: true) } catch  where plan.hosts.contains(where: { $0.name == name }) {
                guard present == 0 else {
                    throw LabError("\(error)\nIts students can go on elsewhere: lab class move --from \(name)")
                }
                Terminal.printError("\(error)")
                continue
            }
            guard let report = try await host.report(), report.version != nil else {
                throw LabError("\(name) has no Swarmlab; install it with: lab host add \(name)")
            }
            try await host.connection?.shareRegistrySettings(of: options.root, environment: CommandContext.current.environment)
            let known = plan.hosts.firstIndex { $0.name == name }
            if known == nil, try await host.status(of: plan.name) == nil, try await host.isTaken(port: plan.port) {
                throw LabError("another program or class listens on port \(plan.port) of \(name); choose another one with --port")
            }
            let isLight = if let known { plan.hosts[known].isLight } else { try await isLight(host, topology) }
            let path = try await host.send(URL(filePath: plan.lab))
            if let known {
                plan.hosts[known].lab = path
            } else {
                plan.hosts.append(.init(name: name, lab: path, isLight: isLight))
            }
            var topology = topology
            topology.isLight = isLight
            rooms.append(ClassRoom(report, of: name, lab: topology, present: present))
        }
        return rooms
    }

    private func isLight(_ host: ClassHost, _ topology: Topology) async throws -> Bool {
        guard !light else { return true }
        return try await Self.chooseLight(on: host.name) {
            guard !topology.needsVirtualMachines else { return false }
            return try await host.run("lab class advise", within: .seconds(120)) == "light"
        }
    }

    /// Decides without `--light`. Light machines give students the host, so the trainer learns that first, and in a terminal agrees.
    static func chooseLight(on host: String, isAdvised: () async throws -> Bool) async rethrows -> Bool {
        if let chosen = LightMachines.areWanted(in: CommandContext.current.environment) { return chosen }
        guard try await isAdvised() else { return false }
        Terminal.print(
            "\(host) would have to emulate virtual machines, which is ten times slower than light machines. "
                + "But on a light machine, a student can become root of \(host).")
        guard let answer = CommandContext.current.ask("Use light machines? [y/N] ") else {
            Terminal.print("Using light machines; MACHINE_LIGHT=0 prevents that.")
            return true
        }
        return ["y", "yes"].contains(answer.trimmingCharacters(in: .whitespaces).lowercased())
    }

    /// Notes for each host the name under which students shall reach it.
    private func chooseAddresses(_ plan: inout ClassPlan, _ director: ClassDirector) async throws {
        guard addresses.isEmpty || addresses.count == plan.hosts.count else {
            throw LabError(
                "--address needs one address for each host, in this order: \(plan.hosts.map(\.name).joined(separator: ", "))")
        }
        for index in plan.hosts.indices {
            if !addresses.isEmpty {
                plan.hosts[index].publicName = PageOptions.split(addresses[index])?.host
            } else if plan.hosts[index].address.isEmpty || certificate != nil {
                // The sheets of a class that has begun remain true.
                let host = try director.host(plan.hosts[index].name)
                plan.hosts[index].publicName =
                    await host.publicName(certificate: plan.certificate) ?? plan.hosts[index].publicName
            }
        }
    }

    private func checkRoom(for count: Int, _ plan: ClassPlan, _ rooms: [ClassRoom]) throws {
        let new = count - plan.students.count
        guard new > 0 else { return }
        for room in rooms { Terminal.print("\(room.host) has room for \(room.students) students") }
        let total = rooms.reduce(0) { $0 + $1.students }
        guard total < new, !overcommit else { return }
        throw LabError(
            "the hosts have room for \(total) more students, not for \(new): add a host with --hosts, or use --overcommit")
    }

    /// Shows the progress until everybody can begin.
    private func wait(_ director: inout ClassDirector, _ start: SuspendingClock.Instant) async throws {
        var known: [Int: ClassStatus.Seat.Phase] = [:]
        var failures = 0
        let deadline = SuspendingClock.now + .seconds(30)
        while true {
            for report in try await director.update() {
                if let error = report.error { Terminal.printError(error) }
                // A host that is serving needs a moment for another address.
                let publicName = director.plan.hosts.first { $0.name == report.host }?.publicName
                if let publicName, report.status?.address.contains(publicName) != true, SuspendingClock.now < deadline {
                    continue
                }
                for seat in report.status?.seats ?? [] where known[seat.number] != seat.phase {
                    guard
                        let student = director.plan.students.first(where: { $0.number == seat.number && $0.host == report.host })
                    else { continue }
                    known[seat.number] = seat.phase
                    let who = "student \(student.number)\(student.name.isEmpty ? "" : " (\(student.name))")"
                    let time = (SuspendingClock.now - start).brief
                    switch seat.phase {
                    case .ready:
                        Terminal.print("\(who) can begin at \(report.status?.address ?? "") with key \(student.key)  (\(time))")
                    case .failed:
                        failures += 1
                        Terminal.printError("\(who): \(seat.detail)")
                    case .waiting, .preparing: break
                    }
                }
            }
            if director.plan.students.allSatisfy({ [.ready, .failed].contains(known[$0.number]) }) { break }
            try await Task.sleep(for: .seconds(1))
        }
        guard failures == 0 else { throw LabError("\(failures) labs could not be created; see above, then repeat the command") }
    }
}
