import DockerAPI
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// The checked options of `docker swarm join`.
struct JoinPlan: Sendable {
    /// The managers to ask, as `host:port`.
    let managers: [String]
    let token: JoinToken
    let availability: Availability
    /// Has no advertised address unless the user has chosen one.
    let membership: Membership

    init(_ request: SwarmJoinRequest, on addresses: HostAddresses) throws {
        let remotes = (request.remoteAddresses ?? []).filter { !$0.isEmpty }
        guard !remotes.isEmpty else { throw APIError(400, "at least 1 RemoteAddr is required to join") }
        let listen = try addresses.listen(request.listenAddress ?? "")
        managers = try remotes.map { try HostAddresses.remote($0).description }
        let chosen = request.advertiseAddress ?? ""
        // Nil for the one from which the node reaches the managers, as in Swarm mode.
        let advertise = chosen.isEmpty && listen.isAnyAddress ? nil : try addresses.advertise(chosen, listen: listen)
        let dataPath = try addresses.dataPath(
            request.dataPathAddress ?? "", advertise: advertise ?? HostPort(host: "", port: listen.port))
        guard request.joinToken?.isEmpty == false else {
            throw APIError.remote(.invalidArgument, "A valid join token is necessary to join this cluster")
        }
        do { token = try JoinToken(parsing: request.joinToken ?? "") } catch { throw APIError(500, "invalid join token") }
        availability = try Availability(requested: request.availability)
        membership = Membership(
            listenAddress: listen.description, advertiseAddress: advertise?.description ?? "", dataPathAddress: dataPath,
            managers: [:], hasStore: false, interface: advertise.flatMap { addresses.interface(of: $0.host) },
            hasFixedAddress: advertise != nil)
    }
}
