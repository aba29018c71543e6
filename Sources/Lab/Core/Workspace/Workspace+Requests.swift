import LabFile
import MachineModel

extension Workspace {
    /// Rejects a third-party lesson's `http` expectation about a server outside the lab. The host sends these requests, so the closed
    /// network does not apply to them.
    func checkRequest(to url: String) async throws {
        let allowed = settings.allowed ?? []
        guard settings.origin == .thirdPartyLesson, !allowed.contains(.all) else { return }
        // The pattern admits no user name, which could make curl see another host.
        guard let match = url.prefixMatch(of: #/(https?)://([A-Za-z0-9._-]+)(?::([0-9]{1,5}))?(?:[/?#]|\z)/#) else {
            throw LabError("a third-party lesson can only request its own machines: use http://${machine.NAME.ip}/")
        }
        let host = match.2.lowercased()
        let port = match.3.flatMap { Int($0) } ?? (match.1 == "https" ? 443 : 80)
        guard try await !machines().flatMap(\.allAddresses).contains(host), !allowed.names(host: host, port: port) else { return }
        throw LabError(
            "a third-party lesson can only request its own machines. To permit this server, add --allow \(host):\(port)")
    }
}
