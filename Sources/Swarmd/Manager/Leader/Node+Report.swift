import IPAddresses
import SwarmModel
import SwarmRPC

extension Node {
    /// Applies a node's report about itself.
    ///
    /// Managers state their own addresses. A worker's address is the one that it connects from, because tasks and their secrets may be
    /// bound to an address. For overlay traffic it may also use the address that it named when it joined, with a token from an
    /// administrator.
    ///
    /// - Parameter sender: the address that the report came from; nil for this node.
    public mutating func apply(_ report: NodeReport, sender: IPAddress?) {
        let former = description
        description = report.description
        if description.engine == nil {
            // The engine has not responded yet. Without its labels and resources, the node's tasks would violate their constraints.
            (description.engine, description.resources) = (former.engine, former.resources)
        }
        (state, message) = report.failure.isEmpty ? (.ready, "") : (.down, report.failure)
        isSilent = nil
        isIsolated = report.isIsolated ? true : nil
        tunnelKey = report.tunnelKeyText
        if role == .manager, let advertised = report.address {
            address = advertised.host
        } else if let sender {
            address = "\(sender)"
        }
        let dataPath = report.dataPath.map { "\($0)" }
        // Kept even if it equals `address`: a worker with several interfaces may connect from another one next time.
        dataPathAddress = role == .manager || dataPath == dataPathAddress ? dataPath : nil
        guard manager != nil else { return }
        // As in Swarm mode, a manager needs its engine.
        manager?.reachability = report.isServing && report.failure.isEmpty ? .reachable : .unreachable
        if let advertised = report.address { manager?.address = advertised.description }
    }
}
