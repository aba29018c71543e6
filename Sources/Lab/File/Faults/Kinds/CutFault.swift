/// Loses all packets between machines. The kernel ends this fault.
struct CutFault: DroppingFault {
    static let help = (usage: "<machine> ... [--from|--to <machines>]", summary: "drops all packets between machines")
    static let settings: [Fault.Setting] = [.from, .to]
    static let script = PackageResources.cut_sh
    static let parts = [MachinePart.plan("cut") { rules($0) }]

    init(_ values: Fault.Values) {}

    var values: [(Fault.Setting, String?)] { [] }
    var sparesOwnMachines: Bool { true }

    /// Returns rules of nft(8) that drop packets from and to other machines, also those of containers.
    private static func rules(_ plan: FaultPlan) -> String {
        let table = "table inet lab_faults"
        guard !plan.lostFrom.isEmpty || !plan.lostTo.isEmpty else { return "\(table)\ndelete \(table)" }
        func set(_ name: String, _ addresses: [String: Int]) -> String {
            let elements = addresses.sorted { $0.key < $1.key }.map { "\($0.key) timeout \($0.value)s" }.joined(separator: ", ")
            return "set \(name) { type ipv4_addr; flags timeout; \(elements.isEmpty ? "" : "elements = { \(elements) }; ")}"
        }
        // Before connection tracking, so that existing connections end as well.
        func chain(_ hook: String, _ rule: String) -> String {
            "chain \(hook) { type filter hook \(hook) priority raw - 10; \(rule) drop; }"
        }
        return """
            \(table)
            delete \(table)
            \(table) {
                \(set("senders", plan.lostFrom))
                \(set("receivers", plan.lostTo))
                \(chain("prerouting", "ip saddr @senders"))
                \(chain("output", "ip daddr @receivers"))
                \(chain("forward", "ip daddr @receivers"))
            }
            """
    }
}

extension FaultPlan {
    /// Addresses whose packets are lost, with the remaining seconds.
    var lostFrom: [String: Int] { lost(\.senders) }
    /// Addresses to which packets are lost, with the remaining seconds.
    var lostTo: [String: Int] { lost(\.receivers) }

    private func lost(_ addresses: (Effect) -> [String]) -> [String: Int] {
        Dictionary(
            effects.filter { $0.kind is CutFault }.flatMap { cut in addresses(cut).map { ($0, cut.end) } }, uniquingKeysWith: max)
    }
}
