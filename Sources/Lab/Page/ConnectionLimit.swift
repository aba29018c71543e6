import LabFile
import NIOCore
import Synchronization

/// Counts the connections of each address.
final class ConnectionLimit: Sendable {
    private let counts = Mutex<[String: Int]>([:])
    private let limit: Int

    init(limit: Int) { self.limit = limit }

    /// - Throws: an error, which closes the connection, if the address has too many.
    func add(_ channel: any Channel) throws {
        let address = channel.remoteAddress?.ipAddress ?? ""
        try counts.withLock {
            guard $0[address, default: 0] < limit else {
                channel.close(promise: nil)
                throw LabError("too many connections")
            }
            $0[address, default: 0] += 1
        }
        channel.closeFuture.whenComplete { [self] _ in
            counts.withLock {
                $0[address, default: 1] -= 1
                if $0[address] == 0 { $0[address] = nil }
            }
        }
    }
}
