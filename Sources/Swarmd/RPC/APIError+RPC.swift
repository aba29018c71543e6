import DockerAPI
import FoundationEssentials
import GRPCCore

extension APIError {
    /// Converts a manager's refusal to the error that the Engine API returns.
    public init(_ error: RPCError) {
        self = .remote(APIError.Code(error.code), error.message)
    }

    /// Converts the error for a caller on another node.
    public var rpc: RPCError {
        let prefix = "rpc error: code = "
        guard message.hasPrefix(prefix), let end = message.firstRange(of: " desc = "),
            let code = Code(rawValue: String(message[..<end.lowerBound].dropFirst(prefix.count)))
        else { return RPCError(code: .unknown, message: message) }
        return RPCError(code: code.rpc, message: String(message[end.upperBound...]))
    }
}

extension APIError.Code {
    /// Codes that clients do not see count as unknown.
    init(_ code: RPCError.Code) {
        let codes: [Self] = [
            .invalidArgument, .failedPrecondition, .outOfRange, .unauthenticated, .permissionDenied, .notFound, .alreadyExists,
            .unimplemented, .unavailable, .deadlineExceeded, .aborted, .internal,
        ]
        self = codes.first { $0.rpc == code } ?? .unknown
    }

    var rpc: RPCError.Code {
        switch self {
        case .invalidArgument: .invalidArgument
        case .failedPrecondition: .failedPrecondition
        case .outOfRange: .outOfRange
        case .unauthenticated: .unauthenticated
        case .permissionDenied: .permissionDenied
        case .notFound: .notFound
        case .alreadyExists: .alreadyExists
        case .unimplemented: .unimplemented
        case .unavailable: .unavailable
        case .unknown: .unknown
        case .deadlineExceeded: .deadlineExceeded
        case .aborted: .aborted
        case .internal: .internalError
        }
    }
}

/// The error for requests that only the leader can answer.
public struct NotLeader: Error, RPCErrorConvertible {
    /// `host:port` of the leader's management port, or nil if there is no leader.
    public var leader: String?

    public init(leader: String?) { self.leader = leader }

    private static let key = "swarm-leader"

    public var rpcErrorCode: RPCError.Code { .unavailable }
    public var rpcErrorMessage: String { "this manager is not the leader" }
    public var rpcErrorMetadata: Metadata { [Self.key: "\(leader ?? "")"] }

    /// Parses the error from a gRPC response, or returns nil for other errors.
    public init?(_ error: RPCError) {
        guard error.code == .unavailable, let leader = error.metadata[stringValues: Self.key].first(where: { _ in true }) else {
            return nil
        }
        self.leader = leader.isEmpty ? nil : leader
    }
}

extension RPCError {
    private static let removalKey = "swarm-removed"

    /// Returns the refusal of a node that the managers do not know.
    ///
    /// - Parameter wasRemoved: false if no removal is on record, as for a node that is younger than a restored backup.
    public static func notInSwarm(_ node: String, wasRemoved: Bool = false) -> RPCError {
        RPCError(
            code: .notFound, message: "node \(node) is not part of this swarm", metadata: wasRemoved ? [removalKey: "1"] : [:])
    }

    /// True if a manager has removed the refused node.
    public var reportsRemoval: Bool { metadata[stringValues: Self.removalKey].contains("1") }

    private static let lostMembershipKey = "store-member-removed"

    /// Returns the refusal of a manager that asks for the keys of a store from which its member was removed.
    public static func notInStore(_ node: String) -> RPCError {
        RPCError(code: .failedPrecondition, message: "node \(node) is no member of the store", metadata: [lostMembershipKey: "1"])
    }

    /// True if the refused manager has to join the store anew.
    public var reportsLostMembership: Bool { metadata[stringValues: Self.lostMembershipKey].contains("1") }
}
