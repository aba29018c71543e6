import DockerAPIServer
import IPAddresses

extension Engine {
    /// Puts the host's address in published ports that listen on all addresses. Clients cannot know on which host they are.
    ///
    /// - Parameter field: the name of the address: `IP` in lists, `HostIp` in inspections.
    func addressed(_ ports: [JSONValue], field: String) -> [JSONValue] {
        // The engine lists such a port twice, for IPv4 and IPv6.
        var seen: Set<String> = []
        return ports.map { port in
            var port = port
            if let address = port[field]?.string, address.isEmpty || IPAddress(address)?.bytes.allSatisfy({ $0 == 0 }) == true {
                port[field] = .string(ip)
            }
            return port
        }.filter { seen.insert($0.text).inserted }
    }
}
