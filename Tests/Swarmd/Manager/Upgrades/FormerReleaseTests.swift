import Checkout
import Foundation
import SwarmModel
import SwarmRPC
import SwarmStore
import SwiftProtobuf
import Testing

@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmNodeRuntime

/// Recorded output of former releases, which this one must understand: a backup of a swarm, the record of a node's membership, and the
/// messages between nodes.
@Suite struct FormerReleaseTests {
    private static let releases = ["d5fae4e", "0.1.0", "03b500b", "483fc378", "19af1a04"]

    private func file(_ name: String) -> URL {
        Checkout.file("Tests/Swarmd/Manager/Upgrades/Recorded/\(name)")
    }

    // MARK: The store

    @Test(arguments: releases) func `no object and no field of a former release is lost`(_ release: String) async throws {
        let store = InMemoryStore()
        try await RestoredSwarm(path: file("\(release).backup").path, unlockKey: nil).fill(store)
        var state = ClusterState()
        for entry in try await store.read(prefix: "").entries {
            state.apply(.put(entry))
            if let written = try rewritten(entry) { #expect(try text(written) == text(entry.value), "\(entry.key)") }
        }
        #expect(state.unreadable == [:])
        #expect(state.cluster != nil && !state.nodes.isEmpty && !state.services.isEmpty && !state.networks.isEmpty)
    }

    @Test(arguments: ["d5fae4e", "03b500b", "483fc378", "19af1a04"]) func `a node remembers its membership`(_ release: String)
        throws
    {
        let data = try Data(contentsOf: file("\(release).membership.json"))
        let membership = try JSONDecoder().decode(Membership.self, from: data)
        #expect(membership.hasStore && membership.managers.count == 1)
        #expect(try text(JSONEncoder().encode(membership)) == text(data))
    }

    /// Returns an object as this release writes it; nil for entries that are no objects.
    private func rewritten(_ entry: StoreEntry) throws -> Data? {
        func object<Value: Codable>(_: Value.Type) throws -> Data {
            let value: Value = try ClusterStore.decode(entry)
            return try JSONEncoder().encode(value)
        }
        return switch entry.key.split(separator: "/").first {
        case "cluster": try object(Cluster.self)
        case "version": try object(SwarmVersion.self)
        case "keys" where entry.key == StoreKey.keys: try object(StoreKeys.self)
        case "nodes": try object(Node.self)
        case "removed": try object(RemovedNode.self)
        case "services": try object(Service.self)
        case "tasks": try object(TaskRecord.self)
        case "networks": try object(Network.self)
        case "peers": try object(NetworkPeer.self)
        case "secrets", "configs": try object(TaskData.self)
        default: nil
        }
    }

    private func text(_ json: Data) throws -> String {
        let object = try JSONSerialization.jsonObject(with: json)
        return String(decoding: try JSONSerialization.data(withJSONObject: object, options: .sortedKeys), as: UTF8.self)
    }

    // MARK: Messages

    /// Each line of the file is a message's type and its bytes in base64. The messages of 03b500b are those of 0.1.0.
    @Test(arguments: ["d5fae4e", "0.1.0"]) func `messages of a former release are understood`(_ release: String) throws {
        for line in try String(contentsOf: file("\(release).messages"), encoding: .utf8).split(separator: "\n") {
            let parts = line.split(separator: " ")
            let bytes = try #require(Data(base64Encoded: String(parts[1])))
            switch parts[0] {
            case "AgentMessage":
                switch try WireAgentMessage(serializedBytes: bytes).message {
                case .report(let wire):
                    #expect(try NodeReport(wire).description.hostname != nil)
                    if wire.format == .typed { try decode(wire.encodedDescription, as: WireNodeDescription.self) }
                case .statuses(let wire):
                    for status in wire.statuses { #expect(try TaskReport(status).status.timestamp.nanoseconds > 0) }
                case .heartbeat: break
                case nil: Issue.record("unknown message: \(line)")
                }
            case "ManagerMessage":
                switch try decode(bytes, as: WireManagerMessage.self).message {
                case .desiredState(let wire): #expect(DesiredNodeState(wire) != nil)
                case .assignments(let wire):
                    var assignments = Assignments(isComplete: false)
                    try assignments.append(wire)
                case .heartbeat, .logs: break
                case nil: Issue.record("unknown message: \(line)")
                }
            case "IssueNodeCertificateRequest": try decode(bytes, as: WireIssueNodeCertificateRequest.self)
            case "IssueNodeCertificateResponse": try decode(bytes, as: WireIssueNodeCertificateResponse.self)
            case "JoinRequest": try decode(bytes, as: WireJoinRequest.self)
            case "JoinResponse": try decode(bytes, as: WireJoinResponse.self)
            default: Issue.record("unknown type: \(line)")
            }
        }
    }

    /// Decodes a message, and expects it to have no unknown fields, which appear as numbers in the text.
    @discardableResult
    private func decode<Value: SwiftProtobuf.Message>(_ bytes: Data, as type: Value.Type) throws -> Value {
        let message = try Value(serializedBytes: bytes)
        let text = message.textFormatString()
        #expect(text.range(of: "(?m)^ *[0-9]", options: .regularExpression) == nil, "\(text)")
        return message
    }
}
