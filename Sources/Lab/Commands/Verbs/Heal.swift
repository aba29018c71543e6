import ArgumentParser
import LabCore
import LabFile

struct Heal: ReportingVerb {
    struct Result: Report {
        let lab: String
        /// Only with `--check`.
        let wasActive: Bool?

        var exitStatus: Int32 { wasActive == false ? 1 : 0 }
    }

    static let configuration = CommandConfiguration(
        abstract: "End the active faults.", discussion: "Machines that are off stay off: lab fault start starts them.")

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(help: ArgumentHelp("End only the faults of these machines, separated by commas.", valueName: "machines"))
    var on: String?

    @Option(help: ArgumentHelp("End only the fault with this name.", valueName: "name"))
    var name: String?

    @Flag(help: "Exit with status 1 if no such fault was active.")
    var check = false

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var cleansUp: Bool { true }

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func perform() async throws -> Result {
        let lab = try await options.workspace(lab)
        var fault = try Fault(.heal, on.map { try MachineSelection($0).machines(of: lab.topology) } ?? [])
        fault.name = name
        let isMissing = check ? try await !FaultList(lab).hasFault(on: fault.machines, named: name) : false
        try await fault.apply(to: lab)
        if isMissing { Terminal.printError("no such fault was in force any more") }
        return Result(lab: lab.name, wasActive: check ? !isMissing : nil)
    }
}
