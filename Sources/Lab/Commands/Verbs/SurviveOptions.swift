import ArgumentParser
import Foundation
import LabFile
import LabSurvival

/// The options of `lab try --survive`.
struct SurviveOptions: ParsableArguments {
    @Flag(help: "Also update the services and break the nodes while clients send requests, and recommend changes.")
    var survive = false

    @Option(
        help: ArgumentHelp(
            """
            Run only these trials: kinds (update, release, rollback, kill, power, drain, reboot, cut, leader, blackout), services, nodes, \
            or both, such as update:web,power:db.
            """, valueName: "trials"))
    var only: [String] = []

    @Option(
        help: ArgumentHelp(
            "Send requests to this endpoint: :8080/health, https://shop.example.com/cart, tcp://:5432, or db=:8080/orders for another service.",
            valueName: "url"))
    var probe: [String] = []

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

    @Option(help: "Output format: text, or json, while all other messages go to standard error. (default: text)")
    var format: Run.Format?

    func validate() throws {
        let given: [(String, Any?)] = [
            ("--only", only.first), ("--probe", probe.first), ("--max-outage", maxOutage), ("--swarms", swarms),
            ("--output", output),
            ("--junit", junit), ("--format", format),
        ]
        if !survive, let (option, _) = given.first(where: { $0.1 != nil }) { throw ValidationError("\(option) needs --survive") }
        guard (1...32).contains(swarms ?? 1) else { throw ValidationError("--swarms must be between 1 and 32") }
        _ = try settings()
    }

    /// The files and folders that come back from another computer.
    var writes: [String?] { survive ? [output ?? ".", junit] : [] }

    func settings() throws -> SurvivalRun.Options {
        var options = SurvivalRun.Options()
        (options.only, options.swarms) = (only, swarms)
        do { options.probes = try probe.map(ProbeWish.init) } catch { throw ValidationError("--probe: \(error)") }
        guard let maxOutage else { return options }
        options.maxOutage =
            maxOutage == "0" ? .zero : Duration(lab: maxOutage.lowercased().replacing(",", with: ".").replacing(" ", with: ""))
        guard options.maxOutage != nil else {
            throw ValidationError("--max-outage: \(maxOutage.quoted()) is no time such as 5s or 500ms")
        }
        return options
    }
}
