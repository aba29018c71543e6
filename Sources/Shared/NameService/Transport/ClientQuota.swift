import IPAddresses
import Synchronization

/// Limits the number of concurrent operations, in total and per client.
final class ClientQuota: Sendable {
    private let limit: Int
    private let limitPerClient: Int
    private let counts = Mutex<(all: Int, by: [IPv4Address: Int])>((0, [:]))

    init(limit: Int, perClient: Int) {
        self.limit = limit
        limitPerClient = perClient
    }

    /// Reserves a slot. Returns false if a limit is reached.
    func acquire(_ client: IPv4Address) -> Bool {
        counts.withLock { counts in
            guard counts.all < limit, counts.by[client, default: 0] < limitPerClient else { return false }
            counts.all += 1
            counts.by[client, default: 0] += 1
            return true
        }
    }

    func release(_ client: IPv4Address) {
        counts.withLock { counts in
            counts.all -= 1
            let left = counts.by[client, default: 1] - 1
            counts.by[client] = left > 0 ? left : nil
        }
    }
}
