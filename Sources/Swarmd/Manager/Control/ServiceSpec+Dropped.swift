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
}
