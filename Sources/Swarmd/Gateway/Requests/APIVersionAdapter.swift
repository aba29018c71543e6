import DockerAPI
import SwarmModel

/// Translates between the current API and the version that a client uses.
struct APIVersionAdapter {
    /// Nil for the current version.
    private let version: APIVersion?
    private let text: String
    private let engine: APIVersion

    /// - Parameters:
    ///   - version: The version in the request's path.
    ///   - engine: The engine's newest version.
    init(_ version: String?, engine: String) {
        self.engine = APIVersion(engine)
        self.version = version.map(APIVersion.init)
        text = version ?? ""
    }

    private func isBefore(_ other: String) -> Bool { version.map { $0 < APIVersion(other) } ?? false }

    /// True if the client knows `ServiceStatus`.
    var knowsCounts: Bool { !isBefore("1.41") }

    /// True if the client knows the media type for multiplexed streams.
    var knowsMultiplexedStreams: Bool { !isBefore("1.42") }

    /// True if networks have the field `EnableIPv4`, as from Docker 28 on.
    var showsIPv4: Bool { engine >= APIVersion("1.48") }

    /// True if the client can set `EnableIPv4`.
    var setsIPv4: Bool { showsIPv4 && !isBefore("1.48") }

    /// True if a service spec has no field `Networks` of its own, as from Docker 29 on.
    private var lacksServiceNetworks: Bool { engine >= APIVersion("1.52") }

    func fromClient(_ spec: ServiceSpec) -> ServiceSpec {
        var spec = spec
        if isBefore("1.52") {
            spec.taskTemplate.resources?.swapBytes = nil
            spec.taskTemplate.resources?.memorySwappiness = nil
        }
        if isBefore("1.46") {
            spec.taskTemplate.container?.oomScoreAdjustment = nil
            let mounts = spec.taskTemplate.container?.mounts
            spec.taskTemplate.container?.mounts = mounts?.map {
                var mount = $0
                mount.tmpfs?.options = nil
                return mount
            }
        }
        if isBefore("1.44") {
            spec.taskTemplate.container?.privileges?.seccomp = nil
            spec.taskTemplate.container?.privileges?.appArmor = nil
            spec.taskTemplate.container?.privileges?.noNewPrivileges = nil
            spec.taskTemplate.container?.healthcheck?.startInterval = nil
        }
        if lacksServiceNetworks {
            if isBefore("1.44") { spec.moveNetworksToTasks() } else { spec.networks = nil }
        }
        // See `forClient`.
        if isBefore("1.44"), spec.networks == spec.taskTemplate.networks { spec.networks = nil }
        if isBefore("1.41") {
            spec.taskTemplate.container?.capabilityAdd = nil
            spec.taskTemplate.container?.capabilityDrop = nil
            spec.taskTemplate.container?.ulimits = nil
            spec.taskTemplate.resources?.limits?.pids = nil
            spec.mode?.replicatedJob = nil
            spec.mode?.globalJob = nil
        }
        if isBefore("1.40") {
            spec.taskTemplate.container?.sysctls = nil
            spec.taskTemplate.container?.privileges?.credentialSpec?.config = nil
            let configs = spec.taskTemplate.container?.configs
            spec.taskTemplate.container?.configs = configs?.map {
                var config = $0
                config.runtime = nil
                return config
            }
            spec.taskTemplate.placement?.maxReplicas = nil
        }
        return spec
    }

    /// Before version 1.44, the service spec listed its networks, too.
    func forClient(_ service: SwarmService) -> SwarmService {
        var service = service
        if lacksServiceNetworks {
            service.spec.moveNetworksToTasks()
            service.previousSpec?.moveNetworksToTasks()
        }
        guard isBefore("1.44"), service.spec.networks == nil else { return service }
        service.spec.networks = service.spec.taskTemplate.networks
        let previous = service.previousSpec?.taskTemplate.networks
        service.previousSpec?.networks = previous
        return service
    }

    func check(_ spec: SwarmDataSpec, _ kind: TaskData.Kind) throws(APIError) {
        guard spec.templating == nil || !isBefore("1.37") else {
            throw APIError(400, "\(kind.noun) templating is not supported on the specified API version: \(text)")
        }
    }
}

extension ServiceSpec {
    fileprivate mutating func moveNetworksToTasks() {
        if taskTemplate.networks?.isEmpty != false, let networks { taskTemplate.networks = networks }
        networks = nil
    }
}
