/// Loses large packets between machines without a message, as a tunnel with a smaller MTU does behind a strict firewall.
struct MTUFault: DroppingFault {
    static let help = (
        usage: "<machine> ... --size <bytes> [--from|--to <machines>]", summary: "drops large packets between machines"
    )
    static let settings: [Fault.Setting] = [.from, .to, .size]
    static let script = PackageResources.mtu_sh
    static let parts: [MachinePart] = [
        .state("segments") {
            $0.effects.contains { $0.kind is MTUFault && !($0.receivers + $0.senders).isEmpty } ? "single" : ""
        },
        .state("sizes") { $0.drops(in: "lab_mtu") { (fault: MTUFault) in "ip length > \(fault.size)" } },
    ]

    /// The largest IP packet that arrives, in bytes.
    let size: Int

    init(_ values: Fault.Values) throws(Fault.Mistake) {
        let size = try values.read(.size, "between 576 and 9000 bytes") {
            Int($0).flatMap { (576...9000).contains($0) ? $0 : nil }
        }
        guard let size else { throw Fault.Mistake(reason: "needs \"size\"") }
        self.size = size
    }

    var values: [(Fault.Setting, String?)] { [(.size, "\(size)")] }
    var programs: [String] { ["nft", "ethtool"] }
    var sparesOwnMachines: Bool { false }
}

extension Fault.Setting {
    static let size = Self("size", "bytes", "The largest packet that arrives: 1400.")
}
