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
        guard let engine = reader.mapping("engine", "\"engine\" of \(reader.what)", keys: LabKeys.engine) else { return }
        engineLabels = engine.stringMap("labels") ?? [:]
        engineEnv = engine.stringMap("env") ?? [:]
        engineOptions = engine.strings("options")
        insecureRegistries = engine.strings("insecureRegistries")
        registryMirrors = engine.strings("registryMirrors")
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
    }

    /// Merges values into a list of `key=value`, sorted to be independent of the order in the file.
    private static func merge(_ values: [String: String], into list: inout [String]) {
        list.removeAll { values[String($0.prefix { $0 != "=" })] != nil }
        list = (list + values.map { "\($0.key)=\($0.value)" }).sorted()
    }
}

extension MappingReader {
    /// A size in MB: a plain number, or one with M, MB, MiB, G, GB or GiB.
    func size(_ key: String, in range: ClosedRange<Int>) -> Int? {
        guard let node = self[key] else { return nil }
        let text = node.scalar?.string ?? ""
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        let unit = text.dropFirst(digits.count).drop { $0 == " " }
        let factors: [String: Int] = ["": 1, "m": 1, "mb": 1, "mib": 1, "g": 1024, "gb": 1024, "gib": 1024]
        guard let number = Int(digits), number <= 1 << 32, let factor = factors[unit.lowercased()] else {
            findings.error(node, "\"\(key)\" of \(what) must be a size in MB such as 768, or 2G, not \(node.kind)")
            return nil
        }
        guard range.contains(number * factor) else {
            findings.error(
                node,
                "\"\(key)\" of \(what) must be between \(range.lowerBound) and \(range.upperBound) MB, not \(number * factor)")
            return nil
        }
        return number * factor
    }
}
