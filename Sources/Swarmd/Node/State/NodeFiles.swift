import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity

/// The files from which a node resumes after a restart.
///
/// `membership.json` is written last when the node enters a swarm, and removed first when it leaves. Without it, all other files are
/// leftovers of an interrupted attempt, and are removed.
struct NodeFiles: Sendable {
    /// Such as `/var/lib/docker/swarm`.
    let stateDirectory: String
    /// Such as `/run/swarmd`: in memory, cleared on reboot.
    let runDirectory: String
    /// Path for a link to the credentials, such as `/var/lib/docker/swarm/certificates`; nil for none.
    var credentialsLink: String?

    var credentials: String { stateDirectory + "/certificates" }
    var credentialFolder: CredentialFolder { CredentialFolder(path: credentials) }
    var store: String { stateDirectory + "/etcd" }
    var storeSocket: String { runDirectory + "/etcd" }
    /// The certificate and key of the node's store member, as plain files for etcd. The saved copy is with the credentials, sealed.
    var peer: String { runDirectory + "/peer" }
    /// A backup to restore, by its name in `Membership`.
    func backup(_ name: String) -> String { stateDirectory + "/" + name }
    static let backupPrefix = "restored-"

    /// The tasks assigned to the node.
    var tasks: String { stateDirectory + "/tasks" }
    /// The networks that the node takes part in.
    var networks: String { stateDirectory + "/networks.json" }
    /// Secrets and configs, as files for tasks.
    var taskFiles: String { runDirectory + "/tasks" }
    /// The node's private key for WireGuard.
    var tunnelKey: String { runDirectory + "/tunnel.key" }

    /// The network namespace of the router behind `docker_gwbridge`.
    var routerNamespace: String { runDirectory + "/gateway.net" }
    static let membershipName = "membership.json"
    private var membershipFile: String { stateDirectory + "/" + Self.membershipName }
    /// The counterpart of the membership in Docker's own Swarm mode.
    private var engineMembershipFile: String { stateDirectory + "/docker-state.json" }

    /// - Returns: nil if the node is in no swarm.
    func membership() throws -> Membership? {
        guard !FileManager.default.fileExists(atPath: engineMembershipFile) else {
            throw APIError(
                500,
                "\(stateDirectory) has the state of Docker's own Swarm mode, which swarmd cannot read: use it on a machine that was "
                    + "created with --orchestrator engine, and delete it here")
        }
        guard FileManager.default.fileExists(atPath: membershipFile) else { return nil }
        return try JSONDecoder().decode(Membership.self, from: Data(contentsOf: URL(filePath: membershipFile)))
    }

    func save(_ membership: Membership) throws {
        try makeDirectory(stateDirectory)
        try FileSystem.replace(membershipFile, with: Array(try JSONEncoder().encode(membership)))
    }

    /// Removes all traces of a swarm.
    func eraseAll() throws {
        try remove(membershipFile)
        try remove(engineMembershipFile)
        try unlinkCredentials()
        try eraseStore()
        try remove(credentials)
        try remove(tasks)
        try remove(networks)
        try remove(tunnelKey)
        try eraseBackups()
    }

    /// Makes the link to the credentials.
    ///
    /// - Throws: if its folder is missing, or something else is there, such as the credentials of the engine's own Swarm mode.
    func linkCredentials() throws {
        guard let link = credentialsLink else { return }
        try unlinkCredentials()
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: credentials)
    }

    private func unlinkCredentials() throws {
        guard let link = credentialsLink, (try? FileManager.default.destinationOfSymbolicLink(atPath: link)) == credentials else {
            return
        }
        try FileManager.default.removeItem(atPath: link)
    }

    /// Removes backups that were to be restored, except the named one.
    func eraseBackups(except name: String? = nil) throws {
        for other in try FileSystem.names(in: stateDirectory) where other.hasPrefix(Self.backupPrefix) && other != name {
            try remove(stateDirectory + "/" + other)
        }
    }

    /// Removes the store's data and its runtime files.
    func eraseStore() throws { for path in [store, storeSocket, peer] { try remove(path) } }

    func makeDirectory(_ path: String) throws {
        try FileManager.default.createDirectory(
            atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }

    /// Replaces a file atomically, with mode 0600.
    func write(_ content: some DataProtocol, to path: String) throws { try FileSystem.replace(path, with: Array(content)) }

    private func remove(_ path: String) throws {
        guard FileManager.default.fileExists(atPath: path) else { return }
        try FileManager.default.removeItem(atPath: path)
    }
}
