import DockerAPI
import Foundation
import IPAddresses
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import Testing

@testable import MemoryStore
@testable import SwarmNodeRuntime

/// Backups of a swarm, and the handling of damaged files.
@Suite struct BackupTests {
    private let fixture: Fixture
    init() throws { fixture = try Fixture(things: 20) }

    @Test func `a backup can be read back`() throws {
        try fixture.write()
        let reader = try BackupReader(path: fixture.file)
        #expect(reader.manifest == fixture.manifest)
        var read: [BackupEntry] = []
        while let entry = try reader.next() { read.append(entry) }
        #expect(read == fixture.entries)
        #expect(reader.count == fixture.entries.count)
        let mode = try FileManager.default.attributesOfItem(atPath: fixture.file)[.posixPermissions] as? Int
        #expect(mode == 0o600)
        #expect(!FileManager.default.fileExists(atPath: fixture.file + ".partial"))
        // Other tools can verify the checksum.
        let lines = try String(contentsOfFile: fixture.file, encoding: .utf8).split(
            separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count == fixture.entries.count + 3 && lines.last == "")
        #expect(lines[lines.count - 2].hasPrefix(#"{"sha256":""#))
    }

    @Test func `a failed backup keeps the previous file`() throws {
        try fixture.write()
        let before = try fixture.bytes()
        let folder = fixture.folder + "/missing/backup"
        #expect(throws: BackupError.self) { try BackupFile.write(fixture.manifest, fixture.entries, to: folder) }
        #expect(try fixture.bytes() == before)
    }

    @Test func `a backup only replaces regular files`() throws {
        let link = fixture.folder + "/link"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: fixture.file)
        for path in [link, fixture.folder, "/dev/null"] {
            #expect(throws: BackupError("writing \(path): what is there is not a file")) { try SwarmBackup.requirePlace(path) }
        }
        try SwarmBackup.requirePlace(fixture.file)
        try fixture.write()
        try SwarmBackup.requirePlace(fixture.file)
    }

    @Test func `every truncation is detected`() throws {
        try fixture.write()
        let whole = try fixture.bytes()
        for length in Array(stride(from: 0, to: whole.count, by: 97)) + (1...200).map({ whole.count - $0 }) {
            try Data(whole[..<length]).write(to: URL(fileURLWithPath: fixture.file))
            let error = #expect(throws: BackupError.self) { try fixture.restore() }
            #expect(error?.description.contains("cut off") == true || error?.description.contains("is no backup") == true)
            try fixture.expectNothingChanged()
        }
    }

    @Test func `every flipped bit is detected`() throws {
        try fixture.write()
        let whole = try fixture.bytes()
        let positions = Array(stride(from: 0, to: whole.count, by: 61)) + Array(whole.count - 120..<whole.count)
        for position in positions {
            var damaged = whole
            damaged[position] ^= 1 << UInt8(position % 8)
            try damaged.write(to: URL(fileURLWithPath: fixture.file))
            #expect(throws: BackupError.self, "bit \(position % 8) of byte \(position)") { try fixture.restore() }
            try fixture.expectNothingChanged()
        }
        try (whole + Data("more".utf8)).write(to: URL(fileURLWithPath: fixture.file))
        #expect(throws: BackupError.self) { try fixture.restore() }
        try fixture.expectNothingChanged()
    }

    @Test func `other files are refused`() throws {
        for text in [
            "", "\n", "{}\n", "PK\u{3}\u{4}", #"{"format":"another","version":1}"# + "\n", String(repeating: "x", count: 1 << 20),
        ] {
            try Data(text.utf8).write(to: URL(fileURLWithPath: fixture.file))
            #expect(throws: BackupError("\(fixture.file) is no backup of a swarm")) { try fixture.restore() }
        }
        #expect(throws: BackupError("reading /dev/zero: this is not a file")) { try BackupReader(path: "/dev/zero") }
        #expect(throws: BackupError("reading \(fixture.folder): this is not a file")) { try BackupReader(path: fixture.folder) }
        let missing = fixture.folder + "/missing"
        #expect(throws: BackupError("reading \(missing): No such file or directory")) { try BackupReader(path: missing) }
        try fixture.expectNothingChanged()
    }

    @Test func `an unknown format version is named`() throws {
        var manifest = fixture.manifest
        manifest.version = 2
        try BackupFile.write(manifest, fixture.entries, to: fixture.file)
        let error = #expect(throws: BackupError.self) { try fixture.restore() }
        #expect(error?.description.contains("is a backup of format 2, and this swarmd knows format 1 only") == true)
        try fixture.expectNothingChanged()
    }

    @Test func `a backup without its cluster object is refused`() throws {
        try BackupFile.write(fixture.manifest, Array(fixture.entries.dropFirst()), to: fixture.file)
        #expect(throws: BackupError.self) { try fixture.restore() }
        // A key that cannot decrypt the entries.
        try BackupFile.write(try fixture.manifest(dataKey: DataKey(), sealedBy: nil), fixture.entries, to: fixture.file)
        #expect(throws: BackupError.self) { try fixture.restore() }
        try fixture.expectNothingChanged()
    }

    @Test func `a restored node belongs to the swarm`() throws {
        try fixture.write()
        let summary = try fixture.restore()
        #expect(
            summary
                == SwarmBackup.Summary(
                    nodeID: fixture.nodeID, entries: fixture.entries.count, isSealed: false, address: "10.0.0.1:2377"))
        let membership = try #require(try fixture.files.membership())
        #expect(membership.managers == [fixture.nodeID: "10.0.0.1:2377"] && membership.hasStore)
        let copy = try Data(contentsOf: URL(fileURLWithPath: fixture.files.backup(try #require(membership.backup))))
        #expect(try copy == fixture.bytes())
    }

    @Test func `the backup's address is kept if the host has it`() throws {
        try fixture.write()
        func address(_ chosen: SwarmBackup.Addresses, _ host: HostAddresses) throws -> String {
            try fixture.restore(chosen, on: host, force: true).address
        }
        let other = HostAddresses([.test("eth0", "10.0.0.2")])
        let both = HostAddresses(other.interfaces + fixture.host.interfaces)
        #expect(try address(.init(), both) == "10.0.0.1:2377")
        #expect(try address(.init(), other) == "10.0.0.2:2377")
        #expect(try address(.init(advertise: "eth0:4000"), both) == "10.0.0.2:4000")
        #expect(try address(.init(advertise: "192.0.2.1"), other) == "192.0.2.1:2377")
        let two = HostAddresses(other.interfaces + [.test("eth1", "10.1.0.2")])
        let error = #expect(throws: BackupError.self) { try address(.init(), two) }
        #expect(
            error?.description.contains("could not choose an IP address to advertise") == true
                && error?.description.hasSuffix(" - specify one with --advertise-addr") == true)
    }

    @Test func `restoring over an existing swarm requires force`() throws {
        try fixture.write()
        try fixture.restore()
        let before = try fixture.files.membership()
        let error = #expect(throws: BackupError.self) { try fixture.restore() }
        #expect(error?.description.hasPrefix("this node is part of a swarm already") == true)
        #expect(try fixture.files.membership() == before)
        // A failed forced restore leaves the node as it was, including its previous backup.
        try Data("foreign".utf8).write(to: URL(fileURLWithPath: fixture.file))
        #expect(throws: BackupError.self) { try fixture.restore(force: true) }
        #expect(try fixture.files.membership() == before)
        _ = try BackupReader(path: fixture.files.backup(try #require(before?.backup))).verify()
    }

    @Test func `a running daemon blocks a restore`() async throws {
        try fixture.write()
        let lock = try #require(try await NodeLock.acquire(fixture.configuration.stateDirectory))
        #expect(try await NodeLock.acquire(fixture.configuration.stateDirectory, within: .milliseconds(50)) == nil)
        let error = await #expect(throws: BackupError.self) {
            try await SwarmBackup.restore(
                fixture.file, to: fixture.configuration, addresses: .init(advertise: "10.0.0.1"), force: false)
        }
        #expect(error?.description.contains("stop it first") == true)
        withExtendedLifetime(lock) {}
        #expect(try fixture.files.membership() == nil)
    }

    @Test func `a restore fills the store and issues certificates`() async throws {
        // More entries than fit into one store request.
        let fixture = try Fixture(things: 5000)
        try fixture.write()
        let swarm = try RestoredSwarm(path: fixture.file, unlockKey: nil)
        let store = SealedStore(InMemoryStore(), sealing: Seal(key: DataKey()))
        try await swarm.fill(store)
        let objects = ClusterStore(store)
        #expect(try await objects.cluster().value == fixture.cluster)
        #expect(try await store.read(prefix: "").entries.count == fixture.entries.count)
        #expect(try await store.read(key: "things/4999")?.value == Data("4999".utf8))

        let address = HostPort(host: "10.0.0.9", port: 2377)
        try await objects.makeOnlyManager(fixture.nodeID, member: 7, at: address, now: Timestamp(nanoseconds: 2))
        let nodes = try await objects.nodes().map(\.value)
        let own = try #require(nodes.first { $0.id == fixture.nodeID })
        #expect(own.manager == Node.ManagerPart(address: "10.0.0.9:2377", member: 7, reachability: .reachable))
        #expect(own.address == "10.0.0.9" && own.role == .manager)
        #expect(
            nodes.filter { $0.id != fixture.nodeID }.allSatisfy {
                $0.manager == nil && $0.role == .worker && $0.desiredRole == .worker
            })

        let credentials = try swarm.credentials(now: Date())
        #expect(credentials.identity.nodeID == fixture.nodeID && credentials.identity.clusterID == fixture.cluster.id)
        #expect(credentials.identity.role == .manager && credentials.roots.pem == fixture.cluster.trustedRoots)
        #expect(try swarm.peer(at: "10.0.0.9", now: Date()).authority == fixture.cluster.peerAuthority.certificate)
    }

    @Test func `a locked backup requires its unlock key`() throws {
        let key = UnlockKey()
        let manifest = try fixture.manifest(dataKey: fixture.dataKey, sealedBy: key)
        try BackupFile.write(manifest, fixture.entries, to: fixture.file)
        #expect(manifest.isSealed)
        #expect(try !String(contentsOfFile: fixture.file, encoding: .utf8).contains(fixture.dataKey.bytes.base64EncodedString()))
        #expect(try fixture.restore().isSealed)
        func code(_ key: UnlockKey?) -> SecurityError.Code? {
            (#expect(throws: SecurityError.self) { try RestoredSwarm(path: fixture.file, unlockKey: key) })?.code
        }
        #expect(code(nil) == .locked)
        #expect(code(UnlockKey()) == .wrongUnlockKey)
        #expect(try RestoredSwarm(path: fixture.file, unlockKey: key).cluster == fixture.cluster)
    }

    @Test func `autolock seals the data key in the backup`() throws {
        let folder = CredentialFolder(path: fixture.files.credentials)
        #expect(try fixture.files.sealedDataKey(for: fixture.entries) == nil)
        try folder.save(secret: fixture.dataKey.bytes, name: "data-key")
        let plain = try #require(try fixture.files.sealedDataKey(for: fixture.entries))
        #expect(!KeyFile.isSealed(plain))
        // Autolock was turned on, but the node does not know it yet.
        let key = UnlockKey()
        var cluster = fixture.cluster
        cluster.unlockKey = key.text
        let locked = try #require(try fixture.files.sealedDataKey(for: try fixture.entries(of: cluster)))
        #expect(KeyFile.isSealed(locked))
        #expect(try KeyFile.secret(in: locked, purpose: "data-key", unlockKey: key) == fixture.dataKey.bytes)
        // Now it does: the sealed key on disk is used.
        try folder.save(secret: fixture.dataKey.bytes, name: "data-key", unlockKey: key)
        let kept = try folder.text(ofSecret: "data-key")
        #expect(try fixture.files.sealedDataKey(for: fixture.entries) == kept)
    }
}

/// A swarm with two managers, a backup file and a host to restore it on.
private final class Fixture {
    let folder: String
    let file: String
    let configuration: ClusterNode.Configuration
    let files: NodeFiles
    let host = HostAddresses([.test("eth0", "10.0.0.1")])
    let cluster: Cluster
    let nodeID: String
    let dataKey = DataKey()
    private let things: Int
    private(set) var entries: [BackupEntry] = []
    private(set) var manifest: BackupManifest

    init(things count: Int) throws {
        things = count
        folder = NSTemporaryDirectory() + "backup-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        file = folder + "/backup"
        configuration = ClusterNode.Configuration(stateDirectory: folder + "/state", runDirectory: folder + "/run")
        files = NodeFiles(stateDirectory: configuration.stateDirectory, runDirectory: configuration.runDirectory)
        let plan = try SwarmPlan(
            try JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Timestamp(nanoseconds: 1))
        cluster = plan.cluster
        nodeID = try plan.identity(now: Date()).nodeID
        manifest = BackupManifest(
            createdAt: Timestamp(nanoseconds: 1), nodeID: nodeID, listenAddress: "0.0.0.0:2377",
            advertiseAddress: "10.0.0.1:2377", dataPathAddress: "10.0.0.1", dataKey: "")
        manifest = try manifest(dataKey: dataKey, sealedBy: nil)
        entries = try entries(of: cluster)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    func manifest(dataKey: DataKey, sealedBy key: UnlockKey?) throws -> BackupManifest {
        var changed = manifest
        changed.dataKey = try KeyFile.text(of: dataKey.bytes, purpose: "data-key", sealedBy: key)
        return changed
    }

    func entries(of cluster: Cluster) throws -> [BackupEntry] {
        let nodes = [nodeID, "another"].map { id in
            var node = Node(
                id: id, now: Timestamp(nanoseconds: 1), role: .manager, availability: .active, address: "10.0.0.1",
                certificateExpiry: Timestamp(nanoseconds: 1))
            node.manager = Node.ManagerPart(address: "10.0.0.1:2377", member: 1, reachability: .reachable)
            return node
        }
        var values = [(StoreKey.cluster, try JSONEncoder().encode(cluster))]
        for node in nodes { values.append((StoreKey.node(node.id), try JSONEncoder().encode(node))) }
        for number in 0..<things { values.append(("things/\(number)", Data("\(number)".utf8))) }
        let seal = Seal(key: dataKey)
        return try values.map { BackupEntry(key: $0.0, value: try seal.seal($0.1, storeKey: $0.0)) }
    }

    func write() throws { try BackupFile.write(manifest, entries, to: file) }
    func bytes() throws -> Data { try Data(contentsOf: URL(fileURLWithPath: file)) }

    @discardableResult
    func restore(
        _ chosen: SwarmBackup.Addresses = .init(), on host: HostAddresses? = nil, force: Bool = false
    ) throws -> SwarmBackup.Summary {
        try SwarmBackup.restore(file, to: configuration, chosen, on: host ?? self.host, force: force)
    }

    func expectNothingChanged(at location: SourceLocation = #_sourceLocation) throws {
        let left = (try? FileManager.default.contentsOfDirectory(atPath: configuration.stateDirectory)) ?? []
        #expect(left == [], sourceLocation: location)
    }
}
