import MachineModel
import Yams

/// Checks that the addresses and subnets in a lab file fit together.
struct AddressPlan {
    let machines: [(machine: TopologyMachine, node: Node)]
    let findings: Findings

    /// Returns the subnet of the machines. Without `network`, it is the /24 of the first `ip`.
    func check(in written: MachineSubnet?) -> MachineSubnet? {
        let network = written ?? machines.lazy.compactMap(\.machine.request.address).first.flatMap(Self.subnet(around:))
        var (owners, cards) = ([String: String](), [NetworkCard]())
        for (machine, node) in machines {
            let request = machine.request
            if let address = request.address, let network, !network.canHold(address) {
                findings.error(
                    node,
                    "machine \"\(machine.name)\" cannot have the address \(address) in \(network), whose first part is this computer's; "
                        + "choose another \"ip\" or \"network\"")
            }
            for address in request.fixedAddresses {
                guard let other = owners.updateValue(machine.name, forKey: address) else { continue }
                findings.error(node, "machines \"\(other)\" and \"\(machine.name)\" have the same address \(address)")
            }
            if let problem = NetworkCard.problem(with: request.cards, besides: network)
                ?? conflict(of: request.cards, with: cards)
            {
                findings.error(node, "\"networks\" of machine \"\(machine.name)\": \(problem)")
                return network
            }
            cards += request.cards
        }
        return network
    }

    private func conflict(of new: [NetworkCard], with known: [NetworkCard]) -> String? {
        for card in new {
            guard let other = known.first(where: { $0.subnet.block.overlaps(card.subnet.block) }) else { continue }
            if other.subnet != card.subnet { return NetworkCard.problem(with: [other, card], besides: nil) }
            if other.mtu != card.mtu { return "\(card.subnetText) has the MTU \(other.mtu) on another machine" }
        }
        return nil
    }

    private static func subnet(around address: String) -> MachineSubnet? {
        try? MachineSubnet(address.split(separator: ".").dropLast().joined(separator: ".") + ".1/24")
    }
}

extension CreateRequest {
    /// The addresses that were chosen for the machine's cards.
    package var fixedAddresses: [String] { ([address] + cards.map(\.address)).compactMap(\.self) }
}
