import Foundation
import MachineHost
import MachineModel

/// Closes and opens the machines' networks.
public protocol NetworkControl: Sendable {
    /// Closes a network, or changes its policy. It need not exist yet.
    ///
    /// - Parameter members: the machines that may be on it already.
    func close(network: String, of members: [String], with policy: NetworkPolicy) async throws

    /// Restores the rules and the guard of a closed network if they are gone.
    func verify(network: String) async throws

    func open(network: String) async throws

    /// Returns what the machines of a closed network have tried to reach since an instant.
    func refusals(in network: String, since: Date) async throws -> Set<Refusal>
}
