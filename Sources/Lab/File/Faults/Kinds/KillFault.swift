/// Cuts the power, or kills a process.
struct KillFault: FaultKind {
    static let help = (usage: "<machine> ... [--process <name>]", summary: "cuts the power, or kills a process")
    static let settings: [Fault.Setting] = [.process]

    let process: String?

    init(_ values: Fault.Values) throws(Fault.Mistake) { process = try values.process() }

    var values: [(Fault.Setting, String?)] { [(.process, process)] }
    var action: FaultAction { process.map { .kill(process: $0) } ?? .powerOff }
}
