import Glibc
import IPAddresses
import NIOCore
import SwarmModel

/// Reads the host's DNS servers from `/etc/resolv.conf` (resolv.conf(5)).
public enum ResolverFile {
    /// The same limit as the host's own resolver.
    static let limit = 3
    /// The largest part of a file that is read, in bytes.
    private static let size = 65536

    /// Returns the servers in their order, or none if the file cannot be read.
    ///
    /// - Parameter own: this node's overlay addresses. They are skipped, because queries to them would loop.
    public static func servers(path: String = "/etc/resolv.conf", except own: Set<IPv4Address> = []) -> [SocketAddress] {
        guard let file = fopen(path, "re") else { return [] }
        defer { fclose(file) }
        let bytes = [UInt8](unsafeUninitializedCapacity: size) { buffer, count in count = fread(buffer.baseAddress, 1, size, file)
        }
        return servers(in: String(decoding: bytes, as: UTF8.self), except: own)
    }

    /// Returns the host's IPv4 servers, without those on the host's loopback interface.
    public static func remoteServers() -> [IPv4Address] {
        servers().compactMap { $0.ipAddress.flatMap { IPv4Address($0) } }.filter { !IPAddress($0).isLoopback }
    }

    static func servers(in text: String, except own: Set<IPv4Address> = []) -> [SocketAddress] {
        let addresses: [String] = text.split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.split { $0 == " " || $0 == "\t" }
            // A comment starts in the first column.
            return words.count > 1 && words[0] == "nameserver" && line.first == "n" ? String(words[1]) : nil
        }
        return servers(at: addresses, except: own)
    }

    /// Returns the servers that a resolver would use if its file had these addresses.
    static func servers(at addresses: [String], except own: Set<IPv4Address>) -> [SocketAddress] {
        var servers: [SocketAddress] = []
        for text in addresses {
            if let address = IPv4Address(text), own.contains(address) { continue }
            guard let server = server(text), !servers.contains(server) else { continue }
            servers.append(server)
        }
        return Array(servers.prefix(limit))
    }

    /// Parses an IPv4 or IPv6 address, also with an interface (`fe80::1%eth0`). Returns nil if it is invalid or the interface
    /// does not exist.
    public static func server(_ address: String) -> SocketAddress? { try? SocketAddress(ipAddress: address, port: 53) }
}
