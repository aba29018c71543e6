/// The options of a new machine.
public struct CreateRequest: Sendable {
    public var name: String
    /// The `--driver` name as the user gave it.
    public var driverName = DriverKind.defaultName
    /// Creates a container instead of a virtual machine.
    public var isLight = false
    public var memoryMiB = 1024
    public var cpus = 1
    /// Megabytes of 2²⁰ bytes, as in docker-machine.
    public var diskMB = 20_000
    /// An existing libvirt network; nil selects the lab network, which is created on first use.
    public var network: String?
    /// The lab network's subnet, including the host's address.
    public var cidr: IPv4Subnet?
    /// The machine's address; nil reserves the lowest free one.
    public var address: String?
    /// Digest of a guest image, or its beginning; nil selects the current image.
    public var image: String?
    /// Boots the machine instead of forking it from a template.
    public var startsCold = false
    public var orchestrator = Orchestrator.engine
    public var imageOrder = ImageOrder.publicFirst
    /// False creates the machine although a firewall blocks it.
    var checksNetwork = true
    public var sshUser = "docker"
    public var engine = EngineOptions()
    public var swarm = SwarmOptions()
    /// Additional names for the engine's certificate.
    public var serverNames: [String] = []
    /// Leaves a failed machine in place for inspection.
    public var keepsOnFailure = false
    /// Timeout of each wait.
    public var timeout = CreateRequest.defaultTimeout
    /// An emulated machine on a busy host needs minutes to boot.
    public static let defaultTimeout = Duration.seconds(900)

    /// Driver `none`: the engine's URL.
    public var url = ""
    /// Driver `generic`: address of the existing host.
    public var host = ""
    public var sshPort = 22
    /// Path of the private key; empty leaves the choice to ssh-agent.
    public var sshKey = ""
    public var enginePort = 2376

    public init(name: String) { self.name = name }

    /// True for a container, false for a virtual machine or another host.
    var isContainer: Bool { isLight || driverName == DriverKind.containerName }
}
