import MachineModel

public struct TopologyMachine: Sendable {
    public enum Role: String, Sendable, CaseIterable {
        case manager, worker
        /// Not added to the swarm by `lab up`; the steps decide.
        case none
    }
    public enum Availability: String, Sendable, CaseIterable { case active, pause, drain }
    /// The command that creates the machine.
    public enum Creation: String, Sendable, CaseIterable {
        case up
        /// A step of the lab, with `docker-machine create`. `lab down` removes the machine, too.
        case steps
    }

    /// Memory, disk, driver and engine options. See also ``Topology/request(for:in:)``.
    public var request: CreateRequest
    public var role: Role
    /// Labels of the swarm node.
    public var labels: [String: String] = [:]
    public var availability = Availability.active
    public var creation = Creation.up
    /// The group whose settings the machine inherits.
    public var group: String?
    /// True installs Docker in a cloud image although the machine has no role.
    var asksForEngine = false
    /// The line of the lab file that describes the machine.
    public var line = 1

    public init(name: String, role: Role = .worker) {
        request = CreateRequest(name: name)
        self.role = role
    }

    public var name: String { request.name }
}
