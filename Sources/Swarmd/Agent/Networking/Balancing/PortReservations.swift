import Glibc
import IPAddresses
import Logging

/// Reserves published ports by binding a socket to each, so that no other program can use them.
///
/// The sockets never receive anything, because nftables redirects packets first. Where another program already uses a port, it is
/// left to it.
struct PortReservations: ~Copyable {
    /// Nil if the kernel does not support the protocol: then no other program can bind the port either.
    private var sockets: [PublishedPort: Int32?] = [:]
    /// The ports that another program used at the last attempt, with its addresses; none if it used all.
    private var taken: [PublishedPort: Set<IPv4Address>] = [:]
    private let address: in_addr_t
    private let logger: Logger

    /// - Parameter address: in network byte order; 0 for all addresses.
    init(address: in_addr_t = 0, logger: Logger) {
        self.address = address
        self.logger = logger
    }

    /// The ports that another program uses at all addresses of this node.
    var occupied: Set<PublishedPort> { Set(taken.filter { $0.value.isEmpty }.keys) }

    /// The ports that another program uses only at some addresses.
    var shared: [PublishedPort: Set<IPv4Address>] { taken.filter { !$0.value.isEmpty } }

    deinit { for case let socket? in sockets.values { close(socket) } }

    /// Reserves new ports, and retries those that another program used.
    mutating func reserve(_ ports: Set<PublishedPort>) {
        taken = taken.filter { ports.contains($0.key) }
        for port in ports.sorted() where sockets[port] == nil {
            switch Self.open(port, address) {
            case .success(let socket): keep(socket, for: port)
            case .failure(let failure) where failure.code == EADDRINUSE:
                let addresses = address == 0 ? port.boundAddresses() : []
                if taken.updateValue(addresses, forKey: port) != addresses {
                    let place = addresses.isEmpty ? "" : " at " + addresses.sorted().map(\.description).joined(separator: ", ")
                    logger.warning("published port \(port) is in use by another program on this node\(place)")
                }
            case .failure(let failure):
                sockets[port] = .some(nil)
                logger.debug("cannot reserve published port \(port): \(String(cString: strerror(failure.code)))")
            }
        }
    }

    /// Reserves the occupied ports that are free now, and returns true if there was one.
    ///
    /// It leaves shared ports alone. They work already, and a DNS server that restarts needs its address again.
    mutating func reserveReleased() -> Bool {
        let earlier = occupied
        for port in earlier {
            if case .success(let socket) = Self.open(port, address) { keep(socket, for: port) }
        }
        return occupied != earlier
    }

    private mutating func keep(_ socket: Int32, for port: PublishedPort) {
        sockets[port] = .some(socket)
        if taken.removeValue(forKey: port) != nil { logger.notice("published port \(port) is available now") }
    }

    /// Releases all other ports.
    mutating func release(except ports: Set<PublishedPort>) {
        for (port, socket) in sockets where !ports.contains(port) {
            if let socket { close(socket) }
            sockets[port] = nil
        }
        taken = taken.filter { ports.contains($0.key) }
    }

    private struct Failure: Error { var code: Int32 }

    /// Binds IPv4 only, like the rules. Clients that try IPv6 first are refused at once and fall back to IPv4.
    private static func open(_ port: PublishedPort, _ address: in_addr_t) -> Result<Int32, Failure> {
        let isDatagram = port.transport == .udp
        let kind = Int32(isDatagram ? SOCK_DGRAM.rawValue : SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        let number = port.transport == .sctp ? Int32(IPPROTO_SCTP) : 0
        let descriptor = socket(AF_INET, kind, number)
        guard descriptor >= 0 else { return .failure(Failure(code: errno)) }
        var one: Int32 = 1
        if isDatagram {
            // Keep nothing that arrives before the rules are in place.
            setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &one, socklen_t(MemoryLayout<Int32>.size))
        } else {
            // Ignore closed connections on this port, but not other listeners.
            setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
        }
        var name = sockaddr_in()
        name.sin_family = sa_family_t(AF_INET)
        name.sin_port = port.number.bigEndian
        name.sin_addr = in_addr(s_addr: address)
        let bound = withUnsafePointer(to: &name) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        // Only a listening socket keeps other programs from listening.
        guard bound == 0, isDatagram || listen(descriptor, 1) == 0 else {
            let code = errno
            close(descriptor)
            return .failure(Failure(code: code))
        }
        return .success(descriptor)
    }
}
