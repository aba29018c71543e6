import Foundation
import MachineHost
import MachineModel
import Processes

/// The disk from which cloud-init learns who a machine is (its data source NoCloud).
///
/// This program's part is a boot hook in the vendor data. So the user's data stay as they are, and none of their keys can replace it.
struct CloudSeed {
    let configuration: DriverConfiguration
    let subnet: MachineSubnet
    let publicKey: String
    let userData: UserData?

    /// Returns the content of each file. cloud-init reads YAML, which includes JSON.
    func files() throws -> [String: Data] {
        func json(_ object: [String: Any]) throws -> Data {
            try JSONSerialization.data(withJSONObject: object, options: [.sortedKeys, .withoutEscapingSlashes])
        }
        let name = configuration.machineName
        let hook = ShellScript(PackageResources.first_boot_sh).text(with: [
            configuration.sshUser, publicKey.trimmingCharacters(in: .whitespacesAndNewlines),
            ProvisioningScript.hostsLine(name, address: configuration.ipAddress), "\(configuration.disks?.count ?? 0)",
            ([configuration.macAddress ?? ""] + (configuration.cards ?? []).map(\.mac)).joined(separator: " "),
        ])
        return [
            "meta-data": try json(["instance-id": configuration.domainUUID ?? name, "local-hostname": name]),
            "network-config": try json(["version": 1, "config": cards]),
            "vendor-data": Data("#cloud-boothook\n#!/bin/sh\n\(hook)\n".utf8),
            "user-data": try userData?.content() ?? Data("#cloud-config\n{}\n".utf8),
        ]
    }

    /// The cards have fixed addresses, because a lease would expire in a checkpoint. Their names are those of the guest image.
    private var cards: [[String: Any]] {
        let gateway = subnet.gateway.description
        let first: [String: Any] = [
            "type": "static", "address": "\(configuration.ipAddress)/\(subnet.block.length)", "gateway": gateway,
            "dns_nameservers": [gateway],
        ]
        let further = (configuration.cards ?? []).enumerated().map { index, card -> [String: Any] in
            [
                "type": "physical", "name": "eth\(index + 1)", "mac_address": card.mac, "mtu": card.mtu,
                "subnets": [["type": "static", "address": "\(card.address ?? "")/\(card.subnet.block.length)"]],
            ]
        }
        return [["type": "physical", "name": "eth0", "mac_address": configuration.macAddress ?? "", "subnets": [first]]] + further
    }

    /// Writes the disk into a new private folder, and returns its path.
    func write(in work: URL) async throws -> URL {
        let (content, disk) = (work.appending(path: "files"), work.appending(path: "seed.iso"))
        try MachineStore.makeFolder(content)
        for (name, data) in try files() { try data.writePrivately(to: content.appending(path: name)) }
        try await Command("xorriso", ["-as", "mkisofs", "-quiet", "-J", "-R", "-V", "cidata", "-o", disk.path, content.path])
            .output()
        return disk
    }
}
