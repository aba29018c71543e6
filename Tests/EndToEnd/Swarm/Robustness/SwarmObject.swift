import Foundation

/// An object that clients change: a config, a service or a node. Its label `value` contains the last value written.
struct SwarmObject: Hashable, Sendable, CustomStringConvertible {
    enum Kind: String {
        case configs, services, nodes
    }

    let kind: Kind
    let name: String

    /// The names contain hyphens, so that they are no prefixes of IDs: those also identify objects.
    static let all = [
        SwarmObject(kind: .configs, name: "config-1"), SwarmObject(kind: .configs, name: "config-2"),
        SwarmObject(kind: .services, name: "service-1"), SwarmObject(kind: .services, name: "service-2"),
        SwarmObject(kind: .nodes, name: "node-1"), SwarmObject(kind: .nodes, name: "node-2"),
    ]

    /// The path in the Engine API, such as `/configs/config-1`.
    var description: String { "/\(kind.rawValue)/\(name)" }
    /// Nodes exist from the beginning, without the label.
    var initial: Register { kind == .nodes ? Register(value: 0, keepsBase: true) : Register() }

    /// Reads value and version from the API's representation.
    func observed(in json: String) throws -> Operation.Action {
        let object = try Self.parse(json)
        let version = (object["Version"] as? [String: Any])?["Index"] as? UInt64
        let labels = (object["Spec"] as? [String: Any])?["Labels"] as? [String: String]
        return .read(labels?["value"].flatMap(Int.init) ?? 0, version: version ?? 0)
    }

    /// Returns the spec of a new object.
    func spec(_ value: Int) throws -> String {
        let container: [String: Any] = ["Image": "busybox", "Command": ["sh", "-c", "trap exit TERM; sleep 100000 & wait"]]
        let content: [String: Any] = kind == .services ? ["TaskTemplate": ["ContainerSpec": container]] : ["Data": "YQ=="]
        return try text(of: content.merging(["Name": name]) { $1 }, with: value)
    }

    /// Returns the spec that changes only the value of an object, which the API represented as `json`.
    func spec(_ value: Int, changing json: String) throws -> String {
        try text(of: Self.parse(json)["Spec"] as? [String: Any] ?? [:], with: value)
    }

    /// The value also determines the number of a service's replicas.
    private func text(of spec: [String: Any], with value: Int) throws -> String {
        var spec = spec
        spec["Labels"] = ["value": "\(value)"]
        if kind == .services { spec["Mode"] = ["Replicated": ["Replicas": 1 + value % 3]] }
        return String(decoding: try JSONSerialization.data(withJSONObject: spec), as: UTF8.self)
    }

    private static func parse(_ json: String) throws -> [String: Any] {
        try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [String: Any] ?? [:]
    }
}
