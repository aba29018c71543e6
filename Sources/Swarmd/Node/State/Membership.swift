import DockerAPI
import IPAddresses
import SwarmRPC

/// A node's saved knowledge of its swarm, besides its keys.
struct Membership: Codable, Sendable, Equatable {
    /// `host:port` on which a manager serves its management port.
    var listenAddress: String
    /// The node's address for other nodes; on managers with the management port.
    var advertiseAddress: String
    var dataPathAddress: String
    /// The last known managers: `host:port` by node ID.
    var managers: [String: String]
    /// True on members of the store.
    var hasStore: Bool
    /// The interface that had the advertised address when it was chosen; nil if no interface of this host had it.
    var interface: String?
    /// The backup from which the next start restores the swarm.
    var backup: String?
    /// A copy of the swarm's setting, which the node needs before it reaches a leader; nil for the default.
    var electionSeconds: UInt32?
    /// True if Docker would have saved the node's address: after `swarm init`, and after a join that names one.
    var hasFixedAddress: Bool?
}

extension Membership {
    /// Sets the addresses that the user did not choose.
    ///
    /// - Parameter address: the one from which the node reaches the managers.
    mutating func use(_ address: IPAddress, of host: HostAddresses) {
        let port = HostPort(listenAddress)?.port ?? HostAddresses.defaultPort
        advertiseAddress = HostPort(host: "\(address)", port: port).description
        interface = host.interface(of: "\(address)")
        if dataPathAddress == "\(address)" { hasFixedAddress = true }
        if dataPathAddress.isEmpty { dataPathAddress = "\(address)" }
    }

    /// Returns the membership with the addresses that are chosen in a request.
    func changed(by request: SwarmInitRequest, on host: HostAddresses) throws -> Membership {
        var changed = self
        let advertised = HostPort(advertiseAddress, defaultPort: HostAddresses.defaultPort)
        var listen = HostPort(listenAddress, defaultPort: HostAddresses.defaultPort)
        // The client always sends a listen address, by default this one.
        if let text = request.listenAddress, !["", "0.0.0.0:2377"].contains(text) { listen = try host.listen(text) }
        guard let listen, let advertised else { return self }
        changed.listenAddress = listen.description
        if let text = request.advertiseAddress, !text.isEmpty {
            changed.advertiseAddress = try host.advertise(text, listen: listen).description
        } else if listen.description != listenAddress {
            let address = listen.isAnyAddress ? advertised.host : listen.host
            changed.advertiseAddress = HostPort(host: address, port: listen.port).description
        }
        let advertise = HostPort(changed.advertiseAddress) ?? advertised
        if advertise.host != advertised.host { changed.interface = host.interface(of: advertise.host) }
        if let text = request.dataPathAddress, !text.isEmpty {
            changed.dataPathAddress = try host.dataPath(text, advertise: advertise)
        } else if dataPathAddress == advertised.host {
            changed.dataPathAddress = advertise.host
        }
        return changed
    }

    /// True for the only manager of a swarm. It goes on working with another address, and goes on advertising the former one.
    var isOnlyManager: Bool { hasStore && managers.count <= 1 }

    /// The address at which the node reaches its own manager; nil on workers. The advertised one may lead here only from outside,
    /// like a forwarded port, or not at all any more.
    var ownManager: HostPort? {
        guard hasStore, let listen = HostPort(listenAddress), let advertise = HostPort(advertiseAddress) else { return nil }
        guard listen.isAnyAddress else { return listen }
        let loopback = advertise.host.contains(":") ? "::1" : "127.0.0.1"
        let isLocal = interface != nil && HostAddresses.current().interface(of: advertise.host) != nil
        return HostPort(host: isLocal ? advertise.host : loopback, port: listen.port)
    }

    /// Returns the membership with the host's new address; nil if the address need not change.
    ///
    /// The address changes if it is gone from the host and its interface has another one. An address that never was this host's own
    /// stays, as the user knows how other nodes reach it. It also stays while the interface has none, as before the network is up.
    func moved(to addresses: HostAddresses) -> Membership? {
        guard let interface, var advertise = HostPort(advertiseAddress, defaultPort: HostAddresses.defaultPort),
            IPAddress(advertise.host)?.isIPv4 == true, addresses.interface(of: advertise.host) == nil,
            let new = addresses.address(on: interface)
        else { return nil }
        let old = advertise
        advertise.host = new
        var moved = self
        moved.advertiseAddress = advertise.description
        if var listen = HostPort(listenAddress, defaultPort: HostAddresses.defaultPort), listen.host == old.host {
            listen.host = new
            moved.listenAddress = listen.description
        }
        if dataPathAddress == old.host { moved.dataPathAddress = new }
        moved.managers = managers.mapValues { $0 == old.description ? advertise.description : $0 }
        return moved
    }

    /// Returns true if a node of Docker's Swarm mode would go on using its former address after a move.
    ///
    /// The other managers never learn a manager's new address. A worker looks for its address when its engine starts, unless it is fixed.
    func keepsFormerAddress(after moved: Membership, atEngineStart addresses: HostAddresses) -> Bool {
        hasStore || hasFixedAddress == true || self.moved(to: addresses) != moved
    }

    /// Returns true if the host has a new address that lasts for a moment: an interface may have several in turn while it is set up.
    func hasMoved() async -> Bool {
        guard !isOnlyManager, let first = moved(to: .current()) else { return false }
        try? await Task.sleep(for: .milliseconds(500))
        return moved(to: .current()) == first
    }
}
