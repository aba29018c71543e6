import DockerAPI

extension ServiceSpec {
    /// The spec without the settings of mounts that Docker's API accepts, but drops.
    var withoutDroppedSettings: ServiceSpec {
        var spec = self
        spec.taskTemplate.container?.mounts = taskTemplate.container?.mounts?.map { given in
            var mount = given
            mount.consistency = nil
            mount.bind = given.bind?.propagation.map { Mount.Bind(propagation: $0, nonRecursive: given.bind?.nonRecursive) }
            return mount
        }
        return spec
    }

    /// True if a setting takes effect only in a swarm that is not faithful.
    var needsDroppedSettings: Bool {
        let binds: [Mount.Bind] = (taskTemplate.container?.mounts ?? []).compactMap(\.bind)
        return binds.contains { [$0.createMountpoint, $0.readOnlyNonRecursive, $0.readOnlyForceRecursive].contains(true) }
            || (taskTemplate.container?.hosts ?? []).contains { $0.split(whereSeparator: \.isWhitespace).count > 2 }
    }
}
