import Foundation

/// A store's names in libvirt, which all users and stores of a host share.
///
/// Only root's own store uses the machines' names as they are. Others add the user, the instance or both: `n1@alice`, `n1@job7`,
/// `n1@alice.job7`.
package struct LibvirtNames: Sendable, Equatable {
    /// The name of root's lab network, with which those of all others begin.
    package static let baseNetwork = "swarmlab"

    private let suffix: String

    /// - Parameters:
    ///   - user: nil for root.
    ///   - instance: nil for the user's own store.
    init(user: String?, instance: String?) {
        let parts = [user, instance].compactMap(\.self)
        suffix = parts.isEmpty ? "" : "@" + parts.joined(separator: ".")
    }

    /// The name of a machine's domain and of its disk. Machine names cannot contain `@`.
    package func domain(_ machine: String) -> String { machine + suffix }

    /// Names for a machine's address reservation, which is also its DNS name. Only on shared networks the first one may be taken.
    package func reservations(_ machine: String) -> [String] {
        let other = domain(machine).replacing("@", with: "-").replacing(".", with: "-")
        return other == machine ? [machine] : [machine, other]
    }

    /// The lab network, in which each machine has only its short name.
    package var network: String { Self.baseNetwork + suffix }

    /// The network of open machines if the lab network was closed for the lab that was alone on it.
    var openNetwork: String { "\(network)+open" }

    /// The network of a lab that is closed from its beginning.
    package func closedNetwork(of lab: String) -> String { "\(network)+closed-\(lab)" }

    /// The beginning of the names of the networks behind further cards.
    package var privateNetworkPrefix: String { "\(network)+private-" }

    /// Returns true for the lab network, and for those of the store's other subnets.
    package func owns(network name: String) -> Bool { name == network || name.hasPrefix("\(network)+") }

    /// The network for a new machine, which must reach the store's existing ones. The first release put all users' machines on root's
    /// network.
    ///
    /// - Parameter used: the networks of the existing machines.
    package func network(besides used: Set<String>) -> String {
        !used.contains(network) && used.contains(Self.baseNetwork) ? Self.baseNetwork : network
    }

    /// This user's name for ``init(user:instance:)``.
    static let currentUser: String? = {
        guard geteuid() != 0 else { return nil }
        // Names from directories can contain other characters, such as `\`.
        let name = NSUserName().filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
        return name.isEmpty ? "\(geteuid())" : name
    }()
}
