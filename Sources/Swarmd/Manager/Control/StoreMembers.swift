/// The membership of the replicated store.
public protocol StoreMembers: Sendable {
    /// Adds a member without a vote, or finds this node's member with the same URL.
    ///
    /// - Returns: the member's ID, and the peer URLs of all members by ID.
    func add(peerURL: String, node: String) async throws -> (id: UInt64, all: [UInt64: String])
    /// Promotes a member to a voter.
    ///
    /// - Returns: false if the member has not caught up yet.
    func confirm(_ id: UInt64) async throws -> Bool
    func remove(_ id: UInt64) async throws
    /// Changes a member's peer URL. Does nothing if the URL is unchanged.
    ///
    /// - Parameter peerURL: returns the new URL for the present one.
    func move(_ id: UInt64, to peerURL: (String?) -> String) async throws
    /// Returns the IDs of the voting members.
    func voters() async throws -> Set<UInt64>
    func transferLeadership(to id: UInt64) async throws
    /// Returns false if the store has no space for new objects.
    func hasSpace() async -> Bool
}
