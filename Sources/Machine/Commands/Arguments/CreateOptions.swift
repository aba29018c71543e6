import Foundation
import GoFlags
import GoTemplate
import IPAddresses
import MachineModel

/// The validated command line of `create`.
struct CreateOptions: Sendable {
    /// One request for each name. They differ only in the name.
    let requests: [CreateRequest]
    /// The number of machines created at the same time, 1 to 64.
    let parallel: Int
    /// One line for each given flag that has no effect.
    let warnings: [String]

    /// - Parameter hostCPUs: the host's number of CPUs, for `--cpus -1`.
    /// - Throws: `UsageError`.
    init(_ invocation: CommandInvocation, hostCPUs: Int) throws(UsageError) {
        let flags = invocation.flags
        let driverName = flags.string("driver")
        let kind = try DriverKind(flag: driverName)
        let names = try Self.names(invocation)

        var request = CreateRequest(name: "")
        request.driverName = driverName
        request.swarm = try SwarmOptions(flags)
        var reader = DriverFlagReader(flags: flags, driverName: driverName, kind: kind)
        let orchestrator = try Orchestrator(flags)
        if kind == .libvirt {
            request.orchestrator = orchestrator
            request.isLight = flags.bool("light")
            request.imageOrder = flags.bool("stand-ins") ? .standInsFirst : .publicFirst
            try request.readMachine(&reader, hostCPUs: hostCPUs)
        } else {
            if orchestrator != .engine, flags.source(of: "orchestrator") == .commandLine {
                throw .configuration("--orchestrator only works with drivers that create virtual machines")
            }
            if reader.bool(.cold) { throw .configuration("--cold only works with drivers that create virtual machines") }
            try request.readHost(kind, &reader)
        }
        if request.address != nil, names.count > 1 {
            throw .configuration("--ip requires a single machine name, not \(names.count)")
        }

        try request.readCustomization(flags)

        var warnings = reader.warnings + Self.warnings(flags, &reader, about: request, kind: kind)
        if let warning = request.readVirtualBoxFolder(&reader) { warnings.append(warning) }
        if kind == .none, !Self.isEngineURL(request.url) {
            warnings.append("\(goQuote(request.url.printable)) is not a Docker engine URL such as tcp://192.168.99.100:2376.")
        }
        request.engine = EngineOptions(flags, warnings: &warnings)
        request.serverNames = flags.strings("tls-san")
        let engine = request.engine
        let texts =
            request.serverNames + [request.url, engine.installURL, engine.storageDriver] + engine.arbitraryFlags
            + engine.insecureRegistries + engine.registryMirrors + engine.labels + engine.environment
        if let text = texts.first(where: { $0.unicodeScalars.contains { $0.value < 32 } }) {
            throw .configuration("\(goQuote(text)) contains a control character")
        }
        request.keepsOnFailure = flags.bool("keep-on-failure")
        parallel = try Self.bounded(flags, "parallel", 1...64)
        request.timeout = .seconds(try Self.bounded(flags, "timeout", 1...86_400))
        self.warnings = warnings
        requests = names.map { name in
            var named = request
            named.name = name
            return named
        }
    }

    /// One line for each flag that has no effect on this kind of machine.
    private static func warnings(
        _ flags: ParsedFlags, _ reader: inout DriverFlagReader, about request: CreateRequest, kind: DriverKind
    ) -> [String] {
        var reasons: [(flag: String, why: String)] = []
        if kind == .libvirt {
            if !request.hasEngine {
                let given = CreateFlags.engine.map(\.name).filter { flags.source(of: $0) == .commandLine }
                reasons += given.map { ($0, "the machine gets no engine") }
            }
            if flags.isSet("engine-install-url"), request.system == nil {
                reasons.append(("engine-install-url", "the machine has an engine, and --engine-version chooses its version"))
            }
            for (role, part) in [(DriverFlag.Role.disk, "disk"), (.cpus, "processors")] where request.isContainer {
                if reader.int(role) != nil { reasons.append((reader.lastFlag, "light machines use this computer's \(part)")) }
            }
            if request.isContainer, request.startsCold { reasons.append(("cold", "light machines always boot")) }
        } else {
            reasons = ["light", "stand-ins"].filter { flags.source(of: $0) == .commandLine }.map {
                ($0, "the host exists already")
            }
        }
        if kind == .none {
            let given = CreateFlags.engine.map(\.name).filter { flags.source(of: $0) == .commandLine }
            reasons += given.map { ($0, "the driver none only records an address") }
        }
        return reasons.map { "--\($0.flag) has no effect: \($0.why)." }
    }

    private static func names(_ invocation: CommandInvocation) throws(UsageError) -> [String] {
        let names = invocation.positionals
        guard !names.isEmpty, names != [""] else {
            throw UsageError(output: invocation.help, message: "Error: No machine name specified")
        }
        for (index, name) in names.enumerated() {
            if let problem = MachineName.problem(with: name) {
                throw UsageError(message: "Error creating machine: \(problem)")
            }
            if names[..<index].contains(name) {
                throw UsageError(message: "Error creating machine: \(goQuote(name)) is listed twice")
            }
        }
        return names
    }

    /// Returns true for `SCHEME://REST`.
    private static func isEngineURL(_ text: String) -> Bool {
        guard let mark = text.firstRange(of: "://") else { return false }
        return mark.lowerBound > text.startIndex && mark.upperBound < text.endIndex
    }

    private static func bounded(
        _ flags: ParsedFlags, _ name: String, _ range: ClosedRange<Int>
    ) throws(UsageError) -> Int {
        let value = flags.int(name)
        guard range.contains(value) else {
            throw .configuration("--\(name) \(value) is not between \(range.lowerBound) and \(range.upperBound)")
        }
        return value
    }
}

extension CreateRequest {
    /// Reads the options of a virtual machine or a container.
    fileprivate mutating func readMachine(_ reader: inout DriverFlagReader, hostCPUs: Int) throws(UsageError) {
        memoryMiB = reader.int(.memory) ?? memoryMiB
        cpus = reader.int(.cpus) ?? cpus
        diskMB = reader.int(.disk) ?? diskMB
        if let problem = ResourceLimits.memoryProblem(memoryMiB) ?? ResourceLimits.cpuProblem(cpus)
            ?? ResourceLimits.diskProblem(diskMB)
        {
            throw .configuration(problem)
        }
        cpus = ResourceLimits.resolveCPUs(cpus, hostCPUs: hostCPUs)

        do {
            // Only an explicit subnet restricts the choice of network. VirtualBox's default value does not.
            if let text = reader.given(.hostOnlyCIDR) {
                cidr = try MachineSubnet(text, networkAddressMeansFirstHost: false)
            } else if let text = reader.given(.cidr) {
                cidr = try MachineSubnet(text, networkAddressMeansFirstHost: true)
            }
        } catch {
            throw .configuration(error.description)
        }
        address = reader.given(.address)
        if let address {
            guard IPv4Address(address)?.isHostAddress == true else {
                throw .configuration("\(goQuote(address)) is not a valid IPv4 host address")
            }
            if let cidr, !cidr.canHold(address) {
                throw .configuration("\(address) is not an assignable address in \(cidr.block)")
            }
        }
        // The old kvm driver used the network `default` for outbound traffic only. It does not select the machine's network.
        network = reader.given(.network).flatMap { $0 == "default" && reader.lastFlag != "libvirt-network" ? nil : $0 }
        // The steps of a closed lab create its machines with the options of any driver.
        network = network ?? ProcessInfo.processInfo.environment["MACHINE_NETWORK"].flatMap { $0.isEmpty ? nil : $0 }
        sshUser = reader.string(.sshUser) ?? sshUser
        guard !sshUser.isEmpty, !sshUser.hasPrefix("-"),
            sshUser.utf8.allSatisfy({ (33...126).contains($0) && $0 != 64 && $0 != 58 && $0 != 47 })
        else {
            throw .configuration("\(goQuote(sshUser)) is not a valid user name")
        }
        image = reader.given(.image)
        startsCold = reader.bool(.cold)
    }

    /// Reads the options of an existing engine or host.
    fileprivate mutating func readHost(_ kind: DriverKind, _ reader: inout DriverFlagReader) throws(UsageError) {
        guard kind == .generic else {
            url = reader.string(.url) ?? ""
            if url.isEmpty { throw .configuration("--url option is required when no driver is selected") }
            return
        }
        host = reader.string(.genericAddress) ?? ""
        if host.isEmpty { throw .configuration("generic driver requires the --generic-ip-address option") }
        sshKey = reader.string(.genericSSHKey) ?? ""
        enginePort = try Self.port(&reader, .genericPort) ?? enginePort
        sshUser = reader.string(.sshUser) ?? "root"
        sshPort = try Self.port(&reader, .genericSSHPort) ?? sshPort
    }

    private static func port(_ reader: inout DriverFlagReader, _ role: DriverFlag.Role) throws(UsageError) -> Int? {
        guard let value = reader.int(role) else { return nil }
        guard (1...65_535).contains(value) else { throw .configuration("port \(value) is not between 1 and 65535") }
        return value
    }
}

extension Orchestrator {
    init(_ flags: ParsedFlags) throws(UsageError) {
        let word = flags.string("orchestrator")
        guard let known = Orchestrator(rawValue: word) else {
            let all = Orchestrator.allCases.map(\.rawValue).joined(separator: " or ")
            throw .configuration("--orchestrator must be \(all), not \(goQuote(word))")
        }
        self = known
    }
}

extension EngineOptions {
    fileprivate init(_ flags: ParsedFlags, warnings: inout [String]) {
        self.init()
        installURL = flags.string("engine-install-url")
        arbitraryFlags = flags.strings("engine-opt")
        insecureRegistries = flags.strings("engine-insecure-registry")
        registryMirrors = flags.strings("engine-registry-mirror")
        labels = flags.strings("engine-label")
        environment = flags.strings("engine-env")
        storageDriver = flags.string("engine-storage-driver")
        warnings += ObsoleteEngineOption.remove(from: &arbitraryFlags)
        if ["overlay", "aufs"].contains(storageDriver) {
            warnings.append("Docker no longer has the storage driver \(storageDriver); overlay2 is used instead.")
            storageDriver = "overlay2"
        }
    }
}
