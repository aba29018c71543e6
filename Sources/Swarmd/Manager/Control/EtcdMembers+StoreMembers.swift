import DockerAPI
import SwarmStore

extension EtcdMembers: StoreMembers {
    public func add(peerURL: String, node: String) async throws -> (id: UInt64, all: [UInt64: String]) {
        func urls(_ members: [StoreMember]) -> [UInt64: String] {
            Dictionary(members.map { ($0.id, $0.peerURLs.first ?? "") }) { first, _ in first }
        }
        do {
            let current = try await members()
            // Another node's member may still be listed with this URL, if that node has moved and the store has not noticed.
            if let known = current.first(where: { $0.peerURLs.contains(peerURL) && ($0.name.isEmpty || $0.name == node) }) {
                return (known.id, urls(current))
            }
            // etcd would refuse, and log a warning for each attempt of each waiting manager.
            guard !current.contains(where: \.isLearner) else { throw MembershipError.anotherLearnerExists }
            let (added, all) = try await addLearner(peerURL: peerURL)
            return (added.id, urls(all))
        } catch let error as MembershipError {
            throw APIError.remote(.unavailable, error.description)
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }

    public func confirm(_ id: UInt64) async throws -> Bool {
        do {
            try await promote(id)
            return true
        } catch MembershipError.notInSync {
            return false
        } catch MembershipError.notLearner {
            return true
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }

    public func remove(_ id: UInt64) async throws {
        do {
            try await remove(id, within: .seconds(10))
        } catch MembershipError.notFound {
            // Already removed.
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }

    public func move(_ id: UInt64, to peerURL: (String?) -> String) async throws {
        do {
            guard let member = try await members().first(where: { $0.id == id }) else { return }
            let url = peerURL(member.peerURLs.first)
            if member.peerURLs != [url] { try await updatePeerURL(id, to: url) }
        } catch MembershipError.notFound {
            // Removed meanwhile.
        } catch let error as MembershipError {
            // Another member still has this URL, until it reports its new address.
            throw APIError.remote(.unavailable, error.description)
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }

    public func voters() async throws -> Set<UInt64> {
        do {
            return Set(try await members().filter { !$0.isLearner }.map(\.id))
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }

    /// The size of the store's contents from which it takes no new objects. The rest of etcd's quota is for changes to existing ones.
    private static let contentLimit: UInt64 = 256 << 20

    public func hasSpace() async -> Bool {
        guard let status = try? await status() else { return true }
        return status.sizeInUse < Self.contentLimit
    }

    public func transferLeadership(to id: UInt64) async throws {
        do {
            try await moveLeader(to: id)
        } catch let error as StoreError {
            throw APIError.remote(.unavailable, error.description)
        }
    }
}
