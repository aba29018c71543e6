/// Shuts machines down gracefully.
struct StopFault: FaultKind {
    static let help = (usage: "<machine> ...", summary: "shuts down")
    static let settings: [Fault.Setting] = []

    init(_ values: Fault.Values) {}

    var values: [(Fault.Setting, String?)] { [] }
    var action: FaultAction { .shutDown }
}
