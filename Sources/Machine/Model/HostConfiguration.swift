import Foundation

/// A machine's `config.json`: docker-machine's format (config version 3) with some additional keys.
public struct HostConfiguration: Codable, Sendable, Equatable {
    public var configVersion = 3
    public var name: String
    /// The `--driver` name as the user gave it, for example `virtualbox`.
    public var driverName: String
    public var driver: DriverConfiguration
    public var options: HostOptions

    enum CodingKeys: String, CodingKey {
        case configVersion = "ConfigVersion"
        case name = "Name"
        case driverName = "DriverName"
        case driver = "Driver"
        case options = "HostOptions"
    }

    package init(name: String, driverName: String, driver: DriverConfiguration, options: HostOptions) {
        self.name = name
        self.driverName = driverName
        self.driver = driver
        self.options = options
    }

    package init(contentsOf url: URL) throws {
        let data: Data
        do { data = try Data(contentsOf: url) } catch {
            throw MachineError.unreadable("cannot read \(url.path): \(error.localizedDescription)")
        }
        do { self = try JSONDecoder().decode(Self.self, from: data) } catch {
            throw MachineError.unreadable("cannot understand \(url.path): \(Self.reason(error))")
        }
        guard configVersion <= 3 else {
            throw MachineError.unreadable(
                "config version is from the future -- you should upgrade your Docker Machine client")
        }
        // docker-machine's first versions wrote neither of these.
        let folder = url.deletingLastPathComponent()
        if name.isEmpty { name = folder.lastPathComponent }
        if options.auth.storePath.isEmpty { options.auth.storePath = folder.path }
        guard MachineName.isValid(name) else {
            throw MachineError.unreadable("cannot understand \(url.path): \"Name\" is invalid")
        }
        if !isForeign, let key = driver.impossibleNumber {
            throw MachineError.unreadable("cannot understand \(url.path): \"Driver.\(key.stringValue)\" is out of range")
        }
    }

    /// True if docker-machine created the machine with a driver that this program does not have, such as `digitalocean` or the real
    /// VirtualBox.
    public var isForeign: Bool {
        guard let kind = try? DriverKind(name: driverName) else { return true }
        return kind == .libvirt && driver.domainUUID == nil
    }

    /// The file's content, with sorted keys.
    public func json() throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(self)
    }

    private static func reason(_ error: any Error) -> String {
        guard let error = error as? DecodingError else { return "\(error)" }
        switch error {
        case .keyNotFound(let key, _): return "\"\(key.stringValue)\" is missing"
        case .typeMismatch(_, let context), .valueNotFound(_, let context):
            return "\"\(context.codingPath.map(\.stringValue).joined(separator: "."))\" has the wrong type"
        default: return "it is not JSON"
        }
    }
}

extension HostConfiguration {
    /// Accepts the files of all versions of docker-machine. Members can be missing or `null`, which Go reads as empty.
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        let driver = try values.decodeIfPresent(DriverConfiguration.self, forKey: .driver) ?? DriverConfiguration()
        self.init(
            name: try values.decodeIfPresent(String.self, forKey: .name) ?? driver.machineName,
            driverName: try values.decodeIfPresent(String.self, forKey: .driverName) ?? "", driver: driver,
            options: try values.decodeIfPresent(HostOptions.self, forKey: .options) ?? HostOptions())
        // Older versions are read like the present one, and written as such.
        configVersion = max(configVersion, try values.decodeIfPresent(Int.self, forKey: .configVersion) ?? 0)
        // In other drivers, this is the address of the provider.
        if isForeign { self.driver.url = nil }
    }
}

/// The driver's part of `config.json`. All drivers share this type and omit what does not apply.
public struct DriverConfiguration: Codable, Sendable, Equatable {
    public var ipAddress = ""
    public var machineName: String
    public var sshUser: String
    public var sshPort = 22
    public var sshKeyPath: String
    public var storePath: String
    /// Mebibytes.
    public var memory: Int?
    /// Megabytes of 2²⁰ bytes, as in every driver's `--*-disk-size`.
    public var diskSize: Int?
    public var cpu: Int?

    public var libvirtURI: String?
    public var network: String?
    /// The lab network's subnet including the host's address, for recreating the network.
    public var hostOnlyCIDR: String?
    public var macAddress: String?
    public var domainUUID: String?
    /// nil means the machine's name.
    package var domainName: String?
    /// The beginning of the names of the machine's volumes in the storage pool; nil means the name of its domain.
    package var diskName: String?
    /// Digest of the guest image or the cloud image below the machine's disk.
    public var image: String?
    /// nil for a machine of the guest image.
    public var system: SystemConfiguration?
    /// Digest of the template that the machine was forked from; nil if it was booted.
    public var template: String?
    /// nil means `engine`.
    public var orchestrator: Orchestrator?
    /// Digest of the swarmd disk; nil if the machine does not run swarmd.
    public var swarmdDigest: String?
    /// Digest of the ``SharedSwarmd`` below a container's own changes, such as a newer swarmd; nil if it shares none.
    package var sharedSwarmd: String?
    /// nil for machines that ask the image registry at its former port.
    package var imageOrder: ImageOrder?
    /// The sizes of further disks, as in ``diskSize``.
    package var disks: [Int]?
    public var cards: [NetworkCard]?
    package var folders: [PathPair]?

    public var url: String?
    public var enginePort: Int?

    package init(machineName: String = "", sshUser: String = "root", sshKeyPath: String = "", storePath: String = "") {
        self.machineName = machineName
        self.sshUser = sshUser
        self.sshKeyPath = sshKeyPath
        self.storePath = storePath
    }

    public init(from decoder: any Decoder) throws {
        self.init()
        let values = try decoder.container(keyedBy: CodingKeys.self)
        try values.read(.ipAddress, into: &ipAddress)
        try values.read(.machineName, into: &machineName)
        try values.read(.sshUser, into: &sshUser)
        try values.read(.sshPort, into: &sshPort)
        try values.read(.sshKeyPath, into: &sshKeyPath)
        try values.read(.storePath, into: &storePath)
        if sshUser.isEmpty { sshUser = "root" }
        if sshPort == 0 { sshPort = 22 }
        /// Other drivers use some of these keys for values of other types. Only machines of this program have a domain.
        func read<Member: Decodable>(_ key: CodingKeys, into member: inout Member?) throws {
            do { member = try values.decodeIfPresent(Member.self, forKey: key) } catch {
                if values.contains(.domainUUID) { throw error }
            }
        }
        try read(.memory, into: &memory)
        try read(.diskSize, into: &diskSize)
        try read(.cpu, into: &cpu)
        try read(.libvirtURI, into: &libvirtURI)
        try read(.network, into: &network)
        try read(.hostOnlyCIDR, into: &hostOnlyCIDR)
        try read(.macAddress, into: &macAddress)
        try read(.domainUUID, into: &domainUUID)
        try read(.domainName, into: &domainName)
        try read(.diskName, into: &diskName)
        try read(.image, into: &image)
        try read(.system, into: &system)
        try read(.template, into: &template)
        try read(.orchestrator, into: &orchestrator)
        try read(.swarmdDigest, into: &swarmdDigest)
        swarmdDigest = try swarmdDigest ?? StoredDriverKeys(from: decoder).swarmdDigest
        try read(.sharedSwarmd, into: &sharedSwarmd)
        try read(.imageOrder, into: &imageOrder)
        try read(.disks, into: &disks)
        try read(.cards, into: &cards)
        try read(.folders, into: &folders)
        try read(.url, into: &url)
        try read(.enginePort, into: &enginePort)
    }

    /// The key of a number that no machine can have.
    fileprivate var impossibleNumber: CodingKeys? {
        let sizes = 0...(1 << 40)
        let ports = 0...65_535
        if let disks, disks.count > CreateRequest.maxDisks { return .disks }
        let numbers: [(CodingKeys, Int?, ClosedRange<Int>)] = [
            (.memory, memory, sizes), (.diskSize, diskSize, sizes), (.cpu, cpu, sizes), (.sshPort, sshPort, ports),
            (.enginePort, enginePort, ports),
        ]
        return numbers.first { number in number.1.map { !number.2.contains($0) } ?? false }?.0
    }

    enum CodingKeys: String, CodingKey {
        case ipAddress = "IPAddress"
        case machineName = "MachineName"
        case sshUser = "SSHUser"
        case sshPort = "SSHPort"
        case sshKeyPath = "SSHKeyPath"
        case storePath = "StorePath"
        case memory = "Memory"
        case diskSize = "DiskSize"
        case cpu = "CPU"
        case libvirtURI = "LibvirtURI"
        case network = "Network"
        case hostOnlyCIDR = "HostOnlyCIDR"
        case macAddress = "MACAddress"
        case domainUUID = "DomainUUID"
        case domainName = "DomainName"
        case diskName = "DiskName"
        case image = "Image"
        case system = "System"
        case template = "Template"
        case orchestrator = "Orchestrator"
        case swarmdDigest = "SwarmdDigest"
        case sharedSwarmd = "SharedSwarmd"
        case imageOrder = "ImageOrder"
        case disks = "ExtraDisks"
        case cards = "ExtraNetworks"
        case folders = "SharedFolders"
        case url = "URL"
        case enginePort = "EnginePort"
    }
}

/// The options that do not depend on the driver.
public struct HostOptions: Codable, Sendable, Equatable {
    public var engine = EngineOptions()
    public var swarm = SwarmOptions()
    public var auth = AuthOptions()

    package init() {}

    enum CodingKeys: String, CodingKey {
        case engine = "EngineOptions"
        case swarm = "SwarmOptions"
        case auth = "AuthOptions"
    }

    public init(from decoder: any Decoder) throws {
        self.init()
        let values = try decoder.container(keyedBy: CodingKeys.self)
        try values.read(.engine, into: &engine)
        try values.read(.swarm, into: &swarm)
        try values.read(.auth, into: &auth)
    }
}

/// The options of the engine in the machine.
public struct EngineOptions: Codable, Sendable, Equatable {
    /// `name=value` words, each passed to dockerd as `--name=value`.
    public var arbitraryFlags: [String] = []
    /// `NAME=value` words for the daemon's environment.
    public var environment: [String] = []
    public var insecureRegistries: [String] = []
    public var labels: [String] = []
    /// Empty selects the engine's default.
    public var storageDriver = ""
    public var registryMirrors: [String] = []
    /// URL of the script that installs an engine on a host without one (driver `generic`, or a cloud image).
    public var installURL = ""

    public init() {}

    enum CodingKeys: String, CodingKey {
        case arbitraryFlags = "ArbitraryFlags"
        case environment = "Env"
        case insecureRegistries = "InsecureRegistry"
        case labels = "Labels"
        case storageDriver = "StorageDriver"
        case registryMirrors = "RegistryMirror"
        case installURL = "InstallURL"
    }

    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        try values.read(.arbitraryFlags, into: &arbitraryFlags)
        try values.read(.environment, into: &environment)
        try values.read(.insecureRegistries, into: &insecureRegistries)
        try values.read(.labels, into: &labels)
        try values.read(.storageDriver, into: &storageDriver)
        try values.read(.registryMirrors, into: &registryMirrors)
        try values.read(.installURL, into: &installURL)
    }
}

/// Paths of the certificates, and the names that the server's certificate contains.
public struct AuthOptions: Codable, Sendable, Equatable {
    public var certificateFolder = ""
    public var authorityPath = ""
    public var authorityKeyPath = ""
    public var clientCertificatePath = ""
    public var clientKeyPath = ""
    public var serverCertificatePath = ""
    public var serverKeyPath = ""
    /// Names and addresses in addition to the machine's own.
    public var serverNames: [String] = []
    /// The machine's folder, to which `DOCKER_CERT_PATH` points.
    public var storePath = ""

    enum CodingKeys: String, CodingKey {
        case certificateFolder = "CertDir"
        case authorityPath = "CaCertPath"
        case authorityKeyPath = "CaPrivateKeyPath"
        case clientCertificatePath = "ClientCertPath"
        case clientKeyPath = "ClientKeyPath"
        case serverCertificatePath = "ServerCertPath"
        case serverKeyPath = "ServerKeyPath"
        case serverNames = "ServerCertSANs"
        case storePath = "StorePath"
    }
}

extension AuthOptions {
    public init(from decoder: any Decoder) throws {
        self.init()
        let values = try decoder.container(keyedBy: CodingKeys.self)
        try values.read(.certificateFolder, into: &certificateFolder)
        try values.read(.authorityPath, into: &authorityPath)
        try values.read(.authorityKeyPath, into: &authorityKeyPath)
        try values.read(.clientCertificatePath, into: &clientCertificatePath)
        try values.read(.clientKeyPath, into: &clientKeyPath)
        try values.read(.serverCertificatePath, into: &serverCertificatePath)
        try values.read(.serverKeyPath, into: &serverKeyPath)
        try values.read(.serverNames, into: &serverNames)
        try values.read(.storePath, into: &storePath)
    }
}

extension KeyedDecodingContainer {
    /// Reads a member into a variable, which keeps its value if the member is missing or `null`.
    package func read<Member: Decodable>(_ key: Key, into variable: inout Member) throws {
        variable = try decodeIfPresent(Member.self, forKey: key) ?? variable
    }
}
