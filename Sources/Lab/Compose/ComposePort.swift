/// A port in the short syntax: `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`. Both ports may be ranges.
struct ComposePort {
    let hasAddress: Bool
    /// Empty if the swarm chooses.
    let published: String
    let target: String
    let transport: String?

    init?(_ text: String) {
        let pattern =
            #/(?:(\[[0-9a-fA-F:.]+\]:|[0-9a-fA-F:]*:[0-9a-fA-F]*:|[0-9.]*:)??([0-9-]*):)?([0-9-]+)(?:\/((?i)tcp|udp|sctp))?/#
        guard let match = text.wholeMatch(of: pattern), let targets = Self.range(match.3) else { return nil }
        if let published = match.2, !published.isEmpty {
            guard let ports = Self.range(published), targets.count == 1 || ports.count == targets.count else { return nil }
        }
        (hasAddress, published, target) = (match.1 != nil, String(match.2 ?? ""), String(match.3))
        transport = match.4?.lowercased()
    }

    /// The port without its address.
    var text: String { (published.isEmpty ? "" : "\(published):") + target + (transport.map { "/\($0)" } ?? "") }

    private static func range(_ text: Substring) -> ClosedRange<UInt16>? {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
        guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last else { return nil }
        return first...last
    }
}
