import IPAddresses
import SwarmModel
import SwarmRPC

/// Checks a worker's way to the port of Docker's gossip. Managers need that port for their store.
@NodeActor
final class GossipMonitor {
    private(set) var isBlocked = false
    private let environment: NodeEnvironment

    init(in environment: NodeEnvironment) { self.environment = environment }

    /// Probes the port until cancelled.
    ///
    /// - Parameter desired: returns the node's role and the managers; nil while the node has no session with the leader.
    func run(desired: @NodeActor () -> DesiredNodeState?, onChange: @NodeActor () -> Void) async {
        var probe = GossipProbe(group: environment.group)
        while !Task.isCancelled {
            guard let desired = desired() else {
                try? await Task.sleep(for: .seconds(1))
                continue
            }
            let managers = desired.managers.values.compactMap { HostPort($0) }
            let result = desired.role == .worker ? await probe.isBlocked(at: managers) : false
            if let result, result != isBlocked, !Task.isCancelled {
                isBlocked = result
                onChange()
                logChange()
            }
            try? await Task.sleep(for: GossipProbe.interval)
        }
    }

    private func logChange() {
        guard isBlocked else { return environment.logger.notice("this node no longer lacks port 7946") }
        environment.logger.warning(
            "this node's containers are cut off from other nodes, because it reaches no manager on port 7946: open it for TCP and UDP"
        )
    }
}
