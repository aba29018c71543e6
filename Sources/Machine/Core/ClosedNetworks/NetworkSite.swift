import MachineModel

/// The facts about a closed network that only libvirt knows. Commands record them for its ``NetworkGuard``.
struct NetworkSite: Codable, Equatable {
    /// The index of the network's bridge. Unlike its name, the kernel does not give it to a later one.
    var bridge: UInt32
    /// The indexes of the bridges behind the store's further network cards.
    var privateBridges: [UInt32]
    var gateway: String
    /// The subnet, such as `192.168.99.0/24`.
    var subnet: String
    /// The addresses of the machines, by their names in lower case.
    var machines: [String: String]
    var registryPorts: [Int]
    /// Identifies the build of `machine` that the guard has to be.
    var program: String

    /// The name of the network's table in nftables.
    var table: String { "swarmlab_closed_\(bridge)" }
}
