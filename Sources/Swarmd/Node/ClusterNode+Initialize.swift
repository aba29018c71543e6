import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

extension ClusterNode {
    /// Most stores start within a second. Emulated machines on a busy host need much longer.
    private static let startLimit: Duration = .seconds(90)

    /// - Returns: the node's ID.
    func initializeSwarm(_ request: SwarmInitRequest) async throws -> String {
        if request.forceNewCluster == true, case .active(let node) = state { return try await continueAlone(node, request) }
        try requireInactive()
        try requireCompatibleEngine()
        if let complaint = request.spec?.validationError() { throw complaint }
        let addresses = HostAddresses.current()
        let listen = try addresses.listen(request.listenAddress ?? "")
        let advertise = try addresses.advertise(
            request.advertiseAddress ?? "", listen: listen, else: EngineOptions.ofThisHost().defaultAdvertiseAddress)
        let dataPath = try addresses.dataPath(request.dataPathAddress ?? "", advertise: advertise)
        let availability = try Availability(requested: request.availability)
        let plan = try SwarmPlan(request, now: now())
        let identity = try plan.identity(now: Date())
        let record = NodeRecord(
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

        try files.eraseAll()
        let (time, tunnelKey) = (now(), loadTunnelKey())
        // The engine is slow to answer, so it is asked while the store starts.
        let description = Task { await newDescription() }
        let runtime: ManagerRuntime
        do {
            try files.credentialFolder.save(record.credentials, unlockKey: record.unlockKey)
            try files.credentialFolder.save(keys, unlockKey: record.unlockKey)
            runtime = try await ManagerRuntime.start(
                ManagerRuntime.Parts(
                    credentials: record.credentials, keys: keys, listen: listen, advertise: advertise,
                    electionSeconds: record.membership.electionSeconds),
                .newCluster, within: Self.startLimit, in: environment
            ) { [files = files, host = environment.hostNetworks()] objects, status in
                var node = Node(
                    id: identity.nodeID, now: time, role: .manager, availability: availability, address: advertise.host,
                    certificateExpiry: Timestamp(identity.notAfter))
                node.manager = Node.ManagerPart(
                    address: advertise.description, member: status.memberID, reachability: .reachable)
                // As the node's first session will report it. Otherwise that report would change the node's version, and an update that a
                // client starts right after the init would fail.
                node.apply(NodeReport(await description.value, of: record, isServing: true, tunnelKey: tunnelKey), sender: nil)
                try await objects.initialize(plan.cluster, with: node, host: host)
                try files.save(record.membership)
            }
        } catch {
            try? files.eraseAll()
            throw error
        }
        activate(record)
        await adopt(runtime)
        await runtime.waitUntilInformed()
        return identity.nodeID
    }

    func requireInactive() throws {
        if case .stopped = state { throw APIError.engineStopped }
        guard case .inactive = state else {
            throw APIError(
                503,
                "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.")
        }
    }

    /// Makes this node the only manager of its swarm, with its copy of the store. This recovers a swarm that has lost its quorum for good.
    ///
    /// - Parameter request: options that are missing keep their value.
    private func continueAlone(_ node: ActiveNode, _ request: SwarmInitRequest) async throws -> String {
        if let complaint = request.spec?.validationError() { throw complaint }
        let (time, id) = (now(), node.record.nodeID)
        let plan = try SwarmPlan(request, now: time).cluster
        let availability = try request.availability.flatMap { $0.isEmpty ? nil : try Availability(requested: $0) }
        var record = node.record
        // Docker chooses the address anew.
        let moved = record.membership.moved(to: .current()) ?? record.membership
        record.membership = try moved.changed(by: request, on: .current())
        hasLostAddress = false
        guard var parts = try managerParts(of: record) else { throw notManager }
        parts.isAlone = true
        record.membership.managers = [id: parts.advertise.description]
        await stopNode()
        do {
            let runtime = try await ManagerRuntime.start(
                parts, .forceNewCluster, within: Self.startLimit, in: environment
            ) { [files = files, membership = record.membership, address = parts.advertise] objects, status in
                try await objects.makeOnlyManager(id, member: status.memberID, at: address, now: time)
                if let availability {
                    try await objects.changeNode(id) { node in
                        var node = node
                        node.spec.availability = availability.rawValue
                        return node
                    }
                }
                try await objects.apply(request, like: plan, now: time)
                try files.save(membership)
            }
            activate(record)
            await adopt(runtime)
            // The user may power this manager off right after the answer.
            if let key = try? await runtime.manager.control.unlockKey() { sealKeys(with: key.isEmpty ? nil : key) }
            return id
        } catch {
            activate(node.record)
            startManager()
            throw error
        }
    }
}
