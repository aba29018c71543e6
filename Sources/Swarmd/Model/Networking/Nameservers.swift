import IPAddresses

/// The DNS servers that a user has chosen for a container.
///
/// swarmd asks them from the node, which cannot reach the container's loopback interface. For such a server, swarmd fails the query
/// instead. The engine then asks the container's next servers, from within the container.
public struct Nameservers {
    private let addresses: [String]

    public init(_ addresses: [String]?) { self.addresses = addresses ?? [] }

    /// The servers that swarmd asks.
    public var forwarded: [String] { Array(addresses.prefix { !Self.isLoopback($0) }) }

    /// The servers that the engine asks after swarmd.
    public var fallbacks: [String] { Array(addresses.drop { !Self.isLoopback($0) }) }

    /// Returns true for an address of the loopback interface.
    public static func isLoopback(_ address: String) -> Bool { IPAddress(address)?.isLoopback == true }
}
