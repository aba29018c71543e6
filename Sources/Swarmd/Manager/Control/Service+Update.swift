import DockerAPI
import SwarmModel

extension Service {
    var isJob: Bool { spec.mode?.replicatedJob != nil || spec.mode?.globalJob != nil }

    /// Returns the updated service, before ports are allocated.
    ///
    /// - Parameter spec: the update's spec in canonical form.
    /// - Throws: if the update changes an immutable field, or rolls back without a previous spec.
    func changed(by update: ServiceUpdate, to spec: ServiceSpec, now: Timestamp) throws(APIError) -> Service {
        var service = self
        service.previousSpec = self.spec
        service.previousSpecVersion = specVersion
        service.previousRegistryAuth = registryAuth
        service.previousEndpoint = endpoint
        // Also incremented by a rollback: a version identifies one spec only.
        service.specVersion = specVersion + 1
        service.touch(now)
        if update.isRollback {
            guard let previousSpec else {
                throw .remote(.failedPrecondition, "service \(id) does not have a previous spec")
            }
            service.spec = previousSpec
            service.registryAuth = previousRegistryAuth
            service.updateStatus = SwarmService.UpdateStatus(
                state: "rollback_started", startedAt: now, message: "manually requested rollback")
        } else {
            guard spec.mode?.kind == self.spec.mode?.kind else {
                throw .remote(.unimplemented, "service mode change is not allowed")
            }
            guard spec.name == self.spec.name else { throw .remote(.unimplemented, "renaming services is not supported") }
            let shown = self.spec.withNetworksAsGiven
            guard spec.networks == shown.networks.nonEmpty || spec.taskTemplate.networks != shown.taskTemplate.networks.nonEmpty
            else { throw .remote(.unimplemented, "networks must be migrated to TaskSpec before being changed") }
            service.spec = spec.withStoredNetworks
            service.registryAuth = try registryAuth(after: update)
            service.updateStatus = nil
        }
        // Also without a change: deploying a stack again runs its migrations again.
        if isJob {
            service.jobIteration = (jobIteration ?? 0) + 1
            service.lastExecution = now
        }
        return service
    }

    private func registryAuth(after update: ServiceUpdate) throws(APIError) -> String? {
        guard update.registryAuth.isEmpty else { return update.registryAuth }
        switch update.registryAuthFrom {
        case .spec: return registryAuth
        case .previousSpec:
            guard previousSpec != nil else { throw APIError(500, "service does not have a previous spec") }
            return previousRegistryAuth
        }
    }
}
