/// A change of the network configuration, made by any program.
public enum NetlinkChange: Sendable, Equatable {
    /// The link's new state, or its last one if it was removed.
    case link(Link, isRemoved: Bool)
    case address(InterfaceAddress, isRemoved: Bool)
    case neighbour(Neighbour, isRemoved: Bool)
    case forwarding(ForwardingEntry, isRemoved: Bool)
    case ruleset(RulesetChange)
    /// Some changes were lost, because the reader was too slow. Anything may have changed.
    case missed
}

public struct RulesetChange: Sendable, Equatable {
    /// Names of the tables that were created, changed or removed.
    public var tables: Set<String>
    /// Name of the program that made the change, such as `nft`.
    public var program: String?
    /// Its process ID, in its own PID namespace.
    public var process: UInt32?
}
