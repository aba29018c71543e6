/// One event that a stack has to survive.
struct Trial: Sendable, Hashable {
    /// The raw values are the words of `--only`.
    enum Kind: String, Sendable, CaseIterable {
        case update, release, rollback, kill, power, drain, reboot, cut, leader, blackout

        static let ofServices: [Kind] = [.update, .release, .rollback, .kill]
        static let ofNodes: [Kind] = [.power, .drain, .reboot, .cut]
    }

    let kind: Kind
    /// The name of a service or a node; empty for all machines.
    let subject: String

    var service: String? { Kind.ofServices.contains(kind) ? subject : nil }
    var node: String? { service == nil && kind != .blackout ? subject : nil }

    /// The word with which `--only` chooses this trial.
    var id: String { kind == .leader || kind == .blackout ? kind.rawValue : "\(kind.rawValue):\(subject)" }

    var title: String {
        switch kind {
        case .update: "update of \(subject)"
        case .release: "broken release of \(subject)"
        case .rollback: "rollback of \(subject)"
        case .kill: "a task of \(subject) is killed"
        case .power: "\(subject) loses power"
        case .drain: "\(subject) is drained"
        case .reboot: "\(subject) reboots"
        case .cut: "\(subject) is cut off"
        case .leader: "the leader \(subject) loses power"
        case .blackout: "all machines off and on"
        }
    }
}
