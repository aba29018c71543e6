import Foundation
import Glibc
import IPAddresses
import MachineHost
import MachineModel

/// This host's network interfaces.
enum HostInterfaces {
    static func subnets() -> [IPv4Subnet] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [] }
        defer { freeifaddrs(list) }
        var found: [IPv4Subnet] = []
        var next = list
        while let entry = next?.pointee {
            if let address = ipv4(entry.ifa_addr), let mask = ipv4(entry.ifa_netmask) {
                found.append(IPv4Subnet(host: address, prefix: mask.nonzeroBitCount))
            }
            next = entry.ifa_next
        }
        return found
    }

    static func exists(index: UInt32) -> Bool {
        var name = [CChar](repeating: 0, count: Int(IF_NAMESIZE))
        return if_indextoname(index, &name) != nil
    }

    /// A route to a subnet, for example through a VPN.
    struct Route: Equatable {
        var interface: String
        var destination: IPv4Subnet
    }

    /// This host's IPv4 routes.
    static func routes() -> [Route] { routes(in: String(kernelFile: "/proc/net/route")) }

    static func routes(in table: String) -> [Route] {
        table.split(separator: "\n").compactMap { KernelRoute(line: $0) }.map {
            Route(interface: $0.interface, destination: IPv4Subnet(host: $0.destination.base, prefix: $0.destination.length))
        }
    }

    private static func ipv4(_ address: UnsafeMutablePointer<sockaddr>?) -> UInt32? {
        guard let address, address.pointee.sa_family == sa_family_t(AF_INET) else { return nil }
        return address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) {
            UInt32(bigEndian: $0.pointee.sin_addr.s_addr)
        }
    }
}
