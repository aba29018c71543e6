/// The rules that let overlay traffic pass the node's iptables, which an `accept` in another table does not.
///
/// They come after `DOCKER-USER`, which belongs to the user, and before the engine's own rules.
struct EngineFilter {
    /// The tables with the engine's rules.
    static let tables = ["filter", "nat"]

    private static let bridges = "\(LinkPlan.bridgePrefix)+"
    private static let (forward, input, output) = ("SWARMD", "SWARMD-INPUT", "SWARMD-OUTPUT")
    private static let user = "DOCKER-USER"
    /// Engines before version 29 move their isolation to the top of `FORWARD` with each new network. Connections between the
    /// existing networks would stall until the next repair.
    private static let isolation = "DOCKER-ISOLATION-STAGE-2"

    /// Traffic to overlay bridges has passed `BalancingRules`. New connections from them continue in the engine's chains, which
    /// allow them out but not into the engine's other networks.
    private static let forwardRules = [
        "-o \(bridges) -j ACCEPT", "-i \(bridges) -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
    ]
    /// No firewall that was written for Docker knows about `NameLayer`.
    private static let inputRules = ["udp", "tcp"].map { "-i \(bridges) -p \($0) -m \($0) --dport \(NameLayer.port) -j ACCEPT" }

    /// `GatewayRules` sends copies of packets as if they were the node's own. The firewall judges them at `docker_gwbridge`.
    private static let outputRules = [
        "-o \(GatewayRules.overlayLink) -j ACCEPT", "-o \(bridges) -m conntrack --ctstate UNTRACKED -j ACCEPT",
    ]

    /// The existing chains with their rules.
    private var chains: [String: [String]] = [:]
    private let dropsByDefault: Bool

    /// - Parameter listing: the lines of `iptables -S`.
    init(_ listing: [String]) {
        dropsByDefault = listing.contains("-P FORWARD DROP")
        for line in listing {
            let words = line.split(separator: " ", maxSplits: 2).map(String.init)
            guard words.count > 1 else { continue }
            chains[words[1], default: []] += words[0] == "-A" ? words.dropFirst(2) : []
        }
    }

    /// Returns true if the engine's own rules still lead to published ports. Docker keeps those of its routing mesh beside them.
    ///
    /// - Parameter translation: the lines of `iptables -t nat -S`.
    func hasEngineRules(translation: [String]) -> Bool {
        let forwards = !dropsByDefault || others(in: "FORWARD").contains { $0.contains("-j DOCKER") && $0 != "-j \(Self.user)" }
        return forwards && translation.contains { $0.hasPrefix("-A PREROUTING ") && $0.hasSuffix("-j DOCKER") }
    }

    /// The commands that add what is missing, and move what is in the wrong place.
    var repair: [String] {
        var commands = removalFromUserChain
        let own = [(Self.forward, Self.forwardRules), (Self.input, Self.inputRules), (Self.output, Self.outputRules)]
        for (chain, rules) in own where chains[chain] != rules {
            commands += [":\(chain) - [0:0]"] + rules.map { "-A \(chain) \($0)" }
        }
        for (hook, chain) in [("INPUT", Self.input), ("OUTPUT", Self.output)] where chains[hook]?.contains("-j \(chain)") != true
        {
            commands.append("-I \(hook) 1 -j \(chain)")
        }
        commands += jump(in: "FORWARD", within: placesInForward)
        if chains[Self.isolation] != nil { commands += jump(in: Self.isolation, within: 0...0) }
        return commands
    }

    /// The commands that remove all rules and chains of swarmd.
    var removal: [String] {
        removalFromUserChain
            + [Self.forward, Self.input, Self.output].filter { chains[$0] != nil }.flatMap { own in
                chains.keys.sorted().flatMap { deletions(of: "-j \(own)", in: $0) } + ["-F \(own)", "-X \(own)"]
            }
    }

    /// Former releases kept the rules in the user's chain.
    private var removalFromUserChain: [String] { Self.forwardRules.flatMap { deletions(of: $0, in: Self.user) } }

    private func deletions(of rule: String, in chain: String) -> [String] {
        (chains[chain] ?? []).filter { $0 == rule }.map { "-D \(chain) \($0)" }
    }

    private func others(in chain: String) -> [String] { (chains[chain] ?? []).filter { $0 != "-j \(Self.forward)" } }

    /// The numbers of other rules that may precede the jump. Without the user's chain it comes last, because the engine may be about
    /// to insert that chain.
    private var placesInForward: ClosedRange<Int> {
        let rules = others(in: "FORWARD")
        guard let user = rules.firstIndex(of: "-j \(Self.user)") else { return 0...rules.count }
        return user + 1...(rules[(user + 1)...].firstIndex { $0.contains("-j DOCKER") } ?? rules.count)
    }

    private func jump(in chain: String, within places: ClosedRange<Int>) -> [String] {
        let rule = "-j \(Self.forward)"
        if let place = chains[chain]?.firstIndex(of: rule), places.contains(place) { return [] }
        return deletions(of: rule, in: chain) + ["-I \(chain) \(places.upperBound + 1) \(rule)"]
    }
}
