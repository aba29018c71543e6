import ArgumentParser
import Foundation
import LabClasses
import LabCore
import LabFile
import MachineCore

struct ClassUp: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up", abstract: "Create a lab for each student, and print the URLs.",
        discussion: """
            Repeat the command to add students or hosts, or after a host was restarted: existing students keep their keys and labs. \
            Browsers do not trust the default certificate of the web UI, and warn once; --certificate names a trusted one.

            An exam has one or more sections, such as: lab class up --exam placement:2,4-6 networking broken. Each names a lesson, \
            and may choose exercises by number. Of a lesson with broken swarms, each student gets another one.
            """)

    @OptionGroup var options: StoreOptions

    @Option(
        help: ArgumentHelp(
            "The number of students, or their names: 12, anna,bob, or a file with a name on each line.", valueName: "students"))
    var students: String?

    @Option(
        help: ArgumentHelp(
            "The hosts for the labs, separated by commas. (default: the hosts of lab host ls, or this host)", valueName: "hosts"))
    var hosts: String?

    @Option(help: "Name of the class. (default: that of the lab, or exam)")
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

    @Flag(help: "Create containers instead of virtual machines. Students can then become root on the hosts.")
    var light = false

    @OptionGroup var network: AllowOptions
    @OptionGroup var sending: SendOptions

    @Flag(help: "Start even if the hosts have too little RAM or too few CPUs.")
    var overcommit = false

    @Option(help: ArgumentHelp("The certificate of the web UI, as a PEM file on each host.", valueName: "file"))
    var certificate: String?

    @Option(help: ArgumentHelp("The key of the certificate, on each host.", valueName: "file"))
    var certificateKey: String?

    @Flag(help: "Give a point for each exercise, and offer neither hints nor solutions.")
    var exam = false

    @Flag(help: "In an exam, offer hints and solutions, and count them.")
    var allowHelp = false

    @Argument(help: "Lesson or lab file.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String

    @Argument(help: "The further sections of an exam.")
    var sections: [String] = []

    func validate() throws {
        guard exam || sections.isEmpty else { throw ValidationError("A class has one lesson; only an --exam can have several") }
        guard exam || !allowHelp else { throw ValidationError("--allow-help belongs to --exam: a lesson always offers help") }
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
        let (exam, labs) = try readLabs()
        for found in labs where !light { try LightMachineGuard.check(found.topology, for: "students") }
        // The hosts need room for the largest.
        guard let found = labs.max(by: { ClassLab.memory(of: $0.topology) < ClassLab.memory(of: $1.topology) }) else { return }
        let name = name ?? (exam == nil ? found.topology.name : "exam")
        let language = language ?? LocalizedText.language(of: CommandContext.current.environment)
        let known = try options.plans.load(name)
        var plan = known ?? ClassPlan(name: name, lab: found.file.path, language: language, port: port)
        if known == nil {
            plan.exam = exam
            plan.allowed = try network.allowed
        }
        if let allowed = try network.allowed, Set(allowed) != Set(plan.allowed ?? []) {
            throw LabError(
                "class \"\(name)\" has begun with another --allow, which its labs keep; end it first (lab class down \(name))")
        }
        guard plan.lab == found.file.path, plan.exam == exam else {
            let content = plan.exam == nil ? "uses \(plan.lab)" : "is another exam"
            throw LabError("class \"\(name)\" \(content); end it first (lab class down \(name)), or choose another --name")
        }
        if let certificate, let certificateKey {
            // The server runs in another directory.
            plan.certificate = URL(filePath: certificate).absoluteURL.path
            plan.certificateKey = URL(filePath: certificateKey).absoluteURL.path
        }
        let names = try students.map { try StudentNames.read($0) } ?? (plan.students.isEmpty ? [""] : plan.students.map(\.name))
        if students != nil, names.contains(where: { !$0.isEmpty }) {
            Terminal.print("Students: \(names.count)")
            for name in names { Terminal.print("  \(name)") }
        }
        var start = ClassStart(options.director(plan), lab: found.topology) { try await isLight($0, labs.map(\.topology)) }
        start.hosts = hosts?.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
        start.addresses = addresses.compactMap { PageOptions.split($0)?.host }
        (start.hasNewCertificate, start.overcommits) = (certificate != nil, overcommit)
        start.furtherFiles = sending.files
        plan = try await start.run(students: names)
        Terminal.print("Keys to print: \(try ClassSheet(plan).write(for: options.plans).path)")
        for host in plan.hosts { if let problem = await host.problemOfAddress() { Terminal.printError(problem) } }
        Terminal.print("See who is where: lab class open \(name)")
    }

    private func readLabs() throws -> (exam: Exam?, labs: [LabLocator.Found]) {
        guard exam else { return (nil, [try options.lab.find(lab, for: .learning)]) }
        var labs: [LabLocator.Found] = []
        let exam = try Exam([lab] + sections, allowsHelp: allowHelp) { name in
            let found = try options.lab.find(name, for: .learning)
            try ClassStart.check(found.topology)
            labs.append(found)
            return (found.topology, found.file)
        }
        return (exam, labs)
    }

    /// Light machines give students the host, so only `--light` chooses them.
    private func isLight(_ host: ClassHost, _ labs: [Topology]) async throws -> Bool {
        guard !light, !labs.contains(where: \.needsVirtualMachines) else { return light }
        let isWanted = LightMachines.areWanted(in: CommandContext.current.environment)
        if isWanted != false, try await host.run("lab advise", within: .seconds(120)) == "light" || isWanted == true {
            Terminal.print(
                "\(host.name) gets virtual machines. Light ones are faster, but a student can become root of the host there: only --light chooses them."
            )
        }
        return false
    }
}
