import DockerAPI
import Foundation
import MachineModel

/// The servers outside of a closed lab that its machines have tried to reach. They often explain a failure.
public struct Refusals: Sendable, Equatable {
    /// In order, as `HOST:PORT`, or as a name if the machine only looked it up.
    public private(set) var destinations: [String] = []

    private static let mostShown = 12

    public init() {}

    /// Asks the lab's network. Finds none if that is open, or does not answer.
    public init(of lab: Workspace, since: Date) async {
        guard let network = lab.closedNetwork, let found = try? await lab.fleet.networks.refusals(in: network, since: since),
            !found.isEmpty
        else {
            return
        }
        let ownNames = Set(await lab.services().flatMap(Self.names) + lab.topology.machines.map { $0.name.lowercased() })
        destinations = found.compactMap { refusal in
            switch refusal {
            case .port(let host, let number): "\(host):\(number)"
            case .name(let name): Self.isOutside(name, besides: ownNames) ? name : nil
            }
        }.sorted()
    }

    package mutating func add(_ other: Refusals) { destinations = Set(destinations + other.destinations).sorted() }

    /// A sentence with the destinations and the option; nil if there are none.
    public var note: String? {
        guard !destinations.isEmpty else { return nil }
        let shown = destinations.prefix(Self.mostShown)
        let rest = destinations.count > shown.count ? " and \(destinations.count - shown.count) more" : ""
        let refused = "The lab's closed network has refused connections to \(shown.joined(separator: ", "))\(rest)"
        // A name without a dot is most likely a service that is missing.
        guard let example = shown.first(where: { $0.contains(":") }) ?? shown.first(where: { $0.contains(".") }) else {
            return refused
        }
        return "\(refused). To permit one, add --allow \(example), or \"allow\" in a lab file"
    }

    /// Engines pass on the name of a service that has no task yet, and ask Docker Hub for an image that the registry lacks.
    private static func isOutside(_ name: String, besides ownNames: Set<String>) -> Bool {
        let name = name.trimmingPrefix("tasks.")
        let labels = name.split(separator: ".").map(String.init)
        // A service also has the name SERVICE.NETWORK, and the networks of stacks contain an underscore.
        let isService =
            ownNames.contains(String(name)) || ownNames.contains(labels.first ?? "") && labels.count == 2 && name.contains("_")
        return !isService && labels.suffix(2) != ["docker", "io"]
    }

    private static func names(of service: SwarmService) -> [String] {
        let aliases = (service.spec.taskTemplate.networks ?? []).flatMap { $0.aliases ?? [] }
        return ([service.spec.name ?? ""] + aliases).map { $0.lowercased() }
    }
}
