import IPAddresses
import NIOCore

/// Resolves names for the clients of a ``NameServer``.
public protocol NameSource: Sendable {
    /// Resolves a question. The server calls this for each query on its event loop, so it must be fast.
    ///
    /// - Parameter client: The source address of the query.
    func answer(_ question: Question, from client: IPv4Address) -> NameAnswer
}

/// The result of a name lookup.
public enum NameAnswer: Sendable, Equatable {
    /// The name exists; empty if it has no record of the requested type.
    case records([Record])
    /// The name does not exist, and no other server may be asked.
    case noSuchName
    /// Forward to these servers in order; SERVFAIL if empty.
    case forward([SocketAddress])
    /// REFUSED: the client is not in one of our networks.
    case refused
}

/// Refuses all queries until the real source is ready.
public struct RefusingNameSource: NameSource {
    public init() {}

    public func answer(_ question: Question, from client: IPv4Address) -> NameAnswer { .refused }
}
