import Foundation

/// The consequences of the faults in force for one machine. They follow from the list of faults alone, so a machine can apply them repeatedly.
package struct FaultPlan {
    /// A fault as the machine sees it.
    struct Effect {
        /// The ``ActiveFault/id``.
        let id: Int
        let kind: any FaultKind
        /// In seconds from now.
        let end: Int
        /// False if the machine is at most the other end of a connection.
        let isNamed: Bool
        /// The addresses to which the machine's packets are affected, and from which.
        let receivers: [String], senders: [String]
    }

    /// The state of the machine between two ends of faults.
    struct State {
        let effects: [Effect]

        /// Returns the faults of a kind that name the machine.
        func faults<Kind: FaultKind>(_: Kind.Type) -> [Kind] { effects.filter(\.isNamed).compactMap { $0.kind as? Kind } }

        /// The name and the value of each part.
        var values: [[String]] {
            FaultProgram.parts.compactMap { if case .state(let name, let value) = $0 { [name, value(self)] } else { nil } }
        }
    }

    let effects: [Effect]
    /// States with their ends in seconds from now, in order. After the last one, the machine is healthy.
    private(set) var states: [(end: Int, state: State)] = []

    /// - Parameters:
    ///   - machine: the name of the machine.
    ///   - machines: the names of all machines.
    ///   - addresses: the addresses of those that have one, by name.
    ///   - further: the addresses of their other cards.
    package init(
        of machine: String, faults: [ActiveFault], machines: [String], addresses: [String: String],
        further: [String: [String]] = [:],
        now: Date
    ) {
        effects = faults.map { active in
            let (fault, ends) = (active.fault, active.fault.ends(among: machines))
            let (isNamed, isEnd) = (fault.machines.contains(machine), ends.contains(machine))
            let (outward, inward) = (isNamed ? ends : [], isEnd ? fault.machines : [])
            func peers(_ names: [String]) -> [String] {
                Set(names).subtracting([machine]).flatMap { name in
                    addresses[name].map { [$0] + further[name, default: []] } ?? []
                }
            }
            return Effect(
                id: active.id, kind: fault.kind, end: Int(active.end.timeIntervalSince(now).rounded(.up)), isNamed: isNamed,
                receivers: peers(fault.isOneWay ? outward : outward + inward),
                senders: peers(fault.isOneWay ? inward : outward + inward))
        }.filter { $0.end > 0 }
        for end in Set(effects.map(\.end)).sorted() {
            let state = State(effects: effects.filter { $0.end >= end })
            if state.values == State(effects: []).values { break }
            // The fault that ended does not concern this machine.
            if states.last?.state.values == state.values { states.removeLast() }
            states.append((end, state))
        }
    }
}
