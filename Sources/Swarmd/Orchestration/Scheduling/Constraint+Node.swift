import DockerAPI
import IPAddresses
import SwarmModel

extension Constraint {
    /// Returns true if the node satisfies the constraint. A missing label counts as empty. No node satisfies an unknown key.
    public func holds(for node: Node) -> Bool {
        switch subject {
        case .id: holds(forValue: node.id)
        case .hostname: holds(forValue: node.description.hostname ?? "")
        case .role: holds(forValue: node.role.rawValue)
        case .os: holds(forValue: node.description.platform?.os ?? "")
        case .architecture: holds(forArchitecture: node.description.platform?.architecture ?? "")
        case .address: holds(forAddress: node.address)
        case .label(let name): holds(forValue: node.spec.labels?[name] ?? "")
        case .engineLabel(let name): holds(forValue: node.description.engine?.labels?[name] ?? "")
        case .unknown: false
        }
    }

    private func holds(forArchitecture present: String) -> Bool {
        (Platform.architecture(present.lowercased()) == Platform.architecture(value.lowercased())) == isEqual
    }

    private func holds(forAddress present: String) -> Bool {
        guard let prefix = IPPrefix(value) ?? IPAddress(value).map({ IPPrefix($0) }) else { return false }
        return (IPAddress(present).map(prefix.contains) ?? false) == isEqual
    }
}

/// Maps processor names to those that Docker uses.
enum Platform {
    static func architecture(_ name: String) -> String {
        switch name {
        case "x86_64": "amd64"
        case "aarch64": "arm64"
        default: name
        }
    }
}
