import DockerAPI
import SwarmModel

/// An object that users can name by its ID, its name or an ID prefix.
protocol Named: Sendable {
    var id: String { get }
    var name: String { get }
}

extension Service: Named {}
extension TaskRecord: Named {}
extension TaskData: Named {}

/// Finds objects by ID, name or ID prefix, in this order, as everywhere in the Engine API.
enum Lookup {
    /// - Parameter noun: the object's kind, for messages.
    /// - Throws: status 404 if nothing matches, and 400 if the name is ambiguous.
    static func find<Value: Named>(
        _ noun: String, _ name: String, in all: [Versioned<Value>]
    ) throws(APIError) -> Versioned<Value> {
        if let exact = all.first(where: { $0.value.id == name }) { return exact }
        let named = all.filter { $0.value.name == name }
        let found = named.isEmpty && !name.isEmpty ? all.filter { $0.value.id.hasPrefix(name) } : named
        guard let first = found.first else { throw APIError(404, "\(noun) \(name) not found") }
        guard found.count == 1 else { throw APIError(400, "\(noun) \(name) is ambiguous (\(found.count) matches found)") }
        return first
    }
}

extension ClusterState {
    func service(_ name: String) throws(APIError) -> Versioned<Service> { try Lookup.find("service", name, in: livingServices) }

    func network(_ name: String) throws(APIError) -> Versioned<Network> {
        try Lookup.find("network", name, in: networks.inOrder)
    }

    /// Unlike other names, those of secrets and configs match in any case.
    func data(_ kind: TaskData.Kind, _ name: String) throws(APIError) -> Versioned<TaskData> {
        let (all, key) = (data(kind), name.lowercased())
        let isExact = all.contains { $0.value.id == name || $0.value.name == name }
        if !isExact, let found = all.first(where: { $0.value.name.lowercased() == key }) { return found }
        return try Lookup.find(kind.noun, name, in: all)
    }
}
