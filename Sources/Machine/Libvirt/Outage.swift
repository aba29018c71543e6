import Foundation
import Synchronization

/// A time in which libvirt's daemon does not answer, as during its restart after an upgrade.
///
/// All connections of a process share it, so a daemon that stays away delays a command only once.
enum Outage {
    /// The time to wait for a daemon that has answered this process before.
    static let afterLoss = Duration.seconds(60)
    /// The time to wait at the first connection, when the daemon may as well have been stopped for good.
    static let atFirst = Duration.seconds(10)

    private static let starts = Mutex<[String: SuspendingClock.Instant]>([:])

    /// Repeats `connect` while the daemon is away. Blocks.
    ///
    /// - Parameter notify: called once, when the wait has lasted long enough to be noticed.
    static func wait(
        for uri: String, limit: Duration, notify: () -> Void, connect: () throws(LibvirtError) -> OpaquePointer
    ) throws(LibvirtError) -> OpaquePointer {
        var hasNotified = false
        while true {
            do {
                let handle = try connect()
                starts.withLock { $0[host(of: uri)] = nil }
                return handle
            } catch {
                guard error.isDaemonAway, !error.isPermissionDenied else { throw error }
                let waited = SuspendingClock.now - start(of: uri)
                guard waited < limit else { throw error }
                if waited > .seconds(1), !hasNotified {
                    hasNotified = true
                    notify()
                }
                usleep(200_000)
            }
        }
    }

    /// Returns true if the daemon of a local driver has run since this computer started, and so may be restarting.
    static func isPlausible(for uri: String) -> Bool {
        uri.hasSuffix(":///system") && FileManager.default.fileExists(atPath: "/run/libvirt/\(uri.prefix { $0 != ":" })")
    }

    /// Returns the URI without its driver, because one daemon usually serves all drivers of a host.
    private static func host(of uri: String) -> String { String(uri.drop { $0 != ":" }) }

    private static func start(of uri: String) -> SuspendingClock.Instant {
        let host = host(of: uri)
        return starts.withLock { starts in
            if let start = starts[host] { return start }
            starts[host] = .now
            return .now
        }
    }
}
