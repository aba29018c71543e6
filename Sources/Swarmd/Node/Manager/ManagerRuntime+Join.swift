import DockerAPI
import GRPCCore
import IPAddresses
import NIOCore
import PortProbing
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// The way of a new manager into the store.
extension ManagerRuntime {
    /// A manager that has just joined the others.
    struct Joined: Sendable {
        let runtime: ManagerRuntime
        /// Set if autolock is on. The node's keys on disk are sealed with it already.
        let unlockKey: UnlockKey?
    }

    /// Joins the store of the swarm's managers, and starts a manager on it.
    ///
    /// - Parameter record: with a manager's certificate.
    static func join(
        _ record: NodeRecord, through client: ManagerClient, in environment: NodeEnvironment
    ) async throws -> Joined {
        let defaultPort = HostAddresses.defaultPort
        guard let advertise = HostPort(record.membership.advertiseAddress, defaultPort: defaultPort),
            let listen = HostPort(record.membership.listenAddress, defaultPort: defaultPort)
        else { throw APIError(500, "the address of this node is unknown: leave the swarm and join it again") }
        // Otherwise the store would wait for a member that cannot start.
        let peers = try await freeStorePeers(listen: listen, advertise: advertise, group: environment.group).advertise
        // etcd would resume from the data of an earlier membership.
        try environment.files.eraseStore()
        let (peer, answer) = try await register(advertise, atOneOf: peers, through: client)
        try await requireOpen(answer.members.filter { $0.nodeID != record.nodeID }, group: environment.group)
        let keys = try ManagerKeys(answer)
        let unlockKey = try answer.unlockKey.isEmpty ? nil : UnlockKey(parsing: String(decoding: answer.unlockKey, as: UTF8.self))
        let folder = environment.files.credentialFolder
        try folder.save(record.credentials, unlockKey: unlockKey)
        try folder.save(keys, unlockKey: unlockKey)
        let runtime = try await start(
            Parts(
                credentials: record.credentials, keys: keys, listen: listen, advertise: advertise, storePeer: peer,
                electionSeconds: answer.electionSeconds),
            .join(answer.members.map { EtcdConfiguration.Peer(name: $0.nodeID, url: $0.peerURL) }),
            within: Timeouts.ofThisHost.request * 3, in: environment)
        do {
            // The member gets its vote once it has caught up.
            try await retrying(for: Timeouts.ofThisHost.request * 3, every: Timeouts.ofThisHost.heartbeat) {
                _ = try await client.callAny(except: advertise) {
                    try await WireMembership.Client(wrapping: $0).confirm(WireConfirmRequest(), options: .within(.seconds(10)))
                }
            }
        } catch {
            await runtime.stop()
            throw error
        }
        return Joined(runtime: runtime, unlockKey: unlockKey)
    }

    /// Becomes a member with the first peer port that is open in both directions.
    private static func register(
        _ advertise: HostPort, atOneOf peers: [HostPort], through client: ManagerClient
    ) async throws -> (peer: HostPort, answer: WireJoinResponse) {
        func register(at peer: HostPort) async throws -> (HostPort, WireJoinResponse) {
            let request = WireJoinRequest.with {
                $0.address = advertise.description
                $0.peerAddress = peer.description
                $0.versions = .current
            }
            let answer = try await retrying(for: Timeouts.ofThisHost.request, every: .milliseconds(250)) {
                try await client.callAny(except: advertise) {
                    try await WireMembership.Client(wrapping: $0).join(request, options: .within(.seconds(15)))
                }
            }
            return (peer, answer)
        }
        let managers = await client.host.managers().compactMap { HostPort($0) }.filter { $0 != advertise }
        var refusal: APIError?
        for peer in peers where peers.count > 1 {
            let theirs = managers.map { peer == advertise.storePeer ? $0.storePeer : $0.storePeers[0] }
            guard await TCPProbe.bestState(of: theirs, group: client.group) == .open else { continue }
            do {
                return try await register(at: peer)
            } catch let error as RPCError where error.code == .aborted {
                refusal = refusal ?? APIError(503, error.message)
            }
        }
        if let refusal { throw refusal }
        do {
            // The members may have other addresses than the manager that the user has named.
            return try await register(at: peers[0])
        } catch let error as RPCError where error.code == .aborted {
            throw APIError(503, error.message)
        }
    }

    /// Checks that this node reaches a member. etcd would try for a minute, and not name the port.
    private static func requireOpen(_ members: [WireStoreMember], group: any EventLoopGroup) async throws {
        let addresses = members.compactMap { HostPort(String($0.peerURL.dropFirst("https://".count))) }
        let end = ContinuousClock.now + Timeouts.ofThisHost.request
        while let first = addresses.first {
            let state = await TCPProbe.bestState(of: addresses, group: group)
            if state == .open { return }
            // A member restarts when its keys change.
            guard state == .unused, ContinuousClock.now < end else {
                throw APIError(
                    503,
                    "this node cannot reach the swarm's store at \(addresses.map(\.description).joined(separator: ", ")). "
                        + "Open TCP port \(first.port) between the managers in their firewalls, and join again")
            }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    /// Repeats a call until it succeeds, is refused for good, or the time is over.
    private static func retrying<Answer: Sendable>(
        for limit: Duration, every pause: Duration, _ call: () async throws -> Answer
    ) async throws -> Answer {
        let end = ContinuousClock.now + limit
        while true {
            do {
                return try await call()
            } catch let error as RPCError where [.invalidArgument, .permissionDenied, .notFound, .aborted].contains(error.code) {
                throw error
            } catch {
                try Task.checkCancellation()
                guard ContinuousClock.now < end else {
                    let reason = (error as? RPCError)?.message ?? "\(error)"
                    throw APIError(
                        503,
                        "the managers of the swarm have not admitted this node as a manager within \(limit.components.seconds) s "
                            + "(\(reason)). They may be busy: join again")
                }
                try await Task.sleep(for: pause)
            }
        }
    }
}
