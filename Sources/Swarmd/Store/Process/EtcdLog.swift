import FoundationEssentials
import Logging
import Synchronization

/// Forwards etcd's log to swarmd's, and remembers the last error to explain a crash.
final class EtcdLog: Sendable {
    private struct Line: Decodable {
        var level: String
        var msg: String
        var error: String?
    }

    private let logger: Logger
    private let last = Mutex<String?>(nil)
    private let removed = Mutex(false)
    private let lostMembership = Mutex(false)

    init(_ logger: Logger) { self.logger = logger }

    /// The newest warning or error since `reset`.
    var lastError: String? { last.withLock { $0 } }

    /// True if etcd reported that the cluster removed this member.
    var reportsRemoval: Bool { removed.withLock { $0 } }

    /// True if etcd crashed because it no longer finds itself among the members. That happens if a status request arrives just as
    /// the member is removed.
    var reportsLostMembership: Bool { lostMembership.withLock { $0 } }

    /// True if etcd does not know one of its flags.
    var reportsUnknownFlag: Bool { lastError?.hasPrefix(Self.unknownFlag) == true }
    private static let unknownFlag = "flag provided but not defined"

    /// Resets the last error before a new process starts.
    func reset() {
        last.withLock { $0 = nil }
    }

    /// Logs a line from etcd, one level lower than etcd does, because etcd warns about many transient conditions.
    func record(_ text: String) {
        guard let line = try? JSONDecoder().decode(Line.self, from: Data(text.utf8)) else {
            // Not JSON, for example a panic. The first line is the most informative.
            last.withLock { if $0 == nil { $0 = text } }
            // Help follows.
            if reportsUnknownFlag { return logger.debug("etcd: \(text)") }
            return logger.warning("etcd: \(text)")
        }
        let message = line.error.map { "\(line.msg): \($0)" } ?? line.msg
        if message.contains("permanently removed from the cluster") { removed.withLock { $0 = true } }
        if message.contains("failed to find local ID in cluster members") { lostMembership.withLock { $0 = true } }
        switch line.level {
        case "debug": logger.trace("etcd: \(message)")
        case "info": logger.debug("etcd: \(message)")
        case "warn":
            // etcd reports each slow request with these words, which explain nothing.
            if line.msg != "request stats" { last.withLock { $0 = message } }
            logger.info("etcd: \(message)")
        default:
            last.withLock { $0 = message }
            logger.warning("etcd: \(message)")
        }
    }
}
