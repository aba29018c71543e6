import DockerAPI

extension ContainerSpec {
    /// Normalizes the spec; see `ServiceSpec.canonical()`.
    func canonical() throws(APIError) -> ContainerSpec {
        var spec = self
        for path: WritableKeyPath<ContainerSpec, String?> in [
            \.image, \.hostname, \.directory, \.user, \.stopSignal, \.isolation,
        ] { spec[keyPath: path] = self[keyPath: path].nonEmpty }
        for path: WritableKeyPath<ContainerSpec, [String]?> in [
            \.command, \.arguments, \.environment, \.groups, \.hosts, \.capabilityAdd, \.capabilityDrop,
        ] { spec[keyPath: path] = self[keyPath: path].nonEmpty }
        for path: WritableKeyPath<ContainerSpec, Bool?> in [\.tty, \.openStdin, \.readOnly] {
            spec[keyPath: path] = self[keyPath: path].nonFalse
        }
        if spec.isolation == "default" { spec.isolation = nil }
        spec.labels = labels.nonEmpty
        spec.sysctls = sysctls.nonEmpty
        spec.ulimits = ulimits.nonEmpty
        spec.oomScoreAdjustment = oomScoreAdjustment.nonZero
        spec.registryAuthentication = nil
        spec.mounts = try mounts.nonEmpty.map { mounts throws(APIError) in
            var result: [Mount] = []
            for mount in mounts { result.append(try mount.canonical()) }
            return result
        }
        spec.secrets = secrets.nonEmpty
        spec.configs = try configs.nonEmpty.map { configs throws(APIError) in
            for config in configs {
                guard config.file != nil || config.runtime != nil else {
                    throw APIError(400, "invalid Config: either File or Runtime should be set")
                }
                guard config.file == nil || config.runtime == nil else {
                    throw APIError(400, "invalid Config: cannot specify both File and Runtime")
                }
            }
            return configs
        }
        spec.healthcheck = healthcheck?.canonical
        spec.privileges = try privileges?.canonical()
        spec.dns = dns.map {
            DNSConfig(nameservers: $0.nameservers.nonEmpty, search: $0.search.nonEmpty, options: $0.options.nonEmpty)
        }
        return spec
    }
}

extension ContainerSpec.Privileges {
    fileprivate func canonical() throws(APIError) -> ContainerSpec.Privileges {
        var privileges = self
        privileges.noNewPrivileges = noNewPrivileges.nonFalse
        if !["unconfined", "custom"].contains(seccomp?.mode) { privileges.seccomp?.mode = "default" }
        if appArmor?.mode != "disabled" { privileges.appArmor?.mode = "default" }
        if let spec = credentialSpec {
            let sources = [("\"config\"", spec.config), ("\"file\"", spec.file), ("\"registry\"", spec.registry)]
                .filter { $0.1.nonEmpty != nil }.map(\.0)
            func refusal(_ text: String) -> APIError { APIError(400, "invalid CredentialSpec: " + text) }
            switch sources.count {
            case 0: throw refusal("must either provide \"file\", \"registry\", or \"config\" for credential spec")
            case 1: break
            case 2: throw refusal("cannot specify both \(sources[0]) and \(sources[1]) credential specs")
            default:
                let others = sources.dropLast().joined(separator: ", ")
                throw refusal("cannot specify both \(others), and \(sources[2]) credential specs")
            }
        }
        return privileges
    }
}

extension Healthcheck {
    fileprivate var canonical: Healthcheck {
        Healthcheck(
            test: test.nonEmpty, interval: interval.nonZero, timeout: timeout.nonZero, startPeriod: startPeriod.nonZero,
            startInterval: startInterval.nonZero, retries: retries.nonZero)
    }
}

extension Mount {
    fileprivate func canonical() throws(APIError) -> Mount {
        var mount = self
        mount.kind = kind.nonEmpty?.lowercased() ?? "bind"
        mount.source = source.nonEmpty
        mount.readOnly = readOnly.nonFalse
        mount.consistency = consistency.nonEmpty
        guard ["bind", "volume", "tmpfs", "npipe", "cluster"].contains(mount.kind) else {
            throw APIError(400, "invalid MountType: \"\(kind ?? "")\"")
        }
        mount.bind = bind.map {
            Bind(
                propagation: $0.propagation.nonEmpty ?? ($0.nonRecursive == true ? "rprivate" : nil),
                nonRecursive: $0.nonRecursive.nonFalse,
                createMountpoint: $0.createMountpoint.nonFalse, readOnlyNonRecursive: $0.readOnlyNonRecursive.nonFalse,
                readOnlyForceRecursive: $0.readOnlyForceRecursive.nonFalse)
        }
        let modes = ["rprivate", "private", "rslave", "slave", "rshared", "shared"]
        if let propagation = mount.bind?.propagation, !modes.contains(propagation.lowercased()) {
            throw APIError(400, "invalid MountPropagation: \"\(propagation)\"")
        }
        mount.volume = volume.map {
            Volume(
                noCopy: $0.noCopy.nonFalse, labels: $0.labels.nonEmpty, subpath: $0.subpath.nonEmpty,
                driver: $0.driver == LogDriver() ? nil : $0.driver)
        }
        mount.tmpfs = tmpfs.map {
            Tmpfs(sizeBytes: $0.sizeBytes.nonZero, mode: $0.mode.nonZero, options: $0.options.nonEmpty)
        }
        return mount
    }
}

extension Optional where Wrapped: BinaryInteger {
    /// Nil if the value is zero.
    var nonZero: Wrapped? { self == 0 ? nil : self }
}

extension Optional<Bool> {
    /// Nil if the value is false.
    var nonFalse: Bool? { self == false ? nil : self }
}
