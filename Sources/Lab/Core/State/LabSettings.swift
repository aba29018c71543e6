import LabFile
import MachineModel

/// The settings of a lab that the command line can override, and the kind of file that it comes from.
///
/// A command resolves them once, with ``resolve(_:for:storedIn:on:events:)``. The state of a lab that is up stores them whole.
public struct LabSettings: Codable, Sendable, Equatable {
    public enum Origin: String, Codable, Sendable {
        case labFile
        /// A lesson that does not ship with Swarmlab. Its author is not trusted with the user's network or registry logins.
        case thirdPartyLesson
        /// A swarm of `lab try`. Its file is a Compose file, and its stored source is generated.
        case composeFile
    }

    public var origin = Origin.labFile
    public var orchestrator = Orchestrator.swarmd
    /// True if machines are containers.
    public var isLight = false
    /// False if the swarm has shorter timeouts than Docker's.
    public var isFaithful = true
    /// The value of `--engine-version`.
    public var engineVersion: String?
    /// The value of `--system`.
    public var system: String?
    /// The seed that picks the puzzle and the constants; nil if the lab has none to pick.
    public var seed: Int?
    /// The value of `--allow`. Any value closes the network, including an empty one.
    public var allowed: [Allowance]?

    public init() {}

    /// Returns the lab file's topology with these settings.
    func applied(to file: Topology) throws -> Topology {
        var topology = seed.map(file.drawn) ?? file
        if let system {
            try topology.replaceSystems(by: SystemSource(system))
        }
        topology.orchestrator = orchestrator
        topology.isLight = isLight
        topology.isFaithful = isFaithful
        topology.engine = try engineVersion.map(EngineSource.init)
        return topology
    }

    /// Returns the exceptions from a lab's closed network; nil if the network is open.
    func allowances(for topology: Topology) -> [Allowance]? {
        let isClosed = allowed != nil || topology.allowed != nil || topology.deploysStacks
        var fromFile = topology.allowed ?? []
        if origin == .thirdPartyLesson {
            let wantsInternet = !isClosed || fromFile.contains(.internet) || fromFile.contains(.all)
            fromFile = wantsInternet ? [.internet] : []
        } else if !isClosed {
            return nil
        }
        let all = fromFile + (allowed ?? [])
        return all.contains(.all) ? nil : all
    }

    /// The same settings with a closed network, unless `all` is allowed.
    package var isolated: LabSettings {
        var settings = self
        settings.allowed = allowed ?? []
        return settings
    }
}
