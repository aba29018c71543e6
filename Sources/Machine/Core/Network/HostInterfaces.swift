import Foundation
import Glibc
import IPAddresses
import MachineHost
import MachineModel

/// This host's network interfaces.
enum HostInterfaces {
    static func subnets() -> [MachineSubnet] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [] }
        defer { freeifaddrs(list) }
        var found: [MachineSubnet] = []
        var next = list
        while let entry = next?.pointee {
            if let address = ipv4(entry.ifa_addr), let mask = ipv4(entry.ifa_netmask) {
                found.append(MachineSubnet(gateway: IPv4Address(address), length: mask.nonzeroBitCount))
            }
            next = entry.ifa_next
        }
        return found
    }

    static func exists(index: UInt32) -> Bool {
        var name = [CChar](repeating: 0, count: Int(IF_NAMESIZE))
        return if_indextoname(index, &name) != nil
    }

    /// This host's IPv4 routes.
    static func routes() -> [KernelRoute] { routes(in: String(kernelFile: "/proc/net/route")) }

    static func routes(in table: String) -> [KernelRoute] { table.split(separator: "\n").compactMap { KernelRoute(line: $0) } }

    /// The destinations of the host's unicast routes in all routing tables. VPNs often have a table of their own.
    static func routedBlocks() -> [IPv4Block] { routedBlocks(inTrie: String(kernelFile: "/proc/net/fib_trie")) }

    /// In the kernel's listing, a line `|-- ADDRESS` precedes a line `/LENGTH SCOPE TYPE` for each of its routes.
    static func routedBlocks(inTrie trie: String) -> [IPv4Block] {
        var blocks: [IPv4Block] = []
        var address: Substring = ""
        for words in trie.split(separator: "\n").map({ $0.split(separator: " ") }) where words.count >= 2 {
            if words[0] == "|--" {
                address = words[1]
            } else if words.contains("UNICAST"), let block = IPv4Block("\(address)\(words[0])") {
                blocks.append(block)
            }
        }
        return blocks
    }

    private static func ipv4(_ address: UnsafeMutablePointer<sockaddr>?) -> UInt32? {
        guard let address, address.pointee.sa_family == sa_family_t(AF_INET) else { return nil }
        return address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) {
            UInt32(bigEndian: $0.pointee.sin_addr.s_addr)
        }
    }
}
