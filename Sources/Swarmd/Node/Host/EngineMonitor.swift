import DockerAPI
import Logging
import SwarmAgent
import SwarmSupport

/// Follows the engine's health and description, which the node reports to the leader.
@NodeActor
final class EngineMonitor {
    enum Status {
        case responding
        /// It may be busy or restarting.
        case silent
        /// Its process has ended, or it has been silent for too long.
        case gone
    }

    nonisolated static let failureText = "the Docker Engine on this node does not respond"

    private(set) var description = SwarmNode.Description()
    /// The reason why the engine cannot be in the swarm, as last reported.
    private(set) var incompatibility: String?
    private var health = EngineHealth()
    private let check: @Sendable () async -> Bool
    private let describe: @Sendable () async -> SwarmNode.Description
    private let logger: Logger

    nonisolated init(
        check: @escaping @Sendable () async -> Bool, describe: @escaping @Sendable () async -> SwarmNode.Description,
        logger: Logger
    ) {
        self.check = check
        self.describe = describe
        self.logger = logger
    }

    /// The reason why the node can run no tasks.
    var failure: String? { health.hasFailed ? Self.failureText : incompatibility }

    /// - Throws: Docker's refusal if the engine's options do not permit a swarm.
    func requireCompatibility() throws {
        if let reason = EngineOptions.ofThisHost().incompatibility { throw APIError(500, reason) }
    }

    /// Returns the last description, or a new one if there is none yet.
    func lastDescription() async -> SwarmNode.Description {
        description.hostname == nil ? await newDescription() : description
    }

    /// Returns a new description. A node needs one to enter a swarm: a machine that was copied while running may have just got its name.
    func newDescription() async -> SwarmNode.Description {
        description = await describe()
        return description
    }

    /// Checks the engine until cancelled.
    ///
    /// - Parameter onChange: called when `description` or `failure` has changed.
    func run(onCheck: @NodeActor (Status) async -> Void, onChange: @NodeActor () -> Void) async {
        var nextDescription = ContinuousClock.now
        while !Task.isCancelled {
            let responds = await check()
            guard !Task.isCancelled else { return }
            await onCheck(responds ? .responding : health.hasFailed || !EngineOptions.isRunning ? .gone : .silent)
            let hadFailed = health.hasFailed
            health.record(responds: responds, now: .now)
            if health.hasFailed != hadFailed {
                logger.notice("\(hadFailed ? "the Docker Engine on this node responds again" : Self.failureText)")
                onChange()
            }
            if responds, description.engine == nil || nextDescription <= .now {
                nextDescription = .now + Timeouts.ofThisHost.engineDescription
                let new = await describe()
                let problem = EngineOptions.ofThisHost().incompatibility
                if new != description || problem != incompatibility {
                    description = new
                    incompatibility = problem
                    onChange()
                }
            } else if !responds {
                // It may return with another version or other labels.
                nextDescription = .now
            }
            try? await Task.sleep(for: responds ? Timeouts.ofThisHost.engineCheck : EngineHealth.interval)
        }
    }
}
