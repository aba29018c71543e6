import IPAddresses

/// The ports at which the store's members reach each other, derived from a manager's management port.
extension HostPort {
    /// The port three above the management port, on which every release listens.
    public var storePeer: HostPort { HostPort(host: host, port: port + 3) }

    /// All addresses on which the manager's member listens, the preferred one first. Firewalls for Swarm mode open 7946 beside 2377.
    public var storePeers: [HostPort] { (port == 2377 ? [HostPort(host: host, port: Self.swarmModePort)] : []) + [storePeer] }

    public static let swarmModePort = 7946

    /// Returns the URL of this manager's member. It keeps the port with which the member has joined, because that one is open.
    public func storePeerURL(after former: String?) -> String {
        "https://\(storePeers.first { former?.hasSuffix(":\($0.port)") == true } ?? storePeer)"
    }
}
