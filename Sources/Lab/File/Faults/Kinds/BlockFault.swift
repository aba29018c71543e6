/// Loses the packets to one port between machines, as a firewall does.
struct BlockFault: DroppingFault {
    enum Transport: String, Codable { case tcp, udp }

    static let help = (
        usage: "<machine> ... --port <port> [--from|--to <machines>]", summary: "drops the packets to a port between machines"
    )
    static let settings: [Fault.Setting] = [.from, .to, .port]
    static let script = PackageResources.block_sh
    static let parts = [
        MachinePart.state("blocked") { state in
            state.drops(in: "lab_block") { (fault: BlockFault) in
                // The port before any translation, also for connections that exist already.
                "meta l4proto \(fault.transport?.rawValue ?? "{ tcp, udp }") th dport \(fault.port)"
            }
        }
    ]

    let port: UInt16
    /// Nil for both.
    let transport: Transport?

    init(_ values: Fault.Values) throws(Fault.Mistake) {
        let found = try values.read(.port, "a port such as 2377, 7946/tcp or 4789/udp") { text -> (UInt16, Transport?)? in
            guard let match = text.lowercased().wholeMatch(of: #/([1-9][0-9]*)(?:\/(tcp|udp))?/#) else { return nil }
            return UInt16(match.1).map { ($0, match.2.flatMap { Transport(rawValue: String($0)) }) }
        }
        guard let found else { throw Fault.Mistake(reason: "needs \"port\"") }
        (port, transport) = found
    }

    var values: [(Fault.Setting, String?)] { [(.port, "\(port)" + (transport.map { "/\($0.rawValue)" } ?? ""))] }
    var sparesOwnMachines: Bool { false }
}

extension Fault.Setting {
    static let port = Self("port", "port", "The port to block: 2377, 7946/tcp or 4789/udp.")
}

extension FaultPlan.State {
    /// Returns a table of nft(8) that drops what arrives from the other ends of some faults; empty if there are none.
    ///
    /// - Parameter match: returns the condition on the packets of a fault.
    func drops<Kind: FaultKind>(in table: String, where match: (Kind) -> String) -> String {
        let rules = effects.compactMap { effect -> String? in
            guard let fault = effect.kind as? Kind, !effect.senders.isEmpty else { return nil }
            return "ip saddr { \(effect.senders.sorted().joined(separator: ", ")) } \(match(fault)) drop; "
        }
        // Before fragments are put together.
        return rules.isEmpty
            ? "" : "table inet \(table) { chain in { type filter hook prerouting priority -450; \(rules.joined())}; }"
    }
}
