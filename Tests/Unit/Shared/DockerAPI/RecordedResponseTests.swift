import Checkout
import DockerAPI
import Foundation
import Testing

/// Decodes responses of a real engine (`scripts/generate/engine-responses`) and encodes them again. Nothing may get lost or change, except
/// what the types leave out on purpose.
@Suite struct RecordedResponseTests {
    @Test func `nodes survive a round trip`() throws { try check([SwarmNode].self, "nodes") }
    @Test func `services survive a round trip`() throws { try check([SwarmService].self, "services") }
    @Test func `tasks survive a round trip`() throws { try check([SwarmTask].self, "tasks") }
    @Test func `secrets survive a round trip`() throws { try check([SwarmData].self, "secrets") }
    @Test func `configs survive a round trip`() throws { try check([SwarmData].self, "configs") }
    @Test func `the swarm survives a round trip`() throws { try check(Swarm.self, "swarm") }
    @Test func `events survive a round trip`() throws {
        try check([EventMessage].self, "events", without: ["status", "id", "from"])  // deprecated
    }

    @Test func `overlay networks survive a round trip`() throws {
        // The gateway adds the containers.
        try check([NetworkResource].self, "networks", without: ["Containers"]) { $0["Driver"] as? String == "overlay" }
        try check(NetworkResource.self, "network", without: ["Containers"])
    }

    @Test func `the swarm in the engine's information survives a round trip`() throws {
        struct Info: Codable {
            var swarm: SwarmInfo
            enum CodingKeys: String, CodingKey { case swarm = "Swarm" }
        }
        let info = try JSONDecoder().decode(Info.self, from: recorded("info"))
        let expected = try #require(try object(recorded("info")) as? [String: Any])["Swarm"]
        #expect(differences(expected, try object(JSONEncoder().encode(info.swarm))) == [])
    }

    @Test func `the engine's version is read`() throws {
        let version = try JSONDecoder().decode(EngineVersion.self, from: recorded("version"))
        #expect(version.version.hasPrefix("26.1"))
    }

    // MARK: - Comparison

    private func check<Value: Codable>(
        _ type: Value.Type, _ name: String, without ignored: Set<String> = [],
        where isIncluded: ([String: Any]) -> Bool = { _ in true }
    ) throws {
        var expected = try object(recorded(name))
        if let list = expected as? [[String: Any]] { expected = list.filter(isIncluded) }
        let value = try JSONDecoder().decode(type, from: JSONSerialization.data(withJSONObject: expected))
        let differences = differences(expected, try object(JSONEncoder().encode(value)), ignoring: ignored)
        #expect(differences == [])
    }

    private func recorded(_ name: String) throws -> Data {
        try Data(contentsOf: Checkout.file("Tests/Unit/Shared/DockerAPI/Recorded/\(name).json"))
    }

    private func object(_ data: Data) throws -> Any { try JSONSerialization.jsonObject(with: data) }

    /// Returns the paths at which two JSON values differ.
    private func differences(
        _ expected: Any?, _ actual: Any?, at path: String = "", ignoring ignored: Set<String> = []
    ) -> [String] {
        switch (expected, actual) {
        case (let expected as [String: Any], let actual as [String: Any]):
            return Set(expected.keys).union(actual.keys).subtracting(ignored).sorted().flatMap { key in
                differences(expected[key], actual[key], at: "\(path).\(key)")
            }
        case (let expected as [Any], let actual as [Any]) where expected.count == actual.count:
            return zip(expected, actual).enumerated().flatMap { index, pair in
                differences(pair.0, pair.1, at: "\(path)[\(index)]", ignoring: ignored)
            }
        case (let expected as NSObject, let actual as NSObject) where expected == actual: return []
        case (is NSNull, nil): return []  // the same for clients
        default: return ["\(path): \(expected ?? "missing") became \(actual ?? "missing")"]
        }
    }
}
