/// The servers that a machine may reach while it is provisioned, in addition to the public internet and its network's allowances.
struct ProvisioningPermit: Codable, Sendable, Equatable {
    /// A mirror or a proxy.
    struct Server: Codable, Sendable, Equatable {
        var host: String
        var port: Int
        /// The IPv4 addresses of the host. The machine gets these from DNS, so that names and rules agree.
        var addresses: [String]
    }

    var servers: [Server] = []
    /// False if only the machine's own processes may use the permit, because its containers may belong to a stack.
    var coversContainers = true
}
