import DockerAPI
import FoundationEssentials
import IPAddresses
import SwarmAgent
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// The swarm that `docker swarm init` creates, with this node as its first manager.
struct NewSwarm: Sendable {
    let record: NodeRecord
    private let cluster: Cluster
    private let availability: Availability
    private let parts: ManagerRuntime.Parts
    private let environment: NodeEnvironment

    /// Checks the request and makes the swarm's keys, without a change to the node's files.
    init(_ request: SwarmInitRequest, in environment: NodeEnvironment) throws {
        if let complaint = request.spec?.validationError() { throw complaint }
        let addresses = HostAddresses.current()
        let listen = try addresses.listen(request.listenAddress ?? "")
        let advertise = try addresses.advertise(
            request.advertiseAddress ?? "", listen: listen, else: EngineOptions.ofThisHost().defaultAdvertiseAddress)
        let dataPath = try addresses.dataPath(request.dataPathAddress ?? "", advertise: advertise)
        availability = try Availability(requested: request.availability)
        let plan = try SwarmPlan(request, now: environment.now())
        let identity = try plan.identity(now: Date())
        record = NodeRecord(
            credentials: NodeCredentials(identity: identity, roots: try TrustRoots(plan.root)),
            membership: Membership(
                listenAddress: listen.description, advertiseAddress: advertise.description, dataPathAddress: dataPath,
                managers: [identity.nodeID: advertise.description], hasStore: true,
                interface: addresses.interface(of: advertise.host),
                electionSeconds: plan.cluster.spec.electionSeconds, hasFixedAddress: true),
            unlockKey: try plan.cluster.unlockKey.map { try UnlockKey(parsing: $0) })
        let keys = ManagerKeys(
            dataKeys: DataKeys(DataKey()),
            peer: try PeerCredentials(plan.peerAuthority, nodeID: identity.nodeID, address: advertise.host, now: Date()))
        parts = ManagerRuntime.Parts(
            credentials: record.credentials, keys: keys, listen: listen, advertise: advertise,
            electionSeconds: record.membership.electionSeconds)
        cluster = plan.cluster
        self.environment = environment
    }

    /// Saves the node's files, and starts a manager on a new store. A failure leaves no files.
    func start(with workers: WorkerFactory, describing engine: EngineMonitor) async throws -> ManagerRuntime {
        let files = environment.files
        try files.eraseAll()
        let time = environment.now()
        let tunnelKey = workers.loadTunnelKey()
        // The engine is slow to answer, so it is asked while the store starts.
        let description = Task(executorPreference: Task.executor) { await engine.newDescription() }
        do {
            try files.credentialFolder.save(record.credentials, unlockKey: record.unlockKey)
            try files.credentialFolder.save(parts.keys, unlockKey: record.unlockKey)
            let hostNetworks = environment.hostNetworks()
            return try await ManagerRuntime.start(parts, .newCluster, within: ManagerRuntime.soleStartLimit, in: environment) {
                objects, status in
                var node = firstNode(member: status.memberID, now: time)
                // As the node's first session will report it. Otherwise that report would change the node's version, and an update that a
                // client starts right after the init would fail.
                node.apply(NodeReport(await description.value, of: record, isServing: true, tunnelKey: tunnelKey), sender: nil)
                try await objects.initialize(cluster, with: node, host: hostNetworks)
                try files.save(record.membership)
            }
        } catch {
            try? files.eraseAll()
            throw error
        }
    }

    private func firstNode(member: UInt64, now: Timestamp) -> Node {
        var node = Node(
            id: record.nodeID, now: now, role: .manager, availability: availability, address: parts.advertise.host,
            certificateExpiry: Timestamp(record.credentials.identity.notAfter))
        node.manager = Node.ManagerPart(address: parts.advertise.description, member: member, reachability: .reachable)
        return node
    }
}
