import GoFlags
import MachineModel

extension SwarmOptions {
    /// Reads the flags for classic Swarm.
    ///
    /// - Throws: `UsageError` if the machine could never find its cluster.
    init(_ flags: ParsedFlags) throws(UsageError) {
        self.init()
        isAgent = flags.bool("swarm")
        isMaster = flags.bool("swarm-master")
        isSwarm = isAgent || isMaster
        discovery = flags.string("swarm-discovery")
        address = flags.string("swarm-addr")
        host = flags.string("swarm-host")
        image = flags.string("swarm-image")
        strategy = flags.string("swarm-strategy")
        arbitraryFlags = flags.strings("swarm-opt")
        arbitraryJoinFlags = flags.strings("swarm-join-opt")
        isExperimental = flags.bool("swarm-experimental")
        // docker-machine's pattern `[^:]*://.*`, which is not anchored.
        guard discovery.isEmpty || discovery.contains("://") else {
            throw UsageError(message: "Error parsing swarm discovery: Swarm Discovery URL was in the wrong format: \(discovery)")
        }
        guard isSwarm else { return }
        guard !discovery.isEmpty else {
            throw UsageError(
                message: "Error creating machine: --swarm needs --swarm-discovery, for example consul://ADDRESS:8500")
        }
        guard !discovery.hasPrefix("token://") else {
            throw UsageError(
                message: "Error creating machine: token:// does not work any more, because Docker has shut its discovery service "
                    + "down. Use --swarm-discovery consul://ADDRESS:8500")
        }
    }
}

/// Options for engines of the time of classic Swarm. An engine that still gets them does not start.
enum ObsoleteEngineOption {
    private static let names: Set = ["cluster-store", "cluster-advertise", "cluster-store-opt"]

    /// - Returns: a warning for each removed option.
    static func remove(from options: inout [String]) -> [String] {
        let isObsolete = { (option: String) in names.contains(String(option.prefix { $0 != "=" })) }
        defer { options.removeAll(where: isObsolete) }
        return options.filter(isObsolete).map {
            "Docker no longer has the engine option \($0.prefix { $0 != "=" }), so it is ignored. Networks of several machines are "
                + "part of Swarm mode."
        }
    }
}
