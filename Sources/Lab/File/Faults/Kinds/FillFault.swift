/// Fills the disk.
struct FillFault: LastingFault {
    static let help = (usage: "<machine> ...", summary: "fills the disk")
    static let settings: [Fault.Setting] = []
    static let script = PackageResources.fill_sh
    static let parts = [MachinePart.state("disk") { $0.isDiskFull ? "full" : "" }]

    init(_ values: Fault.Values) {}

    var values: [(Fault.Setting, String?)] { [] }
    var conflictWithContainers: String? { "containers share this computer's disk" }
    func needs(isNamed: Bool) -> [String] { ["disk"] }
}

extension FaultPlan.State {
    var isDiskFull: Bool { !faults(FillFault.self).isEmpty }
}
