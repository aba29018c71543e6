import ArgumentParser
import Foundation
import LabCore
import LabFile
import LabSurvival
import Processes

/// The options of `lab try --survive`.
struct SurviveOptions: ParsableArguments {
    @Flag(help: "Also update the services and break the nodes while clients send requests, and recommend changes.")
    var survive = false

    @Flag(help: "Run each trial on a deployment of its own, and all trials of each node.")
    var thorough = false

    @Option(
        help: ArgumentHelp(
            """
            Run only these trials: kinds (update, release, rollback, kill, power, drain, reboot, cut, leader, blackout, upgrade, downgrade, registry), \
            services, nodes, or both, such as update:web,power:db.
            """, valueName: "trials"))
    var only: [String] = []

    @Option(
        help: ArgumentHelp(
            "Send requests to this endpoint: :8080/health, https://shop.example.com/cart, tcp://:5432, or db=:8080/orders for another service.",
            valueName: "url"))
    var probe: [String] = []

    @Option(help: ArgumentHelp("Send this header with all probes, such as 'Authorization: Bearer TOKEN'.", valueName: "line"))
    var header: [String] = []

    @Option(
        help: ArgumentHelp("Time after which a request has failed. (default: 2s; 10s on emulated machines)", valueName: "time"))
    var requestTimeout: String?

    @Option(
        help: ArgumentHelp(
            "Command that stores the number $N through the node $NODE. Status 0 acknowledges it.", valueName: "command"))
    var write: String?

    @Option(help: ArgumentHelp("Command that prints all numbers that --write has stored.", valueName: "command"))
    var read: String?

    @Option(help: ArgumentHelp("Command that runs before each trial, for example to add data.", valueName: "command"))
    var before: String?

    @Option(
        help: ArgumentHelp("Command that runs again and again during each trial, for example as a load.", valueName: "command"))
    var during: String?

    @Option(help: ArgumentHelp("Command that has to succeed after each trial.", valueName: "command"))
    var after: String?

    @Option(
        help: ArgumentHelp("Compose file of the former release. Adds the step from there, and the way back.", valueName: "file"),
        completion: .file(extensions: ["yaml", "yml"]))
    var from: [String] = []

    @Option(
        name: .customLong("repeat"),
        help: ArgumentHelp("Run each trial this often, and report its worst run.", valueName: "count"))
    var repetitions: Int?

    @Flag(help: "Only judge the stack, and try no changes.")
    var noAdvice = false

    @Option(help: ArgumentHelp("Fail if requests keep failing for longer, such as 5s.", valueName: "time"))
    var maxOutage: String?

    @Option(
        help: ArgumentHelp(
            "Number of swarms that run trials at once. (default: as many as RAM and CPUs allow)", valueName: "count"))
    var swarms: Int?

    @Option(
        help: ArgumentHelp(
            "Directory for the report and the override file. (default: the current directory)", valueName: "folder"),
        completion: .directory)
    var output: String?

    @Option(
        help: ArgumentHelp("Also write the results to this file as JUnit XML.", valueName: "file"),
        completion: .file(extensions: ["xml"]))
    var junit: String?

    @Option(help: ArgumentHelp("Also add the report to this file as Markdown.", valueName: "file"), completion: .file())
    var summary: String?

    @Option(help: "Output format: text, or json, while all other messages go to standard error. (default: text)")
    var format: OutputFormat?

    func validate() throws {
        let given: [(String, Any?)] = [
            ("--only", only.first), ("--probe", probe.first), ("--max-outage", maxOutage), ("--swarms", swarms),
            ("--output", output),
            ("--junit", junit), ("--format", format), ("--summary", summary), ("--header", header.first),
            ("--request-timeout", requestTimeout),
            ("--write", write), ("--read", read), ("--before", before), ("--during", during), ("--after", after),
            ("--from", from.first), ("--repeat", repetitions), ("--no-advice", noAdvice ? true : nil),
            ("--thorough", thorough ? true : nil),
        ]
        if !survive, let (option, _) = given.first(where: { $0.1 != nil }) { throw ValidationError("\(option) needs --survive") }
        guard (1...32).contains(swarms ?? 1) else { throw ValidationError("--swarms must be between 1 and 32") }
        guard (1...100).contains(repetitions ?? 1) else { throw ValidationError("--repeat must be between 1 and 100") }
        guard (write == nil) == (read == nil) else { throw ValidationError("--write and --read need each other") }
        guard ![write, read, before, during, after].contains(where: { $0?.allSatisfy(\.isWhitespace) == true }) else {
            throw ValidationError("The command of --write, --read, --before, --during or --after is empty")
        }
        _ = try settings()
    }

    /// The files of the former release, and those that the user's commands name.
    var reads: [String] {
        let commands = [write, read, before, during, after].compactMap(\.self).joined(separator: " ")
        return from + NamedFiles.inCommand(commands, folder: .currentDirectory()).map(\.shownPath)
    }

    /// The files and folders that come back from another computer.
    var writes: [String?] { survive ? [output ?? ".", junit, summary] : [] }

    func settings() throws -> SurvivalOptions {
        func parsed<Value>(_ option: String, _ parse: () throws -> Value) throws -> Value {
            do { return try parse() } catch { throw ValidationError("\(option): \(error)") }
        }
        var options = SurvivalOptions()
        (options.only, options.swarms, options.repetitions) = (only, swarms, repetitions ?? 1)
        options.seeksAdvice = !noAdvice
        options.isThorough = thorough
        options.probes = try parsed("--probe") { try probe.map(ProbeWish.init) }
        options.headers = try parsed("--header") { try header.map(Header.init) }
        options.maxOutage = try parsed("--max-outage") { try maxOutage.map { try SurvivalOptions.time($0, mayBeZero: true) } }
        options.requestTimeout = try parsed("--request-timeout") { try requestTimeout.map { try SurvivalOptions.time($0) } }
        (options.commands.write, options.commands.read) = (write, read)
        (options.commands.before, options.commands.during, options.commands.after) = (before, during, after)
        return options
    }

    /// Returns a command for the report, without the passwords of probes, the values of headers, and the user's commands.
    func shown(_ arguments: [String]) -> String {
        let commands = ["--write", "--read", "--before", "--during", "--after"]
        let words = zip([""] + arguments, arguments).map { previous, word in
            if commands.contains(previous) { return "..." }
            if let option = commands.first(where: { word.hasPrefix($0 + "=") }) { return option + "=..." }
            return ProbeWish.withoutPassword(
                header.first(where: word.hasSuffix).map { word.dropLast($0.count) + $0.prefix { $0 != ":" } + ": ..." } ?? word)
        }
        return ShellWord.quote(all: ["lab"] + words)
    }
}
