import DockerAPI

/// A task, as stored. (`Task` is Swift's own type.)
public struct TaskRecord: Codable, Sendable, Equatable {
    public var id: String
    public var createdAt: Timestamp
    public var updatedAt: Timestamp
    /// Empty for the network attachment of a standalone container.
    public var serviceID: String
    /// The service's name when the task was created.
    public var serviceName: String
    public var serviceLabels: [String: String]?
    /// Starts at 1 for replicated services and at 0 for replicated jobs. Nil for global services, whose tasks differ by node.
    public var slot: Int?
    /// Nil until the task is scheduled. Tasks of global services have a node from the beginning.
    public var nodeID: String?
    public var spec: TaskSpec
    /// `specVersion` of the service when the task was created.
    public var specVersion: UInt64
    /// `registryAuth` of the service when the task was created.
    public var registryAuth: String?
    public var endpoint: EndpointSpec?
    public var status: Status
    public var desiredState: TaskState
    /// For a task that replaces another one: the earliest time to start it. Until then the node only prepares it.
    public var startsAfter: Timestamp?
    /// Nil if the task has never run.
    public var startedAt: Timestamp?
    public var networks: [Attachment]
    public var generic: [GenericResource]
    public var jobIteration: UInt64?
    /// The name of a standalone container that this task attaches to a network. Nil for other tasks, and if the container has no
    /// name yet.
    public var containerName: String?

    /// The observed state of a task.
    public struct Status: Codable, Sendable, Equatable {
        public var state: TaskState
        public var timestamp: Timestamp
        public var message: String
        /// The reason why the task failed or cannot be scheduled; otherwise empty.
        public var error: String
        public var container: SwarmTask.ContainerStatus?
        /// Host ports chosen by the engine.
        public var ports: [PortConfig]?

        public init(
            state: TaskState, timestamp: Timestamp, message: String, error: String = "",
            container: SwarmTask.ContainerStatus? = nil, ports: [PortConfig]? = nil
        ) {
            self.state = state
            self.timestamp = timestamp
            self.message = message
            self.error = error
            self.container = container
            self.ports = ports
        }
    }

    /// A task's place in a network.
    public struct Attachment: Codable, Sendable, Equatable {
        public var networkID: String
        /// CIDR.
        public var addresses: [String]
        public var aliases: [String]
        /// The spec from which the node creates a node-local network. The task has no addresses then.
        public var localSpec: NetworkSpec?

        public init(networkID: String, addresses: [String], aliases: [String] = [], localSpec: NetworkSpec? = nil) {
            self.networkID = networkID
            self.addresses = addresses
            self.aliases = aliases
            self.localSpec = localSpec
        }
    }

    public init(
        id: String, now: Timestamp, service: Service, slot: Int?, nodeID: String? = nil, desiredState: TaskState,
        startsAfter: Timestamp? = nil
    ) {
        self.id = id
        createdAt = now
        updatedAt = now
        serviceID = service.id
        serviceName = service.name
        serviceLabels = service.spec.labels
        self.slot = slot
        self.nodeID = nodeID
        spec = service.spec.taskTemplate
        specVersion = service.specVersion
        registryAuth = service.registryAuth
        endpoint = service.spec.endpoint
        status = Status(state: .new, timestamp: now, message: "created")
        self.desiredState = desiredState
        self.startsAfter = startsAfter
        networks = []
        generic = []
        jobIteration = service.jobIteration
    }

    /// Changes the observed state. Timestamps never decrease, even if the clock is set back.
    public mutating func enter(_ state: TaskState, now: Timestamp, message: String, error: String = "") {
        status = Status(
            state: state, timestamp: max(status.timestamp, now), message: message, error: error, container: status.container,
            ports: status.ports)
        touch(now)
    }

    /// Returns the task as rejected, without anything that may be large.
    public func rejected(because reason: String, now: Timestamp) -> TaskRecord {
        var task = self
        let image = spec.container?.image.map { String($0.prefix(256)) }
        task.spec = TaskSpec(container: image.map { ContainerSpec(image: $0) }, runtime: spec.runtime)
        (task.serviceLabels, task.registryAuth, task.endpoint) = (nil, nil, nil)
        task.networks = networks.map { Attachment(networkID: $0.networkID, addresses: $0.addresses) }
        task.containerName = containerName.map { String($0.prefix(256)) }
        task.status.ports = nil
        task.enter(.rejected, now: now, message: "rejected", error: reason)
        return task
    }

    /// Attaches a standalone container to a network, on the container's node. Such a task has no service, and the agent starts
    /// nothing for it.
    ///
    /// - Parameter network: The network's ID.
    public init(
        id: String, now: Timestamp, container: String?, nodeID: String, network: String, aliases: [String], nameservers: [String]
    ) {
        self.id = id
        createdAt = now
        updatedAt = now
        serviceID = ""
        serviceName = ""
        self.nodeID = nodeID
        spec = TaskSpec(
            container: nameservers.isEmpty ? nil : ContainerSpec(dns: ContainerSpec.DNSConfig(nameservers: nameservers)),
            attachment: TaskSpec.AttachmentSpec(), networks: [NetworkAttachmentConfig(target: network, aliases: aliases)],
            runtime: Self.attachmentRuntime)
        specVersion = 0
        status = Status(state: .new, timestamp: now, message: "created")
        desiredState = .running
        networks = []
        generic = []
        containerName = container
    }

    private static let attachmentRuntime = "attachment"

    /// True if the task only attaches a standalone container to a network.
    public var isAttachment: Bool { spec.runtime == Self.attachmentRuntime }

    /// True for the attachment of a container that does not run. Former releases report no process, so theirs always run.
    public var isStoppedContainer: Bool { isAttachment && status.container?.pid == 0 }

    public var hasLocalNetworks: Bool { networks.contains { $0.localSpec != nil } }

    /// The name of the task's container: `web.1.<id>`, or `web.<node>.<id>` for global services.
    public var name: String { "\(serviceName).\(slot.map(String.init) ?? nodeID ?? "").\(id)" }

    /// True if the task is running or should be.
    public var isActive: Bool { desiredState <= .complete && !status.state.isTerminal }
}
