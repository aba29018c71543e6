/// Stops a process, which continues at the end.
struct PauseFault: LastingFault {
    static let help = (usage: "<machine> ... --process <name>", summary: "freezes a process until the fault ends")
    static let settings: [Fault.Setting] = [.process]
    static let script = PackageResources.pause_sh
    static let parts = [
        MachinePart.state("paused") { Set($0.faults(PauseFault.self).map(\.process)).sorted().joined(separator: " ") }
    ]

    let process: String

    init(_ values: Fault.Values) throws(Fault.Mistake) {
        guard let process = try values.process() else { throw Fault.Mistake(reason: "needs \"process\"") }
        self.process = process
    }

    var values: [(Fault.Setting, String?)] { [(.process, process)] }
    var conflictWithContainers: String? { nil }
    func needs(isNamed: Bool) -> [String] { ["process:\(process)"] }
}
