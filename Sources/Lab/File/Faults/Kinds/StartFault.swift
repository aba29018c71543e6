/// Starts machines, and waits for their engines.
struct StartFault: FaultKind {
    static let help = (usage: "<machine> ...", summary: "starts a machine that is off")
    static let settings: [Fault.Setting] = []

    init(_ values: Fault.Values) {}

    var values: [(Fault.Setting, String?)] { [] }
    var action: FaultAction { .start }
}
