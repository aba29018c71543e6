import IPAddresses
import SwarmModel
import SwarmRPC

/// A change in a node's state, as its session shows it.
struct NodeUpdate: Sendable {
    enum State: Sendable {
        case ready
        /// The node sends no messages, but is not down yet.
        case silent
        /// The node has not found this leader, but is not down yet.
        case unknown
        /// The node sends no messages.
        case failed
        /// The node has left the swarm.
        case left
        /// The node has another release of swarmd. It keeps its tasks, but gets no new ones.
        case otherRelease
    }

    let node: String
    fileprivate(set) var state: State
    /// The newest report, with the address that it came from.
    fileprivate(set) var report: (contents: NodeReport, sender: IPAddress?)?

    var isLost: Bool { state != .ready }

    func apply(to node: inout Node) {
        if let report { node.apply(report.contents, sender: report.sender) }
        if report == nil || isLost { applyState(to: &node) }
    }

    /// Applies everything but the report.
    func applyState(to node: inout Node) {
        node.isSilent = state == .silent ? true : nil
        switch state {
        case .silent: node.manager?.reachability = .unreachable
        case .unknown:
            guard node.state == .ready else { return }
            (node.state, node.message) = (.unknown, #"Node moved to "unknown" state due to leadership change in cluster"#)
            node.manager?.reachability = .unreachable
        case .ready:
            (node.state, node.message) = (.ready, "")
            node.manager?.reachability = .reachable
        case .failed:
            (node.state, node.message) = (.down, "heartbeat failure")
            node.manager?.reachability = .unreachable
        case .otherRelease:
            node.state = .unknown
            node.message = UnsupportedVersion.otherRelease.description
        case .left:
            (node.state, node.message) = (.down, "")
            node.manager?.reachability = .unreachable
        }
    }
}

/// The updates that wait for the leader: one for each node, however often its state changes.
struct NodeUpdates {
    private var waiting: [String: (update: NodeUpdate, number: UInt64)] = [:]
    private var number: UInt64 = 0

    var isEmpty: Bool { waiting.isEmpty }

    /// Records a node's state. It replaces an earlier one; a report waits until it is written.
    mutating func add(_ state: NodeUpdate.State, of node: String) {
        change(node) { $0.state = state }
    }

    /// Records a report, which also shows that the node is ready.
    mutating func add(_ report: NodeReport, from sender: IPAddress?, of node: String) {
        change(node) { ($0.state, $0.report) = (.ready, (report, sender)) }
    }

    /// Forgets a failure that is not written yet, because the node has connected again.
    mutating func dropFailure(of node: String) {
        guard let update = waiting[node]?.update, update.isLost, update.state != .left else { return }
        if update.report == nil { waiting[node] = nil } else { waiting[node]?.update.state = .ready }
    }

    private mutating func change(_ node: String, _ body: (inout NodeUpdate) -> Void) {
        number += 1
        var entry = waiting[node] ?? (NodeUpdate(node: node, state: .ready), number)
        body(&entry.update)
        waiting[node] = entry
    }

    /// Removes and returns the next updates: lost nodes first, because their tasks have to start elsewhere, then in order.
    mutating func next(limit: Int) -> [NodeUpdate] {
        let next = waiting.values.sorted { ($0.update.isLost ? 0 : 1, $0.number) < ($1.update.isLost ? 0 : 1, $1.number) }
            .prefix(limit).map(\.update)
        for update in next { waiting[update.node] = nil }
        return next
    }
}
