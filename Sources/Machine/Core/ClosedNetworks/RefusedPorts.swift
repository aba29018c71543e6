import Foundation
import MachineModel

/// The content of the set `refused` of ``NetworkRules``.
struct RefusedPorts {
    private var entries: [(address: String, port: Int, age: Int)] = []

    /// - Parameter listing: the output of `nft --json list set`.
    init(listing: String) throws {
        let root = try JSONSerialization.jsonObject(with: Data(listing.drop { $0 != "{" }.utf8)) as? [String: [[String: Any]]]
        let set = root?["nftables"]?.lazy.compactMap { $0["set"] as? [String: Any] }.first
        for wrapper in set?["elem"] as? [[String: [String: Any]]] ?? [] {
            guard let element = wrapper["elem"], let key = (element["val"] as? [String: [Any]])?["concat"],
                let address = key.first as? String, let port = key.last as? Int, let secondsLeft = element["expires"] as? Int
            else { continue }
            entries.append((address, port, NetworkRules.memory - secondsLeft))
        }
    }

    /// Returns the destinations, by the names that the machines know for them.
    func all(since: Date, under rules: NetworkRules) -> Set<Refusal> {
        let names = [Allowance.hostName] + rules.policy.addresses.keys.sorted()
        // The kernel's seconds are rounded.
        let recent = entries.filter { Double($0.age - 1) <= -since.timeIntervalSinceNow }
        return Set(
            recent.map { entry in
                .port(host: names.first { rules.addresses(of: $0).contains(entry.address) } ?? entry.address, number: entry.port)
            })
    }
}
