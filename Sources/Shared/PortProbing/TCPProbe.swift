import Glibc
import IPAddresses
import NIOCore
import NIOPosix

/// The result of an attempt to connect to a TCP port.
public enum PortState: Sendable, Comparable {
    case open
    /// The host answers, but no program listens.
    case unused
    /// A firewall drops or rejects the connection, or the host is off.
    case blocked
}

/// Tests TCP ports by connecting to them.
public enum TCPProbe {
    /// Returns true if the port accepts a connection within `timeout`.
    public static func connects(host: String, port: Int, timeout: Duration) async -> Bool {
        let address = HostPort(host: host, port: port)
        return await bestState(of: [address], timeout: timeout, group: .singletonMultiThreadedEventLoopGroup) == .open
    }

    /// Returns the best state of several addresses, as soon as one of them is open.
    ///
    /// - Parameter timeout: by default long enough for two repetitions of a lost packet.
    public static func bestState(
        of addresses: [HostPort], timeout: Duration = .seconds(4), group: any EventLoopGroup
    ) async -> PortState {
        let (states, continuation) = AsyncStream<PortState>.makeStream()
        for address in addresses {
            let bootstrap = ClientBootstrap(group: group).connectTimeout(TimeAmount(timeout))
            bootstrap.connect(host: address.host, port: address.port).whenComplete { continuation.yield(state(after: $0)) }
        }
        var best = PortState.blocked
        for await state in states.prefix(addresses.count) {
            best = min(best, state)
            if best == .open { break }
        }
        return best
    }

    private static func state(after attempt: Result<any Channel, any Error>) -> PortState {
        switch attempt {
        case .success(let channel):
            channel.close(promise: nil)
            return .open
        case .failure(let error):
            let cause = (error as? NIOConnectionError)?.connectionErrors.first?.error ?? error
            return (cause as? IOError)?.errnoCode == ECONNREFUSED ? .unused : .blocked
        }
    }
}
