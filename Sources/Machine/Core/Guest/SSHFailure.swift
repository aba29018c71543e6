import Foundation
import MachineModel

/// A connection that `ssh` could not make.
public struct SSHFailure: Error, Equatable, CustomStringConvertible {
    public var host: String
    /// The end of ssh's log.
    public var reason: String
    /// True if the server answered and another attempt would fail, too.
    public var isFinal: Bool

    /// Parses the log that ssh writes with the level `VERBOSE`.
    ///
    /// - Returns: nil if the login succeeded. The remote command may have started then.
    init?(host: String, log: String, knownHosts: URL) {
        let lines = log.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("Warning: Permanently added") }
        if lines.contains(where: { $0.hasPrefix("Authenticated to ") }) { return nil }
        self.host = host
        reason = lines.suffix(2).map { $0.prefix(500) }.joined(separator: "; ")
        if reason.isEmpty { reason = "ssh gives no reason" }
        let isUnknown = lines.contains { $0.hasPrefix("Host key verification failed") }
        if isUnknown { reason += " If the host was installed again, delete \(knownHosts.path)" }
        isFinal = isUnknown || lines.contains { $0.contains("Permission denied") }
    }

    public var description: String { "cannot log in to \(host): \(reason.printable)" }
}
