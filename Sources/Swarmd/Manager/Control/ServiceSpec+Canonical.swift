import DockerAPI
import SwarmModel

/// Normalizes specs as Swarm mode does: keywords get their defaults, and zeros, empty texts and empty lists are left out. Objects
/// stay even if they are empty, because clients rely on them.
extension ServiceSpec {
    /// - Throws: status 400 for an invalid keyword, as the engine reports it before a manager is involved.
    func canonical() throws(APIError) -> ServiceSpec {
        var spec = self
        spec.name = name.nonEmpty
        spec.labels = labels.nonEmpty
        spec.networks = networks.nonEmpty
        spec.taskTemplate = try taskTemplate.canonical()
        spec.updateConfig = try updateConfig?.canonical()
        spec.rollbackConfig = try rollbackConfig?.canonical()
        spec.endpoint = try endpoint?.canonical()
        spec.mode = try (mode ?? ServiceMode()).canonical()
        return spec
    }
}

extension ServiceMode {
    fileprivate func canonical() throws(APIError) -> ServiceMode {
        let count = [replicated != nil, global != nil, replicatedJob != nil, globalJob != nil].count { $0 }
        guard count <= 1 else { throw APIError(400, "must specify only one service mode") }
        if let job = replicatedJob {
            let concurrent = job.maxConcurrent ?? 1
            return ServiceMode(
                replicatedJob: ReplicatedJob(maxConcurrent: concurrent, totalCompletions: job.totalCompletions ?? concurrent))
        }
        if global != nil || globalJob != nil { return self }
        return ServiceMode(replicated: Replicated(replicas: replicated?.replicas ?? 1))
    }
}

extension UpdateConfig {
    fileprivate func canonical() throws(APIError) -> UpdateConfig {
        var config = self
        config.parallelism = parallelism ?? 0
        config.delay = delay.nonZero
        config.monitor = monitor.nonZero
        config.maxFailureRatio = maxFailureRatio ?? 0
        config.failureAction = failureAction.nonEmpty ?? "pause"
        config.order = order.nonEmpty ?? "stop-first"
        guard ["pause", "continue", "rollback"].contains(config.failureAction) else {
            throw APIError(400, "unrecognized update failure action \(config.failureAction ?? "")")
        }
        guard ["stop-first", "start-first"].contains(config.order) else {
            throw APIError(400, "unrecognized update order \(config.order ?? "")")
        }
        return config
    }
}

extension EndpointSpec {
    fileprivate func canonical() throws(APIError) -> EndpointSpec {
        let mode = mode.nonEmpty ?? "vip"
        guard ["vip", "dnsrr"].contains(mode) else { throw APIError(400, "invalid resolution mode: \"\(mode)\"") }
        let ports = (ports ?? []).map { port in
            let (transport, publishMode) = (port.transport?.lowercased() ?? "", port.publishMode?.lowercased() ?? "")
            return PortConfig(
                name: port.name.nonEmpty, transport: ["udp", "sctp"].contains(transport) ? transport : "tcp", target: port.target,
                published: port.published.nonZero, publishMode: publishMode == "host" ? "host" : "ingress")
        }
        return EndpointSpec(mode: mode, ports: ports.isEmpty ? nil : ports)
    }
}

extension TaskSpec {
    fileprivate func canonical() throws(APIError) -> TaskSpec {
        var spec = self
        spec.runtime = runtime.nonEmpty ?? "container"
        guard ["container", "plugin"].contains(spec.runtime) else { throw APIError(400, "unsupported runtime") }
        guard spec.runtime == "plugin" ? plugin != nil : container != nil else {
            throw APIError(400, "mismatched Runtime and *Spec fields")
        }
        guard spec.runtime == "container" else {
            throw APIError(500, "runtime type \"plugin\" only supported in experimental")
        }
        (spec.plugin, spec.attachment) = (nil, nil)
        spec.container = try container?.canonical()
        spec.forceUpdate = forceUpdate.nonZero
        spec.networks = networks.nonEmpty
        spec.resources = try resources?.canonical()
        spec.restartPolicy = try restartPolicy?.canonical()
        spec.placement = placement?.canonical
        spec.logDriver = logDriver?.withoutEmptyFields
        return spec
    }
}

extension RestartPolicy {
    fileprivate func canonical() throws(APIError) -> RestartPolicy {
        var policy = self
        policy.condition = condition.nonEmpty ?? "any"
        guard ["none", "on-failure", "any"].contains(policy.condition) else {
            throw APIError(400, "invalid RestartCondition: \"\(condition ?? "")\"")
        }
        policy.maxAttempts = maxAttempts ?? 0
        return policy
    }
}

extension Placement {
    fileprivate var canonical: Placement {
        let platforms = (platforms ?? []).filter { $0.architecture?.isEmpty == false || $0.os?.isEmpty == false }
        let preferences = preferences?.filter { $0.spread != nil }
        return Placement(
            constraints: constraints.nonEmpty, preferences: preferences.nonEmpty, maxReplicas: maxReplicas.nonZero,
            platforms: platforms.isEmpty ? nil : platforms)
    }
}

extension ResourceRequirements {
    fileprivate func canonical() throws(APIError) -> ResourceRequirements {
        guard swapBytes == nil || self.limits?.memoryBytes.nonZero != nil else {
            throw APIError(400, "memory swap provided, but no memory-limit was set")
        }
        let limits = limits.map {
            Limits(nanoCPUs: $0.nanoCPUs.nonZero, memoryBytes: $0.memoryBytes.nonZero, pids: $0.pids.nonZero)
        }
        // A generic resource is either discrete or named. Swarm mode prefers the first.
        let generic = self.reservations?.generic?.map { $0.discrete == nil ? $0 : GenericResource(discrete: $0.discrete) }
        let reservations = reservations.map {
            Reservations(nanoCPUs: $0.nanoCPUs.nonZero, memoryBytes: $0.memoryBytes.nonZero, generic: generic.nonEmpty)
        }
        return ResourceRequirements(
            limits: limits, reservations: reservations, swapBytes: swapBytes, memorySwappiness: memorySwappiness)
    }
}
