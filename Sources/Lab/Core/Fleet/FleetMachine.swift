import MachineModel

/// The current state of a machine.
public struct FleetMachine: Sendable, Equatable {
    public var name: String
    /// Distinguishes a machine from an earlier one with the same name; nil for drivers without such an ID.
    public var id: String?
    /// Nil if the store has an entry, but the virtual machine no longer exists.
    public var state: MachineState?
    /// The IPv4 address; nil unless the machine is running.
    public var address: String?
    /// `tcp://ADDRESS:2376`; nil unless the machine is running.
    public var url: String?
    /// The libvirt network; nil for other hosts.
    public var network: String?
    /// The address that the machine has whenever it runs.
    public var reservedAddress: String?
    /// The subnet of ``network``, with the host's address.
    public var subnet: String?
    /// The addresses of `eth1` and so on.
    public var furtherAddresses: [String] = []
    /// Nil for a machine of the guest image.
    public var system: SystemConfiguration?

    public init(
        name: String, id: String? = nil, state: MachineState?, address: String? = nil, url: String? = nil, network: String? = nil
    ) {
        self.name = name
        self.id = id
        self.state = state
        self.address = address
        self.url = url
        self.network = network
    }

    /// The state in docker-machine's wording.
    public var stateName: String { state?.rawValue ?? "Not Found" }
}
