import Foundation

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
    /// The sizes of further disks.
    public var disksMB: [Int] = []
    public var cards: [NetworkCard] = []
    /// Folders of this computer that the machine can read and write.
    public var folders: [PathPair] = []
    public var customization = Customization()
    /// True leaves ``ownScripts`` to the caller, because they may need machines that do not exist yet.
    package var defersScripts = false
    /// True adds the user `vagrant`, although only the scripts of other machines name it.
    package var addsVagrantUser = false
    /// Layers that were built before this time are built again; nil accepts any layer that has not expired.
    public var freshSince: Date?
    /// The variable that passes ``freshSince`` to the steps of a lab, in seconds since 1970.
    public static let freshVariable = "MACHINE_FRESH_SINCE"
    /// A cloud image in place of the guest image.
    public var system: SystemSource?
    public var userData: UserData?
    /// False leaves a ``system`` without Docker.
    public var hasEngine = true
    /// An existing libvirt network; nil selects the lab network, which is created on first use.
    public var network: String?
    /// The lab network's subnet, including the host's address.
    public var cidr: MachineSubnet?
    /// The machine's address; nil reserves the lowest free one.
    public var address: String?
    /// Addresses that machines which do not exist yet will ask for.
    public var avoidedAddresses: Set<String> = []
    /// Digest of a guest image, or its beginning; nil selects the current image.
    public var image: String?
    /// Boots the machine instead of forking it from a template.
    public var startsCold = false
    /// Gives the disks names of their own, so that a later machine can have this one's name while it is parked.
    package var isParkable = false
    public var orchestrator = Orchestrator.engine
    public var imageOrder = ImageOrder.publicFirst
    /// False creates the machine although a firewall blocks it.
    package var checksNetwork = true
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
    public var isContainer: Bool { isLight || driverName == DriverKind.containerName }

    public static let maxDisks = 8

    /// True without another system, and without further software, disks, networks and folders.
    public var isPlain: Bool {
        system == nil && disksMB.isEmpty && cards.isEmpty && folders.isEmpty && customization == Customization()
    }

    public static let defaultInstallURL = "https://get.docker.com"

    /// The reason why a container cannot be this machine; nil if it can.
    public var conflictWithContainers: String? {
        if system != nil { return "another system needs a virtual machine, because it boots its own kernel" }
        if !disksMB.isEmpty { return "further disks need a virtual machine, because a light one has this computer's devices" }
        return customization.isFileServer ? "a file server needs a virtual machine, because NFS is a part of the kernel" : nil
    }

    /// Makes the paths on this computer absolute.
    public mutating func resolvePaths(in folder: URL) {
        folders = folders.map { $0.resolved(in: folder) }
        customization.files = customization.files.map { $0.resolved(in: folder) }
        customization.engine = customization.engine?.resolved(in: folder)
        customization.readScripts(in: folder)
        (system, userData) = (system?.resolved(in: folder), userData?.resolved(in: folder))
    }

    /// The part of ``customization`` that machines share in a layer.
    package var sharedCustomization: Customization {
        var shared = customization
        shared.scripts.removeLast(ownScripts.count)
        return shared
    }

    /// The scripts that run on the machine itself: the first one whose effect a layer cannot hold, and all after it.
    package var ownScripts: [UserScript] {
        Array(customization.scripts.drop { script in script.suitsLayer && !folders.contains { $0.isNamed(in: script.text) } })
    }

    /// Checks what can be known before anything is created. The paths must be absolute.
    public func check() throws(MachineError) {
        if isContainer, let conflict = conflictWithContainers {
            throw .failed("\(conflict): create it without --light or MACHINE_LIGHT=1")
        }
        guard disksMB.count <= Self.maxDisks else { throw .failed("a machine can have at most \(Self.maxDisks) further disks") }
        if let problem = NetworkCard.problem(with: cards, besides: cidr) ?? PathPair.problem(sharing: folders) {
            throw .failed(problem)
        }
        if let missing = (customization.files.map(\.host) + [customization.engine?.path].compactMap(\.self))
            .first(where: { !FileManager.default.fileExists(atPath: $0) })
        {
            throw .failed("\(missing) does not exist")
        }
        if let problem = customization.problem { throw .failed(problem) }
        guard isPlain || (try? DriverKind(name: driverName)) == .libvirt else {
            throw .failed(
                "the driver \(driverName) uses an existing host as it is: systems, versions, provisioning, disks, networks and folders need libvirt"
            )
        }
        if let conflict = conflictWithSystem { throw .failed(conflict) }
        try system?.checkExists()
        _ = try userData?.content()
    }

    /// The reason why a setting does not suit the machine's system; nil if all do.
    private var conflictWithSystem: String? {
        guard let system else {
            if userData != nil { return "user data are for cloud-init, which only a cloud image has: choose a system, too" }
            return hasEngine ? nil : "the guest image always has Docker: choose a system for a machine without it"
        }
        let conflicts = [
            (Architecture.host != .x86, "needs an x86-64 host"),
            (orchestrator == .swarmd, "cannot run swarmd, which needs Swarmlab's guest image: use the orchestrator engine"),
            (image != nil, "takes the place of the guest image: choose only one of them"),
            (customization.engine != nil, "gets the version of Docker that its install script chooses: leave the version out"),
            (customization.isFileServer, "cannot be the file server, which needs Swarmlab's guest image: use another machine"),
            (!hasEngine && (swarm.isSwarm || swarm.isMaster), "needs Docker for classic Swarm: leave --no-engine out"),
        ]
        return conflicts.first(where: \.0).map { "the system \(system) \($0.1)" }
    }
}
