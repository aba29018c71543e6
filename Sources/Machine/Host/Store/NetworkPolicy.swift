import Foundation
import MachineModel

/// The rules of a closed network, in `<store>/closed/NETWORK/policy.json`. A network of the store is closed as long as that file exists.
public struct NetworkPolicy: Codable, Sendable, Equatable {
    /// The name of the lab whose machines are on the network.
    public var owner: String
    public var allowed: [Allowance]
    /// The registries besides Docker Hub from which the host fetches images for the machines, as `HOST[:PORT]`.
    public var registries: [String] = []
    /// The files of Docker and Podman with the logins that the host uses there.
    public var loginFiles: [String] = []
    /// True for a third-party lesson, which gets neither the mirror's login nor private package mirrors. Nil in files of 9c9f9315.
    public var isUntrusted: Bool?
    /// The addresses of the allowed names when the network was closed. Machines get these, so that names and rules agree.
    package var addresses: [String: [String]] = [:]

    public init(owner: String, allowed: [Allowance]) {
        self.owner = owner
        self.allowed = allowed
    }

    /// The names of the ``registries``, without their ports.
    package var registryNames: Set<String> { Set(registries.map { String($0.prefix { $0 != ":" }) }) }
}

extension MachineStore {
    private var closedNetworks: URL { root.appending(path: "closed") }

    package var closedNetworkNames: [String] { (try? FileManager.default.contentsOfDirectory(atPath: closedNetworks.path)) ?? [] }

    package func folder(ofClosedNetwork name: String) -> URL { closedNetworks.appending(path: name) }

    private func policyFile(of network: String) -> URL { folder(ofClosedNetwork: network).appending(path: "policy.json") }

    package func isClosed(network: String) -> Bool { FileManager.default.fileExists(atPath: policyFile(of: network).path) }

    /// Returns nil if the network is open.
    package func policy(of network: String) throws -> NetworkPolicy? {
        guard isClosed(network: network) else { return nil }
        do { return try JSONDecoder().decode(NetworkPolicy.self, from: Data(contentsOf: policyFile(of: network))) } catch {
            throw MachineError.failed("cannot read \(policyFile(of: network).path): delete it, and bring its lab up again")
        }
    }

    /// Returns the policy for the machine with an address; nil if its network is open.
    package func policy(ofMachineAt address: String) -> NetworkPolicy? {
        let driver = names().lazy.compactMap { try? load($0).driver }.first { $0.ipAddress == address }
        return try? driver?.network.flatMap(policy(of:))
    }

    package func save(_ policy: NetworkPolicy, of network: String) throws {
        try Self.makeFolder(folder(ofClosedNetwork: network))
        try JSONEncoder().encode(policy).writePrivately(to: policyFile(of: network))
    }

    /// Returns the name of a lab's closed network, which need not exist in libvirt; nil if the lab is open.
    package func closedNetwork(of owner: String) -> String? {
        closedNetworkNames.first { (try? policy(of: $0))?.owner == owner }
    }

    /// Forgets the policy of a lab's network, unless a machine is still on it.
    package func removeUnusedPolicy(of owner: String) throws {
        guard let network = closedNetwork(of: owner), !usedNetworks.contains(network) else { return }
        try FileManager.default.removeItem(at: folder(ofClosedNetwork: network))
    }
}
