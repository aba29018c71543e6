import DockerAPI
import LabFile
import MachineHost

/// Waits until a swarm has recovered from a rewind or a suspension.
struct SwarmRecovery: Sendable {
    let lab: Workspace
    let timeout: Duration

    init(_ lab: Workspace, timeout: Duration) {
        self.lab = lab
        self.timeout = timeout
    }

    /// Just after a resume, managers still report the old state of other nodes. Only two good results in a row count.
    private static let requiredChecks = 2

    /// Returns the time until the swarm had recovered.
    ///
    /// - Throws: ``LabError`` with the remaining problems if the timeout expires.
    @discardableResult
    func wait(for health: RecoveryTarget?) async throws -> Duration {
        let start = Instant.now
        guard let health, !health.members.isEmpty else { return .zero }
        let pause = min(.milliseconds(250), max(timeout / 40, .milliseconds(2)))
        var polling = Polling(within: timeout, every: pause)
        var goodChecks = 0
        var announced = ""
        var known = await activeMembers(of: health)
        while true {
            let view = try await SwarmState.captureNodes(lab, known: known)
            let problems = health.problems(in: view)
            // From now on, only the managers' lists of nodes can change. Without a list, any machine may have changed.
            known = view.status != .ready ? [:] : view.infos.filter { health.includes($0.value) }
            goodChecks = problems.isEmpty ? goodChecks + 1 : 0
            if goodChecks >= Self.requiredChecks { return start.elapsed }
            let waiting = "Waiting: " + problems.joined(separator: "; ")
            if !problems.isEmpty, waiting != announced {
                lab.events(.note(waiting))
                announced = waiting
            }
            if goodChecks > 0 {
                try await Time.sleep(for: pause)
            } else if try await !polling.next() {
                throw failure(problems, health)
            }
        }
    }

    /// The members that are in the swarm with their former role.
    private func activeMembers(of health: RecoveryTarget) async -> [String: SwarmInfo] {
        let states = await lab.fleet.engines.ask(health.members.map(\.machine)) { try await $0.availability() ?? "" }
        var infos: [String: SwarmInfo] = [:]
        for member in health.members where states[member.machine] == "active/\(member.isManager ? "manager" : "worker")" {
            infos[member.machine] = SwarmInfo(nodeID: member.nodeID, localNodeState: "active")
            infos[member.machine]?.controlAvailable = member.isManager
        }
        return infos
    }

    private func failure(_ problems: [String], _ health: RecoveryTarget) -> LabError {
        let manager = health.members.first { $0.isManager }?.machine ?? "MACHINE"
        return LabError(
            "the swarm of lab \"\(lab.name)\" has not recovered after \(timeout.brief): \(problems.joined(separator: "; "))",
            code: .swarmNotRecovered,
            advice: "Inspect it with docker-machine ssh \(manager) docker node ls and lab logs \(lab.name); "
                + "\(lab.command("up")) repairs what it can")
    }
}
