import DockerAPI
import SwarmModel

/// The comparison of specs in swarms that were stored up to version 5.
extension TaskRecord {
    /// Returns true if that comparison has kept the task, and Docker's would replace it.
    public func wasKeptUpToVersion5(by service: Service, on node: Node?) -> Bool {
        guard desiredState <= .running, endpoint == service.spec.endpoint, !isCurrent(of: service, on: node) else { return false }
        var old = spec.withoutEmptyObjects
        let new = service.spec.taskTemplate.withoutEmptyObjects
        if let node, TaskRequirements(service).mismatch(with: node) == nil { old.placement = new.placement }
        return old == new
    }
}

extension TaskSpec {
    /// The spec without the objects that a client may as well leave out.
    fileprivate var withoutEmptyObjects: TaskSpec {
        var spec = self
        spec.resources = resources.map {
            ResourceRequirements(
                limits: $0.limits.unlessEqual(to: .init()), reservations: $0.reservations.unlessEqual(to: .init()),
                swapBytes: $0.swapBytes, memorySwappiness: $0.memorySwappiness)
        }.unlessEqual(to: .init())
        spec.placement = placement.unlessEqual(to: .init())
        spec.logDriver = logDriver.unlessEqual(to: .init())
        if restartPolicy?.window == 0 { spec.restartPolicy?.window = nil }
        spec.container?.dns = container?.dns.unlessEqual(to: .init())
        spec.container?.healthcheck = container?.healthcheck.unlessEqual(to: .init())
        spec.container?.privileges = container?.privileges.unlessEqual(to: .init())
        if container?.privileges?.seccomp?.mode.nonEmpty == nil { spec.container?.privileges?.seccomp?.mode = "default" }
        if container?.privileges?.appArmor?.mode.nonEmpty == nil { spec.container?.privileges?.appArmor?.mode = "default" }
        let mounts = container?.mounts?.map { given in
            var mount = given
            mount.bind?.propagation = given.bind?.propagation ?? "rprivate"
            mount.volume?.driver = (given.volume?.driver?.withoutEmptyFields).unlessEqual(to: .init())
            return mount
        }
        // The engine mounts by depth in any case, and `docker service update` sorts mounts.
        spec.container?.mounts = mounts?.sorted {
            ($0.source ?? "", $0.target ?? "") < ($1.source ?? "", $1.target ?? "")
        }
        return spec
    }
}

extension Optional where Wrapped: Equatable {
    fileprivate func unlessEqual(to other: Wrapped) -> Wrapped? { self == other ? nil : self }
}
