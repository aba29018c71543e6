/// The healthy nodes of a swarm at the time of a checkpoint or suspension. The swarm has recovered when they are healthy again.
public struct RecoveryTarget: Codable, Sendable, Equatable {
    public struct Member: Codable, Sendable, Equatable {
        public var nodeID: String
        /// The machine's name, or the host name of a node outside the lab.
        public var machine: String
        /// True for a reachable manager.
        public var isManager: Bool

        public init(nodeID: String, machine: String, isManager: Bool) {
            self.nodeID = nodeID
            self.machine = machine
            self.isManager = isManager
        }
    }

    public var members: [Member]

    public init(members: [Member]) { self.members = members }
}
