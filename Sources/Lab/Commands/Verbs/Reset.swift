import ArgumentParser
import LabCore
import LabFile
import MachineHost

struct Reset: ReportingVerb {
    struct Result: Report {
        let lab: String
        let method: Arrival.Method
        let seconds: Double
    }

    static let configuration = CommandConfiguration(
        abstract: "Return the lab of lab run -- <command> to the state after its steps.",
        discussion: """
            Call this command from a test. It discards everything that has happened on the machines since the steps, and ends all \
            faults. Virtual machines rewind. Light machines restart with the files that they had after the first deployments, and repeat \
            the other steps. If neither is possible, the machines are created again with the same addresses and repeat all steps. A \
            reset that would discard data from before the run needs lab run --in-place. A second reset at the same time is refused.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: [], writes: [], relay: .output) }

    func perform() async throws -> Result {
        guard let name = options.defaultLab, let run = options.enclosingRun(of: name) else {
            throw LabError(
                "lab reset works only within lab run, which knows the state after the steps: start your tests with "
                    + "lab run FILE -- COMMAND, or use lab checkpoint and lab rewind")
        }
        let start = Instant.now
        return try await options.withLockedLab(name, flags: nil) { workspace, progress in
            let method = try await LabBuilder(workspace.asDefined(atStartOf: run), within: run).resetForTest().method
            let time = start.elapsed
            progress.finish()
            Terminal.print("Lab \"\(name)\" is reset (\(time.brief))")
            return Result(lab: name, method: method, seconds: time.roundedSeconds)
        }
    }
}
