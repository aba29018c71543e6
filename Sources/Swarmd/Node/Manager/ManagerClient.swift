import DockerAPI
import GRPCCore
import IPAddresses
import NIOCore
import SwarmAgent
import SwarmRPC

/// Calls managers of the swarm with this node's certificate.
struct ManagerClient: Sendable {
    /// Knows the managers' addresses and the node's certificate. Both may change between two attempts.
    let host: any AgentHost
    let group: any EventLoopGroup

    /// Calls one manager after the other until one answers.
    ///
    /// - Parameter own: This node's address as a manager, if it cannot answer the call itself.
    /// - Throws: the last manager's error.
    func callAny<Answer: Sendable>(
        except own: HostPort? = nil, _ call: (ManagerConnection.Client) async throws -> Answer
    ) async throws -> Answer {
        var last: any Error = APIError(503, "no manager of the swarm is known")
        for address in await host.managers().shuffled() where address != own?.description {
            do {
                return try await ManagerConnection.with(
                    await host.endpoint(of: address), tls: try await host.clientTLS(), timeout: .seconds(3), group: group, call)
            } catch {
                last = error
            }
        }
        throw last
    }

    /// Returns the address from which this node reaches a manager.
    func localAddress() async throws -> IPAddress {
        var last: any Error = APIError(503, "no manager of the swarm is known")
        for manager in await host.managers() {
            do { return try await ManagerConnection.localAddress(towards: manager, group: group) } catch { last = error }
        }
        throw last
    }

    /// Calls the leader. While there is none, the call is repeated.
    ///
    /// - Throws: `APIError`.
    func callLeader<Answer: Sendable>(
        within limit: Duration = .seconds(10), _ call: (ManagerConnection.Client) async throws -> Answer
    ) async throws -> Answer {
        let end = ContinuousClock.now + limit
        var untried: [String] = []
        var leader: String?
        var last = APIError.remote(.unavailable, "no manager of the swarm is known")
        while true {
            if untried.isEmpty { untried = await host.managers().shuffled() }
            if let address = leader ?? untried.popLast() {
                leader = nil
                do {
                    return try await ManagerConnection.with(
                        await host.endpoint(of: address), tls: try await host.clientTLS(), timeout: .seconds(3), group: group,
                        call)
                } catch let error as RPCError {
                    last = APIError(error)
                    if let elsewhere = NotLeader(error) {
                        leader = elsewhere.leader
                    } else if error.code != .unavailable {
                        throw last
                    }
                } catch let error as ManagerUnreachable {
                    last = .remote(.unavailable, error.description)
                }
            }
            guard ContinuousClock.now < end else { throw last }
            if leader == nil { try await Task.sleep(for: .milliseconds(50)) }
        }
    }
}
