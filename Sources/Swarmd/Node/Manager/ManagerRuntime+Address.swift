import IPAddresses
import Logging
import SwarmRPC
import SwarmStore

extension ManagerRuntime {
    /// Enters this member's present address into the store, as soon as there is a leader. If this member cannot reach the leader, the
    /// leader enters the address when the node reports it.
    func announceAddress(logger: Logger) async {
        while !Task.isCancelled {
            do {
                let own = try await members.status().memberID
                guard let member = try await members.members(within: .seconds(5)).first(where: { $0.id == own }) else {
                    return
                }
                // Another program may have taken the preferred port.
                let url = advertise.storePeerURL(after: storePeers.count > 1 ? member.peerURLs.first : nil)
                if member.peerURLs == [url] { return }
                try await members.updatePeerURL(own, to: url, within: .seconds(5))
                return logger.notice("the store has this member's new address", metadata: ["url": "\(url)"])
            } catch {
                logger.debug("cannot enter this member's address into the store, retrying", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .seconds(2))
            }
        }
    }
}
