import DockerAPIClient
import NIOCore

/// The election of the only member of a cluster, after its start.
///
/// etcd would wait for up to the election timeout, because there could be other members. It campaigns at once when it receives the message
/// with which a leader hands over to its successor.
struct FirstElection {
    private let client: EngineClient

    /// - Parameter socket: the path of the socket at which etcd accepts messages from members.
    init(socket: String, group: any EventLoopGroup) { client = EngineClient(socket: socket, group: group) }

    private struct Member: Decodable { var id: UInt64 }

    /// Asks the member to campaign.
    ///
    /// - Throws: if it does not accept messages yet.
    func begin() async throws {
        let list = try await client.send(.init(.GET, "/members"))
        let members = try list.decode([Member].self)
        guard members.count == 1, let cluster = list.headers.first(name: Self.clusterHeader) else { return }
        var request = EngineClient.Request(.POST, "/raft")
        request.headers = [(Self.clusterHeader, cluster), ("X-Server-Version", "3.4.0"), ("X-Min-Cluster-Version", "3.0.0")]
        request.body = ByteBuffer(bytes: Self.handover(to: members[0].id))
        try await client.send(request)
    }

    private static let clusterHeader = "X-Etcd-Cluster-ID"

    /// Returns an encoded `raftpb.Message` with its fields `type`, which is `MsgTimeoutNow`, and `to`.
    private static func handover(to member: UInt64) -> [UInt8] {
        var message: [UInt8] = [0x08, 14, 0x10]
        var rest = member
        while rest > 0x7f {
            message.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        return message + [UInt8(rest)]
    }
}
