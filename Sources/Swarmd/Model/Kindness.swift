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
    case containerInNewNetwork
    case droppedSetting
    case serviceLabelInTemplate
    case lenientFile
    case forgottenTask
    case globalJobOnLaterNode
    case globalJobWithoutRepetition
    case updateKeepsTask
    case updateReplacesTask
    case zeroGenericUnits
    case liveRestore
    case containerWithoutLeader
    case idleConnection
    case flushedFirewall
    case adaptedMTU
    case managerWithNewAddress
    case workerWithNewAddress
    case closedGossipPort
    case addressOfPendingTask

    public var description: String { "more forgiving than Docker: \(comparison)" }

    private var comparison: String {
        switch self {
        case .drainWithoutOutage:
            "a task ran on a drained node until its replacement had started. Docker stops it first, even with start-first"
        case .quickFailover:
            "a lost node was given up within seconds. Docker waits 10 to 15 s, 40 to 50 s for a leader, and then for the restart delay"
        case .managerWithoutEngine:
            "a manager kept its vote while its engine was stopped. Docker loses that vote, and the quorum if it was needed"
        case .leaveWithoutDemotion:
            "a manager left the quorum with swarm leave --force. Docker counts it as unreachable until it is demoted"
        case .nameWithoutTask: "the name of a service without a ready task was resolved. Docker answers that it does not exist"
        case .networkReuse:
            "a network was created again while tasks of the former one ran. Docker fails until they are gone"
        case .containerOnUnavailableNode:
            "a container joined a swarm network on a paused or drained node. Docker fails with a timeout"
        case .containerInNewNetwork:
            "a stopped container started in a network that was created again. Docker looks for the former network, and fails"
        case .droppedSetting:
            "TaskDefaults, a bind option or a second name in Hosts took effect. Docker's API accepts these, but drops them"
        case .serviceLabelInTemplate: "a template used .Service.Labels.NAME. Docker refuses that, and needs the function index"
        case .lenientFile:
            "a secret or config had no numeric owner, or an empty Templating. Docker does not start such a task"
        case .forgottenTask:
            "a pending task started although its service had changed meanwhile. Docker's scheduler forgets such a task"
        case .globalJobOnLaterNode: "a finished global job ran on a node that became suitable later. Docker does not run it there"
        case .globalJobWithoutRepetition:
            "a failed task of a global job was not repeated. Docker repeats it, whatever the restart policy says"
        case .updateKeepsTask:
            "an update kept a task because nothing that matters had changed. Docker replaces it, even for another order of mounts"
        case .updateReplacesTask:
            "an update of the placement together with ports or platforms replaced a task. Docker keeps it as it is"
        case .zeroGenericUnits:
            "a task that reserves zero units of a generic resource got a node without one. Docker leaves it pending"
        case .liveRestore: "an engine with live-restore was part of a swarm. Docker refuses that"
        case .containerWithoutLeader:
            "a container started in a swarm network while its node had no leader. Docker needs a quorum and an unlocked manager"
        case .idleConnection:
            "a connection to a service stayed open after 15 minutes without a packet. Docker resets it at its next use"
        case .flushedFirewall:
            "published ports worked after a node's firewall was flushed. With Docker, they fail there until the engine restarts"
        case .closedGossipPort:
            "a worker could not reach port 7946 of any manager. With Docker, its tasks and those of other nodes do not find each other"
        case .managerWithNewAddress:
            "a manager kept its vote after its address had changed. Docker loses that vote, and the quorum if it was needed"
        case .workerWithNewAddress:
            "a worker followed a new address. Docker cuts its tasks off until the engine restarts, or for good with --advertise-addr"
        case .addressOfPendingTask:
            "a task got an address because pending tasks held none. With Docker, they hold theirs, and the subnet is full"
        case .adaptedMTU:
            "an overlay network got a smaller MTU to fit the node's interface. Docker assumes 1500 bytes between nodes"
        }
    }
}
