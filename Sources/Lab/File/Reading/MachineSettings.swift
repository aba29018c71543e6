import IPAddresses
import MachineModel
import Yams

/// Machine settings from `defaults`, a group or a machine. Nil values and missing keys are inherited.
struct MachineSettings {
    var memory: Int?
    var cpus: Int?
    var disk: Int?
    var driver: String?
    var role: TopologyMachine.Role?
    var creation: TopologyMachine.Creation?
    var availability: TopologyMachine.Availability?
    var labels: [String: String] = [:]
    var engineLabels: [String: String] = [:]
    var engineEnv: [String: String] = [:]
    var engineOptions: [String]?
    var insecureRegistries: [String]?
    var registryMirrors: [String]?
    var engineVersion: EngineSource?
    var installURL: String?
    /// True if there is a mapping `engine`.
    var namesEngine = false
    var system: SystemSource?
    var userData: UserData?
    var address: String?
    var disks: [Int]?
    var cards: [NetworkCard]?
    var folders: [PathPair]?
    var packages: [String]?
    var files: [PathPair]?
    var scripts: [String]?

    init() {}

    init(_ reader: MappingReader) {
        memory = reader.size("memory", in: 128...1_048_576)
        disk = reader.size("disk", in: 1000...67_108_864)
        cpus = reader.integer("cpus", in: 1...64)
        driver = reader.string("driver")
        role = reader.has("role") ? reader.choice("role", TopologyMachine.Role.self) : nil
        creation = reader.choice("create", TopologyMachine.Creation.self)
        availability = reader.choice("availability", TopologyMachine.Availability.self)
        labels = reader.stringMap("labels") ?? [:]
        address = reader.parsed("ip") { text in
            guard IPv4Address(text)?.isHostAddress == true else {
                throw LabError("\"\(text)\" is not an address such as 192.168.99.10")
            }
            return text
        }
        disks = reader.entries("disks")?.compactMap { node in
            if let number = node.scalar.flatMap({ Int($0.string) }), (1..<100).contains(number) {
                reader.findings.warning(node, "this disk has \(number) MB; write \(number)G for gigabytes, or \(number)M")
            }
            return reader.findings.size(node, "an entry of \"disks\"", in: 1...16_777_216)
        }
        cards = reader.entries("networks")?.compactMap { Self.readCard($0, reader.findings) }
        folders = reader.parsedEntries("folders", PathPair.init)
        system = reader.parsed("system", SystemSource.init)
        userData = reader.string("userData").map(UserData.init)
        if let provision = reader.mapping("provision", "\"provision\" of \(reader.what)", keys: LabKeys.provision) {
            packages = provision.parsedEntries("packages", Customization.packages)?.flatMap(\.self)
            files = provision.parsedEntries("files", PathPair.init)
            scripts = provision.strings("run")
        }
        guard let engine = reader.mapping("engine", "\"engine\" of \(reader.what)", keys: LabKeys.engine) else { return }
        (namesEngine, installURL) = (true, engine.string("installURL"))
        engineLabels = engine.stringMap("labels") ?? [:]
        engineEnv = engine.stringMap("env") ?? [:]
        engineOptions = engine.strings("options")
        insecureRegistries = engine.strings("insecureRegistries")
        registryMirrors = engine.strings("registryMirrors")
        engineVersion = engine.parsed("version", EngineSource.init)
    }

    /// Reads a subnet, or a mapping with `subnet`, `mtu` and `ip`.
    private static func readCard(_ node: Node, _ findings: Findings) -> NetworkCard? {
        let what = "an entry of \"networks\""
        guard node.mapping != nil else { return findings.parsed(node, what) { try NetworkCard($0) } }
        guard let card = MappingReader(node, what: what, keys: LabKeys.card, findings: findings), card.require("subnet") else {
            return nil
        }
        let (mtu, address) = (card.integer("mtu", in: NetworkCard.mtus), card.string("ip"))
        return card.parsed("subnet") { try NetworkCard(subnet: $0, mtu: mtu, address: address) }
    }

    /// Overrides the settings of `machine`. Mappings (labels, environment) are merged key by key; lists replace.
    func apply(to machine: inout TopologyMachine) {
        if let memory { machine.request.memoryMiB = memory }
        if let cpus { machine.request.cpus = cpus }
        if let disk { machine.request.diskMB = disk }
        if let driver { machine.request.driverName = driver }
        if let role { machine.role = role }
        if let creation { machine.creation = creation }
        if let availability { machine.availability = availability }
        machine.labels.merge(labels) { $1 }
        Self.merge(engineLabels, into: &machine.request.engine.labels)
        Self.merge(engineEnv, into: &machine.request.engine.environment)
        if let engineOptions { machine.request.engine.arbitraryFlags = engineOptions }
        if let insecureRegistries { machine.request.engine.insecureRegistries = insecureRegistries }
        if let registryMirrors { machine.request.engine.registryMirrors = registryMirrors }
        if let engineVersion { machine.request.customization.engine = engineVersion }
        if let installURL { machine.request.engine.installURL = installURL }
        if namesEngine { machine.asksForEngine = true }
        if let system { machine.request.system = system }
        if let userData { machine.request.userData = userData }
        if let address { machine.request.address = address }
        if let disks { machine.request.disksMB = disks }
        if let cards { machine.request.cards = cards }
        if let folders { machine.request.folders = folders }
        if let packages { machine.request.customization.packages = packages }
        if let files { machine.request.customization.files = files }
        if let scripts { machine.request.customization.scripts = scripts.map { UserScript($0) } }
    }

    /// Merges values into a list of `key=value`, sorted to be independent of the order in the file.
    private static func merge(_ values: [String: String], into list: inout [String]) {
        list.removeAll { values[String($0.prefix { $0 != "=" })] != nil }
        list = (list + values.map { "\($0.key)=\($0.value)" }).sorted()
    }
}
