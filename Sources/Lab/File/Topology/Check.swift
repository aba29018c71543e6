/// A condition that tells whether an exercise is done, however the learner did it.
public struct Check: Sendable, Equatable {
    /// Examines the machines. Changes nothing.
    public var probe: Step
    /// Takes the place of the probe's action.
    public var goal: SwarmGoal?
    /// The message for the learner while the condition does not hold.
    public var missing: LocalizedText?

    /// The name that stands for the last line of the probe's output in ``missing``.
    package static let outputVariable = "output"

    public init(_ probe: Step, missing: LocalizedText? = nil) {
        self.probe = probe
        self.missing = missing
    }
}

/// The state that a service or a node should have. `lab` asks a manager, and can say itself what differs.
public struct SwarmGoal: Sendable, Equatable {
    public struct Service: Sendable, Equatable {
        public enum Mode: String, Sendable, CaseIterable {
            case replicated, global
            case replicatedJob = "replicated-job"
            case globalJob = "global-job"
        }

        public var name: String
        public var exists = true
        public var mode: Mode?
        public var image: String?
        /// The number of tasks that run, or have ended as they should.
        public var replicas: Int?
        /// `PUBLISHED:TARGET`, or `TARGET` behind any published port.
        public var ports: [String] = []
        public var networks: [String] = []
        /// Words that the command of its containers must contain.
        public var command: String?
        /// The machines that have its tasks, and no others.
        public var nodes: [String]?
        /// True if its tasks need not run.
        public var isSpecOnly = false

        public init(name: String) { self.name = name }
    }

    public struct Node: Sendable, Equatable {
        public enum State: String, Sendable, CaseIterable { case ready, down }

        /// The name of its machine.
        public var name: String
        public var exists = true
        public var state = State.ready
        public var role: TopologyMachine.Role?
        public var availability: TopologyMachine.Availability?
        public var labels: [String: String] = [:]

        public init(name: String) { self.name = name }
    }

    public enum Subject: Sendable, Equatable {
        case service(Service)
        case node(Node)
    }

    public var subject: Subject
    /// The machine to ask.
    public var manager: String
}
