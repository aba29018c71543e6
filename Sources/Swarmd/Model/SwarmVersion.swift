import SwarmlabVersion

/// The version of a swarm's stored objects and messages: the newest one that all its managers support.
///
/// It only increases, and only after the last manager was upgraded. Until then, features that depend on it are off, and each manager
/// can return to its former release.
public struct SwarmVersion: Codable, Sendable, Equatable {
    public var number: UInt32
    /// A release of swarmd that supports this version.
    public var release: String

    /// - Parameter release: this swarmd's by default.
    public init(_ number: UInt32, release: String = Swarmlab.version) {
        self.number = number
        self.release = release
    }

    /// The newest version that this swarmd supports.
    public static let newest = SwarmVersion(SupportedVersions.ofThisRelease.newest)

    /// The first version with swap limits of services.
    public static let swapLimits: UInt32 = 3

    /// The first version with node-local networks, a container MTU of its own, and addresses that containers share.
    public static let localNetworks: UInt32 = 4

    /// The version of swarms that have not recorded any.
    public static let first = SwarmVersion(1, release: "0.1.0")
}

/// The versions of a swarm in which a swarmd can take part.
public struct SupportedVersions: Sendable, Equatable, CustomStringConvertible {
    public var oldest: UInt32
    public var newest: UInt32

    public init(_ oldest: UInt32, _ newest: UInt32) {
        self.oldest = oldest
        self.newest = newest
    }

    /// The versions that this swarmd supports. "Upgrades" in CONTRIBUTING.md explains when to change them.
    ///
    /// | version | new |
    /// |---|---|
    /// | 1 | |
    /// | 2 | nodes report the versions that they support |
    /// | 3 | services have swap limits |
    /// | 4 | node-local networks; networks have a container MTU; standalone containers share addresses |
    /// | 5 | faithful swarms; nodes can be silent or isolated |
    public static let ofThisRelease = SupportedVersions(1, 5)

    /// The versions of a swarmd that reports none.
    public static let unreported = SupportedVersions(1, 1)

    public var description: String { "\(oldest) to \(newest)" }

    /// Checks that a node with these versions can take part in a swarm.
    ///
    /// Managers write the swarm's objects, so they need exactly its version. Workers need any version that the managers support.
    ///
    /// - Throws: `UnsupportedVersion`.
    public func check(_ role: NodeRole, in swarm: SwarmVersion) throws(UnsupportedVersion) {
        if newest < (role == .manager ? swarm.number : Self.ofThisRelease.oldest) {
            throw UnsupportedVersion(
                "the swarmd of this node is too old for the swarm: install release \(swarm.release) or a later one")
        }
        if oldest > swarm.number {
            throw UnsupportedVersion(
                "the swarmd of this node is too new for the swarm: install release \(swarm.release), or upgrade the managers first"
            )
        }
    }
}

/// The refusal of a node whose swarmd does not support the swarm's version.
public struct UnsupportedVersion: Error, Equatable, CustomStringConvertible {
    public var description: String

    public init(_ description: String) { self.description = description }
}
