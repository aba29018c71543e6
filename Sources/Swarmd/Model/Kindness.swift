/// A case in which swarmd is more forgiving than Docker's Swarm mode. A faithful swarm has none.
///
/// A node logs each kindness when it takes effect, and `lab` collects these lines by their beginning. `BalancingRules` counts those
/// that take effect in the kernel.
public enum Kindness: Sendable, CustomStringConvertible {
    case drainWithoutOutage
    case quickFailover
    case managerWithoutEngine
    case leaveWithoutDemotion
    case nameWithoutTask
    case networkReuse
    case containerOnUnavailableNode

    public var description: String { "more forgiving than Docker: \(comparison)" }

    private var comparison: String {
        switch self {
        case .drainWithoutOutage:
            "a task ran on a drained node until its replacement had started. Docker stops it first, even with start-first"
        case .quickFailover:
            "a lost node was given up within seconds. Docker waits 15 s, 40 to 50 s for a leader, and then for the restart delay"
        case .managerWithoutEngine:
            "a manager kept its vote while its engine was stopped. Docker loses that vote, and the quorum if it was needed"
        case .leaveWithoutDemotion:
            "a manager left the quorum with swarm leave --force. Docker counts it as unreachable until it is demoted"
        case .nameWithoutTask: "the name of a service without a ready task was resolved. Docker answers that it does not exist"
        case .networkReuse:
            "a network was created again while tasks of the former one ran. Docker fails until they are gone"
        case .containerOnUnavailableNode:
            "a container joined a swarm network on a paused or drained node. Docker fails with a timeout"
        }
    }
}
