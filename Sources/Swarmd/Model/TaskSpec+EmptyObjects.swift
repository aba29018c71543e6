import DockerAPI

/// The form in which specs are compared. A client may leave out an object or send an empty one, which must not replace tasks.
extension TaskSpec {
    public var withoutEmptyObjects: TaskSpec {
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
        // Specs of earlier releases lack these defaults.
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

extension ServiceSpec {
    public var withoutEmptyObjects: ServiceSpec {
        var spec = self
        spec.taskTemplate = taskTemplate.withoutEmptyObjects
        return spec
    }
}

extension LogDriver {
    public var withoutEmptyFields: LogDriver { LogDriver(name: name.nonEmpty, options: options.nonEmpty) }
}

extension Optional where Wrapped: Equatable {
    fileprivate func unlessEqual(to other: Wrapped) -> Wrapped? { self == other ? nil : self }
}
