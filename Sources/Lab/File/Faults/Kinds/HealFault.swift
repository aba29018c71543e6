/// Ends faults before their time.
struct HealFault: FaultKind {
    static let help = (usage: "[<machine> ...]", summary: "ends all faults, or those of some machines")
    static let settings: [Fault.Setting] = []

    init(_ values: Fault.Values) {}

    var values: [(Fault.Setting, String?)] { [] }
    var action: FaultAction { .heal }
}
