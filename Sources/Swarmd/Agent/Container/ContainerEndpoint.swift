import IPAddresses

/// A container's place in a swarm network.
public struct ContainerEndpoint: Sendable, Equatable {
    public var networkID: String
    /// The ID of the engine's network.
    public var network: String
    /// Without the prefix length; nil in a node-local network, where the engine chooses it.
    public var address: IPv4Address?
    /// The DNS server; nil in the ingress network and in node-local ones, which have no names.
    public var resolver: IPv4Address?
}
