import SwarmlabVersion

/// The version of a swarm's stored objects and of the messages between its nodes.
///
/// All nodes of a swarm have the same one. A new leader converts what an earlier version has stored: see `StoredSwarmMigration`.
public struct SwarmVersion: Codable, Sendable, Equatable {
    public var number: UInt32
    /// A release of swarmd that has this version.
    public var release: String

    /// - Parameter release: this swarmd's by default.
    public init(_ number: UInt32, release: String = Swarmlab.version) {
        self.number = number
        self.release = release
    }

    /// The version of this swarmd. "Promises" in CONTRIBUTING.md explains when to raise it.
    public static let current = SwarmVersion(7)

    /// The version of swarms that have not recorded any.
    public static let first = SwarmVersion(1, release: "0.1.0")

    /// Checks that this swarmd can open a swarm of this version.
    public func requireSupport() throws(UnsupportedVersion) {
        guard number > Self.current.number else { return }
        // All builds between two releases have the same number.
        let newer = release == Swarmlab.version ? "a newer build of Swarmlab" : "release \(release) or a later one"
        throw UnsupportedVersion(
            "the swarmd of this node is too old for the swarm: install \(newer), and then \(UnsupportedVersion.remedy)")
    }
}

/// The refusal of a node whose swarmd has another version than its swarm.
public struct UnsupportedVersion: Error, Equatable, CustomStringConvertible {
    public static let remedy = #"run "lab up", or "machine upgrade" with the name of a node"#
    public static let otherRelease = UnsupportedVersion(
        "this node and its managers have different releases of swarmd: \(remedy)")

    public var description: String

    public init(_ description: String) { self.description = description }
}
