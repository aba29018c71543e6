import DockerAPI
import LabFile

extension SwarmNode {
    package init(
        id: String, hostname: String, role: TopologyMachine.Role, availability: String = "active", state: String = "ready",
        labels: [String: String]? = nil, address: String = "", isLeader: Bool = false
    ) {
        self.init(
            id: id, version: ObjectVersion(index: 1), createdAt: nil, updatedAt: nil,
            spec: Spec(labels: labels, role: role.rawValue, availability: availability),
            description: Description(hostname: hostname), status: Status(state: state, address: address),
            managerStatus: role == .manager
                ? ManagerStatus(leader: isLeader, reachability: "reachable", address: "\(address):2377") : nil)
    }
}

extension SwarmInfo {
    /// An active node.
    ///
    /// - Parameter cluster: the ID of the swarm if the node is a manager.
    package init(nodeID: String, nodeAddress: String = "", managerOf cluster: String? = nil) {
        self.init(nodeID: nodeID, nodeAddress: nodeAddress, localNodeState: "active")
        controlAvailable = cluster != nil
        self.cluster = cluster.map {
            ClusterInfo(
                id: $0, version: ObjectVersion(index: 1), createdAt: Timestamp(nanoseconds: 0),
                updatedAt: Timestamp(nanoseconds: 0), spec: SwarmSpec(), tlsInfo: TLSInfo(), rootRotationInProgress: false,
                defaultAddressPool: [], subnetSize: 24, dataPathPort: 4789)
        }
    }
}
