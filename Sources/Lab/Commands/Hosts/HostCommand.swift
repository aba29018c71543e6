import ArgumentParser
import Foundation
import LabFile
import LabHosts
import Processes
import SwarmlabVersion

struct HostCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "host", abstract: "Manage the remote hosts that run labs over SSH.",
        discussion: """
            lab --host NAME runs any command on a remote host. Without --host, a new lab goes to the host with the most free RAM and \
            CPUs; add localhost to use this host, too.
            """,
        subcommands: [AddHost.self, ListHosts.self, RemoveHost.self], defaultSubcommand: ListHosts.self)

    /// - Throws: ``LabError`` without a home folder.
    static func settings() throws -> HostSettings {
        guard let settings = HostSettings(environment: CommandContext.current.environment) else {
            throw LabError("the settings have no place: set HOME")
        }
        return settings
    }
}

extension RemoteHost: ExpressibleByArgument {
    public init?(argument: String) { self.init(argument) }
}

struct AddHost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Add a remote host for labs, and offer to install or update Swarmlab there.")

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Install these packages instead of those of the release.", valueName: "files"),
        completion: .file(extensions: ["deb"]))
    var package: [String] = []

    @Flag(name: [.short, .long], help: "Install without asking.")
    var yes = false

    @Argument(help: "The host as you name it for ssh: NAME, USER@NAME, or an alias.")
    var host: RemoteHost

    func run() async throws {
        let settings = try HostCommand.settings()
        if !host.isHere {
            let connection = HostConnection(host, environment: CommandContext.current.environment)
            try await connection.open(asks: true)
            try await install(connection, try await HostReport.ask(connection).version)
            Terminal.print("Checking \(host)")
            let status = try await connection.command("machine doctor").runAttached()
            guard status == 0 else { throw LabError("\(host) cannot run labs yet; see above, then repeat: lab host add \(host)") }
        }
        let hosts = try settings.hosts()
        if !hosts.contains(host) { try settings.save(hosts + [host]) }
        Terminal.print("New labs can go to \(host). Others: lab host ls")
    }

    private func install(_ connection: HostConnection, _ version: String?) async throws {
        guard version != Swarmlab.version || !package.isEmpty else { return }
        let question =
            version.map { "\(host) has Swarmlab \($0.printableLine). Replace it by \(Swarmlab.version)?" }
            ?? "Install Swarmlab \(Swarmlab.version) on \(host)?"
        guard try yes || isConfirmed(question) else {
            if version == nil { throw LabError("\(host) needs Swarmlab to run labs") }
            return
        }
        let releases = CommandContext.current.environment[
            "SWARMLAB_RELEASES", default: "https://github.com/swarmlab/swarmlab/releases/download"]
        try await connection.install(package, version: Swarmlab.version, releases: releases, note: Terminal.print)
    }

    private func isConfirmed(_ question: String) throws -> Bool {
        guard isatty(STDIN_FILENO) == 1 else { throw LabError("\(question) Repeat the command with --yes") }
        Terminal.write("\(question) [Y/n] ", to: .output)
        return ["", "y", "yes"].contains((readLine() ?? "n").trimmingCharacters(in: .whitespaces).lowercased())
    }
}

struct ListHosts: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "List the hosts for labs with their free resources.")

    func run() async throws {
        let settings = try HostCommand.settings()
        let hosts = try settings.hosts()
        guard !hosts.isEmpty else { return Terminal.print("Labs run on this computer. Add another one: lab host add USER@NAME") }
        var rows = [["HOST", "FREE MEMORY", "PROCESSORS", "LOAD", "VERSION"]]
        let own = try await HostReport.ofThisComputer()
        let answers = await HostReport.ask(hosts.filter { !$0.isHere }, environment: CommandContext.current.environment)
        var errors: [String] = []
        for host in hosts {
            let answer = host.isHere ? own.map { .success($0) } : answers.first { $0.host == host }?.answer
            switch answer {
            case .success(let report): rows.append(Self.row(report))
            case .failure(let error):
                rows.append([host.description, "", "", "", "no answer"])
                errors.append("\(error)")
            case nil: break
            }
        }
        Terminal.print(Terminal.table(rows))
        errors.forEach { Terminal.printError($0) }
    }

    private static func row(_ report: HostReport) -> [String] {
        let gibibytes = { (mebibytes: Int) in String(format: "%.1f", Double(mebibytes) / 1024) }
        return [
            report.host.description, "\(gibibytes(report.freeMemory)) of \(gibibytes(report.memory)) GiB", "\(report.processors)",
            String(format: "%.1f", report.load), report.version ?? "not installed",
        ]
    }
}

struct RemoveHost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rm", abstract: "Remove a host from the list. Its labs stay on that host.")

    @OptionGroup var options: StoreOptions

    @Argument(help: "The host, as lab host ls prints it.")
    var host: RemoteHost

    func run() async throws {
        let settings = try HostCommand.settings()
        let hosts = try settings.hosts()
        let places = options.lab.places
        guard hosts.contains(host) || places.hosts.contains(host) else {
            throw LabError("\(host) is not in the list: lab host ls")
        }
        try settings.save(hosts.filter { $0 != host })
        try await places.forget(host)
        if !host.isHere { try await HostConnection(host, environment: CommandContext.current.environment).close() }
        Terminal.print("Labs no longer go to \(host)")
    }
}
