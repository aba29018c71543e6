/// Timeouts for elections, sessions and failure detection. They depend on each other, so they are defined together.
public struct Timeouts: Sendable {
    /// Interval between the heartbeats of etcd's leader.
    public var heartbeat: Duration
    /// Time without a heartbeat after which an etcd member starts an election; randomized up to twice this value. A leader
    /// without contact to a majority steps down after the same time. The swarm's `ElectionTick` replaces it unless that is shorter.
    public var election: Duration
    /// Deadline for requests to the store, long enough for one or two elections.
    public var request: Duration
    /// Time without a message after which a node and its manager consider their session dead. Both send a message every second
    /// regardless of this value, because the other end may use a different one.
    public var session: Duration
    public var connection: Duration
    /// Time for a node to reconnect after its session has ended, until its tasks get no new connections.
    public var reconnection: Duration
    /// The same for a node whose swarmd is being replaced.
    public var upgrade: Duration
    /// Time for nodes to find a new leader.
    public var leaderDiscovery: Duration
    /// Time between removing a task from load balancing and stopping it, so that all nodes learn of the removal first. Docker
    /// waits two seconds.
    public var drain: Duration
    /// Time without a response after which a node's engine counts as failed. Long enough for a restart that stops containers.
    public var engine: Duration
    /// Time for which requests wait while the store has no leader.
    public var leaderWait: Duration
    /// Pause between two attempts while something starts on this host. The attempts take the processor from it.
    public var poll: Duration
    /// Interval between checks of who leads.
    public var leaderCheck: Duration
    /// Interval between checks that the engine responds.
    public var engineCheck: Duration
    /// Interval between descriptions of the engine. Each makes it start programs.
    public var engineDescription: Duration
    /// Interval between checks of the nodes' deadlines.
    public var nodeCheck: Duration
    /// Interval between checks of the store's size.
    public var storeCheck: Duration
    /// Time for a manager's copy to catch up with the store. A request then reads the whole store, which adds to the load.
    public var catchUp: Duration
    /// Pause between two repairs of the node's networks. The engine changes its rules a dozen times for one network.
    public var repair: Duration

    /// For physical and virtualized processors.
    public static let standard = Timeouts(
        heartbeat: .milliseconds(100), election: .seconds(1), request: .seconds(20), session: .milliseconds(4500),
        connection: .seconds(3), reconnection: .milliseconds(3500), upgrade: .seconds(15), leaderDiscovery: .seconds(5),
        drain: .seconds(2), engine: .seconds(12), leaderWait: .seconds(5), poll: .milliseconds(10),
        leaderCheck: .milliseconds(200), engineCheck: .seconds(1), engineDescription: .seconds(20), nodeCheck: .milliseconds(250),
        storeCheck: .seconds(1), catchUp: .seconds(1), repair: .milliseconds(500))

    /// For emulated processors, which may pause for seconds under load. The only manager of a swarm waits for an election after
    /// each restart, so that its timeout is the shortest that etcd permits for this heartbeat.
    public static let emulated = Timeouts(
        heartbeat: .milliseconds(500), election: .milliseconds(2500), request: .seconds(60), session: .seconds(15),
        connection: .seconds(10), reconnection: .seconds(10), upgrade: .seconds(90), leaderDiscovery: .seconds(20),
        drain: .seconds(5), engine: .seconds(60), leaderWait: .seconds(25), poll: .milliseconds(200), leaderCheck: .seconds(2),
        engineCheck: .seconds(5), engineDescription: .seconds(60), nodeCheck: .seconds(1), storeCheck: .seconds(5),
        catchUp: .seconds(5), repair: .seconds(3))

    /// The time after which Docker's nodes send no new connections to one that is silent. It is the same on emulated processors.
    /// A shorter `session` ends the wait earlier.
    public static let gossip: Duration = .milliseconds(5500)

    public static let ofThisHost = HostProcessor.isEmulated ? emulated : standard
}
