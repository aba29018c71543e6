import DockerAPI
import SwarmAgent
import SwarmSupport

/// Stops and starts of the engine.
///
/// Docker's Swarm mode is a part of the engine: it stops with the engine, and reads its files again at each start. The node follows it.
extension ClusterNode {
    public func engineChanged(isRunning: Bool) async {
        if await needsStop(isEngineGone: !isRunning) { await stopWithEngine() }
        if isRunning { await resumeAfterEngine() }
    }

    /// Reacts to the end of the engine's events, which comes before the engine stops its containers.
    func engineEnded() {
        // Not a child of the calling task, which ends with the node.
        Task(executorPreference: Task.executor) { await self.stopWithEngine() }
    }

    func needsStop(isEngineGone: Bool) async -> Bool {
        if isEngineGone, state.membership != nil { return true }
        return await directory?.isReplaced == true
    }

    func stopWithEngine() async {
        cancelJoin()
        interruptOperations()
        await operations.with { await self.enterStoppedState() }
    }

    func resumeAfterEngine() async {
        guard case .stopped = state else { return }
        await operations.with { await self.leaveStoppedState() }
    }

    /// - Throws: Docker's refusal if the engine's options do not permit a swarm.
    func requireCompatibleEngine() throws {
        if let reason = EngineOptions.ofThisHost().incompatibility { throw APIError(500, reason) }
    }

    private func enterStoppedState() async {
        if case .stopped = state { return }
        if case .joining(let attempt) = state { _ = await attempt.task.result }
        logger.notice("the node stops until its engine starts")
        await stopNode()
        state = .stopped(state.membership)
    }

    private func leaveStoppedState() async {
        guard case .stopped(let membership) = state else { return }
        do {
            if await directory?.isReplaced == true {
                logger.notice("the node's files were deleted or replaced")
                try await directory?.open()
            }
            await resumeFromFiles()
        } catch {
            logger.error("cannot open the node's files", metadata: ["error": "\(error)"])
            state = .failed("\(error)", membership)
        }
    }
}
