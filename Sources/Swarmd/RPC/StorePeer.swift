import Glibc
import IPAddresses
import NIOCore
import NIOPosix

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

/// The result of an attempt to connect to a TCP port.
public enum PortState: Sendable, Comparable {
    case open
    /// The host answers, but no program listens.
    case unused
    /// A firewall drops or rejects the connection, or the host is off.
    case blocked

    /// Returns the best state of several addresses, as soon as one of them is open.
    public static func best(of addresses: [HostPort], group: any EventLoopGroup) async -> PortState {
        let (states, continuation) = AsyncStream<PortState>.makeStream()
        for address in addresses {
            // Long enough for two repetitions of a lost packet.
            ClientBootstrap(group: group).connectTimeout(.seconds(4)).connect(host: address.host, port: address.port).whenComplete
            {
                switch $0 {
                case .success(let channel):
                    channel.close(promise: nil)
                    continuation.yield(.open)
                case .failure(let error):
                    let cause = (error as? NIOConnectionError)?.connectionErrors.first?.error ?? error
                    continuation.yield((cause as? IOError)?.errnoCode == ECONNREFUSED ? .unused : .blocked)
                }
            }
        }
        var best = PortState.blocked
        for await state in states.prefix(addresses.count) {
            best = min(best, state)
            if best == .open { break }
        }
        return best
    }
}
