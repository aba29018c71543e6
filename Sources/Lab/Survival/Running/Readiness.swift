import LabCore
import Processes
import Synchronization

/// Tells which services run without answering yet: inside their network, for a database to its writer, or to a health check that needs
/// another service.
final class Readiness: Sendable {
    private struct State {
        /// The IDs of the tasks that have answered.
        var answered: Set<String> = []
        var lastSilence = 0.0
        var runsFormerRelease: Bool
    }

    private let survey: Survey
    private let probe: InsideProbe
    private let databases: [DatabaseWriter]
    private let state: Mutex<State>

    init(survey: Survey, lab: Workspace, databases: [DatabaseWriter], runsFormerRelease: Bool) {
        (self.survey, self.databases) = (survey, databases)
        probe = InsideProbe(lab: lab, timeout: survey.requestTimeout)
        state = Mutex(State(runsFormerRelease: runsFormerRelease))
    }

    /// The last time at which a service was silent.
    var lastSilence: Double { state.withLock { $0.lastSilence } }

    /// True while the stack has other ports than those of the survey.
    var runsFormerRelease: Bool {
        get { state.withLock { $0.runsFormerRelease } }
        set { state.withLock { $0.runsFormerRelease = newValue } }
    }

    /// Asks the tasks that have not answered yet.
    ///
    /// - Parameter awayNodes: those that are off, or cut off.
    func silentServices(in sample: SwarmState, without awayNodes: Set<String> = [], at time: Double) async throws -> Set<String> {
        let containers = survey.services.map { ($0.name, sample.containers(of: $0.fullName).filter { !$0.isBroken }) }
        var silent: Set<String> = []
        for (service, own) in containers where !own.isEmpty && !own.contains(where: { awayNodes.contains($0.node) }) {
            if survey.checkNeeds[service] != nil, try await hasFailingCheck(among: own) { silent.insert(service) }
            if let writer = databases.first(where: { $0.store.service == service }) {
                if !writer.isAnswering { silent.insert(service) }
                continue
            }
            guard let port = survey.insidePorts[service], !survey.isProbed(service), !runsFormerRelease else { continue }
            let peers = containers.filter { $0.0 != service }.flatMap(\.1).filter { !awayNodes.contains($0.node) }
            for container in own where !state.withLock({ $0.answered.contains(container.task) }) {
                if try await probe.answering([port], of: container, peers: peers).isEmpty {
                    silent.insert(service)
                } else {
                    state.withLock { _ = $0.answered.insert(container.task) }
                }
            }
        }
        if !silent.isEmpty { state.withLock { $0.lastSilence = time } }
        return silent
    }

    /// The swarm lists a task as running until it has stopped it for its failed checks.
    private func hasFailingCheck(among containers: [TaskContainer]) async throws -> Bool {
        for container in containers {
            let command =
                "docker inspect --format '{{.State.Running}} {{.State.Health.FailingStreak}}' -- \(ShellWord.quote(container.id)) || :"
            if try await probe.lab.output(of: command, on: container.node) != ["true 0"] { return true }
        }
        return false
    }
}
