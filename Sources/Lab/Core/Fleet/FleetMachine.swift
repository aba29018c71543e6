import LabFile
import MachineModel

/// The current state of a machine.
public struct FleetMachine: Sendable, Equatable {
    /// The answer to the question about a machine's state.
    public enum Presence: Sendable, Equatable {
        case present(MachineState)
        /// The store has an entry, but the machine and its disk are proved to be gone.
        case absent
        /// The question has failed, for this reason. Nothing may be repaired or removed because of that.
        case unknown(String)
    }

    public var name: String
    /// Distinguishes a machine from an earlier one with the same name; nil for drivers without such an ID.
    public var id: String?
    public var presence: Presence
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
    /// True if a fault pauses or stalls the machine. Only ``Workspace/machines()`` knows.
    public var isHeld = false

    public init(
        name: String, id: String? = nil, state: MachineState?, address: String? = nil, url: String? = nil, network: String? = nil
    ) {
        self.name = name
        self.id = id
        self.presence = state.map(Presence.present) ?? .absent
        self.address = address
        self.url = url
        self.network = network
    }

    /// Nil only for a machine that is ``Presence/absent``.
    public var state: MachineState? {
        get {
            switch presence {
            case .present(let state): state
            case .absent: nil
            case .unknown: .error
            }
        }
        set { presence = newValue.map(Presence.present) ?? .absent }
    }

    /// The reason why the state is unknown.
    public var problem: String? {
        guard case .unknown(let reason) = presence else { return nil }
        return reason
    }

    /// The addresses of all NICs, also while the machine is off.
    var allAddresses: [String] { [reservedAddress].compactMap(\.self) + furtherAddresses }

    /// The state in docker-machine's wording.
    public var stateName: String { state?.rawValue ?? "Not Found" }
}

extension [FleetMachine] {
    /// Returns the machines with these names.
    ///
    /// - Throws: ``LabError`` if the state of one is unknown.
    package func known(among names: some Collection<String>) throws -> [FleetMachine] {
        let chosen = filter { names.contains($0.name) }
        for machine in chosen {
            if let problem = machine.problem { throw LabError("the state of machine \"\(machine.name)\" is unknown: \(problem)") }
        }
        return chosen
    }
}
