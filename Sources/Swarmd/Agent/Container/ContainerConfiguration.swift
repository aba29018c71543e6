import DockerAPI
import SwarmModel

/// The body of `POST /containers/create`. Nil selects the engine's default.
struct ContainerConfiguration: Encodable, Sendable, Equatable {
    var image: String
    var hostname: String?
    var user: String?
    var exposedPorts: [String: ServiceMode.Empty]?
    var tty: Bool?
    var openStdin: Bool?
    var environment: [String]?
    var entrypoint: [String]?
    var command: [String]?
    var healthcheck: Healthcheck?
    var directory: String?
    var labels: [String: String]
    var stopSignal: String?
    /// Seconds.
    var stopTimeout: Int64?
    var host = ContainerHostConfiguration()
    var networking: NetworkingConfiguration?

    enum CodingKeys: String, CodingKey {
        case image = "Image"
        case hostname = "Hostname"
        case user = "User"
        case exposedPorts = "ExposedPorts"
        case tty = "Tty"
        case openStdin = "OpenStdin"
        case environment = "Env"
        case entrypoint = "Entrypoint"
        case command = "Cmd"
        case healthcheck = "Healthcheck"
        case directory = "WorkingDir"
        case labels = "Labels"
        case stopSignal = "StopSignal"
        case stopTimeout = "StopTimeout"
        case host = "HostConfig"
        case networking = "NetworkingConfig"
    }
}

/// `HostConfig`: resources, mounts and privileges.
struct ContainerHostConfiguration: Encodable, Sendable, Equatable {
    var mounts: [Mount]?
    var networkMode: String?
    var portBindings: [String: [PortBinding]]?
    var logConfig: LogConfiguration?
    var memory: Int64?
    /// The sum of memory and swap; -1 means unlimited.
    var memorySwap: Int64?
    var memorySwappiness: Int64?
    var nanoCPUs: Int64?
    var pids: Int64?
    var ulimits: [ContainerSpec.Ulimit]?
    var capabilityAdd: [String]?
    var capabilityDrop: [String]?
    var sysctls: [String: String]?
    var usesInit: Bool?
    var readOnly: Bool?
    var nameservers: [String]?
    var searchDomains: [String]?
    var dnsOptions: [String]?
    var extraHosts: [String]?
    var groups: [String]?
    var isolation: String?
    var securityOptions: [String]?
    var oomScoreAdjustment: Int64?

    struct PortBinding: Encodable, Sendable, Equatable {
        /// Empty if the engine should choose a port.
        var hostPort: String

        enum CodingKeys: String, CodingKey { case hostPort = "HostPort" }
    }

    struct LogConfiguration: Encodable, Sendable, Equatable {
        var kind: String
        var options: [String: String]

        enum CodingKeys: String, CodingKey {
            case kind = "Type"
            case options = "Config"
        }
    }

    enum CodingKeys: String, CodingKey {
        case mounts = "Mounts"
        case networkMode = "NetworkMode"
        case portBindings = "PortBindings"
        case logConfig = "LogConfig"
        case memory = "Memory"
        case memorySwap = "MemorySwap"
        case memorySwappiness = "MemorySwappiness"
        case nanoCPUs = "NanoCpus"
        case pids = "PidsLimit"
        case ulimits = "Ulimits"
        case capabilityAdd = "CapAdd"
        case capabilityDrop = "CapDrop"
        case sysctls = "Sysctls"
        case usesInit = "Init"
        case readOnly = "ReadonlyRootfs"
        case nameservers = "Dns"
        case searchDomains = "DnsSearch"
        case dnsOptions = "DnsOptions"
        case extraHosts = "ExtraHosts"
        case groups = "GroupAdd"
        case isolation = "Isolation"
        case securityOptions = "SecurityOpt"
        case oomScoreAdjustment = "OomScoreAdj"
    }
}

/// `NetworkingConfig`: the networks that a container starts in.
struct NetworkingConfiguration: Encodable, Sendable, Equatable {
    var endpoints: [String: Endpoint]

    struct Endpoint: Encodable, Sendable, Equatable {
        /// The engine looks networks up by their name otherwise, which may not be unique.
        var network: String
        var addresses: Addresses?
        var mac: String?
        var driverOptions: [String: String]?

        enum CodingKeys: String, CodingKey {
            case network = "NetworkID"
            case addresses = "IPAMConfig"
            case mac = "MacAddress"
            case driverOptions = "DriverOpts"
        }
    }

    struct Addresses: Encodable, Sendable, Equatable {
        var address: String

        enum CodingKeys: String, CodingKey { case address = "IPv4Address" }
    }

    enum CodingKeys: String, CodingKey { case endpoints = "EndpointsConfig" }
}

extension ContainerConfiguration {
    /// Creates the configuration of a task's container.
    ///
    /// - Parameters:
    ///   - files: mounts for the task's secrets and configs.
    ///   - endpoints: the task's places in swarm networks.
    /// - Throws: an error if the spec is invalid or a template cannot be expanded.
    init(_ task: TaskRecord, on node: NodeFacts, files: [Mount] = [], endpoints: [ContainerEndpoint] = []) throws {
        guard let given = task.spec.container, let image = given.image else {
            throw InvalidTask("this node can only run containers")
        }
        let spec = try TaskTemplates(task, on: node).expand(given)
        self.image = Self.tagged(image)
        hostname = spec.hostname.nonEmpty
        user = spec.user.nonEmpty
        tty = spec.tty
        openStdin = spec.openStdin
        environment = Self.environment(of: task, spec)
        entrypoint = spec.command.nonEmpty
        command = spec.arguments.nonEmpty
        healthcheck = spec.healthcheck
        directory = spec.directory.nonEmpty
        labels = (spec.labels ?? [:]).merging(TaskLabels.labels(of: task, nodeID: node.id)) { _, ours in ours }
        stopSignal = spec.stopSignal.nonEmpty
        // The engine counts whole seconds: round up, so that a fraction does not become zero.
        stopTimeout = spec.stopGracePeriod.map { ($0 + 999_999_999) / 1_000_000_000 }
        host = ContainerHostConfiguration(spec, resources: task.spec.resources, logDriver: task.spec.logDriver)
        for mount in spec.mounts ?? [] { try mount.validate() }
        host.mounts = ((spec.mounts ?? []).map(\.withoutIgnoredOptions) + files).nonEmpty
        publishPorts(of: task)
        attachNetworks(of: task, endpoints: endpoints)
    }

    /// Returns the name with the tag `latest` if it has no tag or digest, as `docker ps` shows it in Swarm mode.
    private static func tagged(_ image: String) -> String {
        let mayBeID = image.allSatisfy(\.isHexDigit)
        return mayBeID || ImageReference(image).version != nil ? image : image + ":latest"
    }

    /// - Parameter spec: the container spec with its templates expanded.
    static func environment(of task: TaskRecord, _ spec: ContainerSpec) -> [String]? {
        ((spec.environment ?? []) + resources(of: task)).nonEmpty
    }

    /// Returns the generic resources assigned to the task, as environment variables.
    private static func resources(of task: TaskRecord) -> [String] {
        var values: [String: [String]] = [:]
        for resource in task.generic {
            if let named = resource.named, let kind = named.kind {
                values[kind, default: []].append(named.value ?? "")
            } else if let discrete = resource.discrete, let kind = discrete.kind {
                values[kind, default: []].append("\(discrete.value ?? 0)")
            }
        }
        return values.sorted { $0.key < $1.key }.map { kind, values in
            "DOCKER_RESOURCE_\(kind.uppercased())=\(values.joined(separator: ","))"
        }
    }

    /// Publishes ports in `host` mode. The routing mesh publishes the others.
    private mutating func publishPorts(of task: TaskRecord) {
        var bindings: [String: [ContainerHostConfiguration.PortBinding]] = [:]
        for port in task.endpoint?.ports ?? [] where port.publishMode == "host" {
            let binding = ContainerHostConfiguration.PortBinding(
                hostPort: port.published.flatMap { $0 == 0 ? nil : "\($0)" } ?? "")
            bindings["\(port.target ?? 0)/\(port.transport ?? "tcp")", default: []].append(binding)
        }
        guard !bindings.isEmpty else { return }
        exposedPorts = bindings.mapValues { _ in ServiceMode.Empty() }
        host.portBindings = bindings
    }
}

extension Collection {
    var nonEmpty: Self? { isEmpty ? nil : self }
}

extension ContainerConfiguration {
    /// Connects the container to one of the engine's own networks, to swarm networks, or to the engine's default network.
    mutating func attachNetworks(of task: TaskRecord, endpoints: [ContainerEndpoint]) {
        if let own = task.spec.predefinedNetwork {
            host.networkMode = own
            return
        }
        guard let first = endpoints.first else { return }
        host.networkMode = first.network
        networking = NetworkingConfiguration(
            endpoints: Dictionary(endpoints.map { ($0.network, .init($0, of: task)) }) { first, _ in first })
        guard let resolver = endpoints.compactMap(\.resolver).first else { return }
        host.nameservers = ["\(resolver)"] + Nameservers(host.nameservers).fallbacks
    }
}

extension NetworkingConfiguration.Endpoint {
    /// The MAC address is derived from the IP address, so other nodes can compute it.
    init(_ endpoint: ContainerEndpoint, of task: TaskRecord) {
        self.init(
            network: endpoint.network, addresses: endpoint.address.map { .init(address: "\($0)") },
            mac: endpoint.address.map { "\(MACAddress(overlay: $0))" },
            driverOptions: task.spec.networks?.first { $0.target == endpoint.networkID }?.driverOptions)
    }
}
