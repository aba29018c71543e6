import IPAddresses
import SwarmModel

/// UDP entries of connection tracking that a change of the rules has made wrong.
///
/// The kernel forwards datagrams from one source port to the same destination until they pause for half a minute. TCP
/// connections to a task that is gone hang until their client gives up, as they do in Docker's routing mesh.
struct StaleFlows: Sendable, Equatable {
    /// Tasks that must not receive new datagrams.
    var destinations: Set<IPv4Address> = []
    /// Virtual addresses that have a destination now. Earlier datagrams to them were not translated.
    var virtualIPs: Set<IPv4Address> = []
    /// UDP ports that have a destination now.
    var ports: Set<UInt16> = []

    var isEmpty: Bool { self == StaleFlows() }

    init() {}

    init(from old: Destinations, to new: Destinations) {
        destinations = old.ready.subtracting(new.ready)
        virtualIPs = new.virtualIPs.subtracting(old.virtualIPs)
        ports = new.ports.subtracting(old.ports)
    }

    /// The destinations that the rules lead to.
    struct Destinations: Sendable, Equatable {
        var ready: Set<IPv4Address> = []
        var virtualIPs: Set<IPv4Address> = []
        var ports: Set<UInt16> = []

        init() {}

        init(_ input: RuleInput, occupied: Set<PublishedPort>) {
            for network in input.networks {
                for service in network.services where !service.ready.isEmpty {
                    ready.formUnion(service.ready)
                    if let address = service.virtualIP { virtualIPs.insert(address) }
                    guard network.assignment.isIngress else { continue }
                    for port in service.ports.compactMap(PublishedPort.init)
                    where port.transport == .udp && !occupied.contains(port) { ports.insert(port.number) }
                }
            }
        }
    }
}
