import Glibc
import IPAddresses

/// An IPv4 socket at which a program waits for clients.
struct ListeningSocket {
    let address: IPv4Address
    let port: UInt16

    /// Lists the TCP or UDP sockets in the network namespace of a process.
    ///
    /// - Parameter process: its folder in `/proc`.
    static func all(_ transport: PublishedPort.Transport, of process: String = "thread-self") -> [ListeningSocket] {
        guard transport != .sctp, let file = fopen("/proc/\(process)/net/\(transport.rawValue)", "re") else { return [] }
        defer { fclose(file) }
        var sockets: [ListeningSocket] = []
        var buffer = [CChar](repeating: 0, count: 512)
        while fgets(&buffer, Int32(buffer.count), file) != nil {
            let line = String(decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            if let socket = ListeningSocket(line, transport) { sockets.append(socket) }
        }
        return sockets
    }

    /// Parses a line of `/proc/net/tcp` or `/proc/net/udp`: number, local address, remote address, state (proc_net_tcp(5)).
    private init?(_ line: String, _ transport: PublishedPort.Transport) {
        let fields = line.split(separator: " ", maxSplits: 4)
        guard fields.count == 5, transport == .udp || fields[3] == "0A" else { return nil }
        let local = fields[1].split(separator: ":")
        guard local.count == 2, let address = UInt32(local[0], radix: 16), let port = UInt16(local[1], radix: 16) else {
            return nil
        }
        self.address = IPv4Address(UInt32(bigEndian: address))
        self.port = port
    }
}
