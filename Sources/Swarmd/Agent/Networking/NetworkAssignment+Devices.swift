import SwarmModel

/// The names of a network's devices, the same on every node.
extension NetworkAssignment {
    var bridge: String { Network.bridge(of: id) }
    var tunnel: String { LinkPlan.tunnel(of: id) }
}
