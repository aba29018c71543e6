import MachineModel

/// A change of the engine's version, on one machine after the other.
public struct EngineUpgrade: Sendable, Equatable {
    public var engine: EngineSource
    public var machines: [String]
    /// Moves the tasks of each node away first.
    public var drains = true
    /// The most requests to published ports that may fail meanwhile; nil only counts them.
    public var maxFailures: Int?

    public init(to engine: EngineSource, machines: [String]) { (self.engine, self.machines) = (engine, machines) }
}
