import Processes

/// One event that a stack has to survive.
struct Trial: Sendable, Hashable {
    /// The raw values are the words of `--only`.
    enum Kind: String, Sendable, CaseIterable {
        case update, release, rollback, kill, power, drain, reboot, cut, leader, blackout, upgrade, downgrade, registry

        static let ofServices: [Kind] = [.update, .release, .rollback, .kill]
        static let ofNodes: [Kind] = [.power, .drain, .reboot, .cut]
        /// The step from the former release of the stack, and the way back.
        static let ofReleases: [Kind] = [.upgrade, .downgrade]
    }

    let kind: Kind
    /// The name of a service or a node; empty for the whole stack.
    let subject: String

    var service: String? { Kind.ofServices.contains(kind) ? subject : nil }
    var node: String? { service == nil && !subject.isEmpty ? subject : nil }
    var changesRelease: Bool { Kind.ofReleases.contains(kind) }
    /// True if the trial takes a node's tasks away through the swarm, and leaves its machine alone.
    var drains: Bool { kind == .drain || kind == .registry }
    var harmsMachines: Bool { kind == .blackout || node != nil && !drains }
    var cutsPower: Bool { [.power, .leader, .blackout].contains(kind) }

    /// The word with which `--only` chooses this trial.
    var id: String { kind == .leader || subject.isEmpty ? kind.rawValue : "\(kind.rawValue):\(subject)" }

    /// Returns true if a majority of the managers stays connected during the trial.
    func keepsQuorum(of managers: [String]) -> Bool { drains || managers.count { $0 != node } * 2 > managers.count }

    enum Availability { case active, pause, drain }

    /// Returns the command that changes a node's availability.
    static func command(setting node: String, to availability: Availability) -> String {
        "docker node update --availability \(availability) \(ShellWord.quote(node))"
    }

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
        case .upgrade: "step from the former release"
        case .downgrade: "way back to the former release"
        case .registry: "\(subject) is drained without the registry"
        }
    }
}
