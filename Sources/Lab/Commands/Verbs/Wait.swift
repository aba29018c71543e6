import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Wait: ReportingVerb {
    static let configuration = CommandConfiguration(
        abstract: "Wait until a service runs steadily.", usage: "lab wait [<options>] [<lab>] <service>",
        discussion: "Exit status: 0 if it runs, 1 if not, 2 if no manager responds.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(help: "The number of running tasks. (default: the replicas of the service)")
    var replicas: UInt16?

    @Option(help: ArgumentHelp("Time limit for the tasks to start. (default: 1m)", valueName: "time"))
    var timeout: TimeArgument?

    @Argument(help: ArgumentHelp("The lab, which may be left out, and the service.", valueName: "names"))
    var names: [String]

    private var lab: String? { LabOptions.split(names, least: 1).lab }

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func validate() throws {
        guard (1...2).contains(names.count) else { throw ValidationError("Name one service: lab wait [<lab>] <service>") }
    }

    func perform() async throws -> [ServiceReport] {
        let progress = ProgressPrinter(file: "")
        defer { progress.finish() }
        let lab = try await options.workspace(lab, for: .looking) { progress($0) }
        try options.store.loadUp(lab.name)
        let goal = ServiceGoal(names[names.count - 1], replicas: replicas.map(Int.init))
        var wait = ServiceWait(lab, for: .services([goal]), timeout: timeout?.duration ?? .seconds(60))
        wait.countsEarlierTime = true
        let status = try await wait.run()
        progress.finish()
        try await status.print(in: lab, refusalsSince: status.isComplete ? nil : Date(timeIntervalSinceNow: -600))
        return status.reports
    }
}
