import Basics
import Foundation
import MachineHost

/// Docker Hub behind a network that is sometimes there: repeats requests that may still succeed, and spares others the wait.
///
/// The registries of all networks share the outcome of the last request, in a file.
struct Upstream: Sendable {
    let settings: RegistrySettings
    let folder: URL

    private enum Outcome: String {
        case answered, failed, silent

        /// Seconds for which it predicts the next one.
        var lifetime: TimeInterval {
            switch self {
            case .answered: 3600
            case .failed: 10
            case .silent: 60
            }
        }
    }

    private static let pauses: [Duration] = [.milliseconds(500), .milliseconds(1500)]
    /// Seconds to connect to an upstream that has answered lately. A name server that is down costs five.
    private static let patientTimeout = 20

    /// Sends a request, and repeats it after a failure that may pass.
    ///
    /// - Parameter despiteSilence: false fails at once while the upstream drops packets.
    /// - Throws: ``HubClient/Failure``.
    func send<Value>(despiteSilence: Bool = false, _ request: (HubClient) async throws -> Value) async throws -> Value {
        let last = lastOutcome
        guard last != .silent || despiteSilence else { throw HubClient.Failure.unreachable("it does not answer", .silence) }
        var (client, pauses) = (HubClient(settings: settings), Self.pauses[...])
        while true {
            do {
                let value = try await request(client)
                record(.answered)
                return value
            } catch HubClient.Failure.unreachable(let reason, let outage) {
                let mayPass = outage == .fault ? last != .failed : last == .answered
                guard mayPass, let pause = pauses.popFirst() else {
                    record(outage == .silence ? .silent : .failed)
                    throw HubClient.Failure.unreachable(reason, outage)
                }
                if outage == .silence { (client.connectTimeout, pauses) = (Self.patientTimeout, []) }
                try await Task.sleep(for: pause)
            }
        }
    }

    /// Asks a silent upstream again, so that pulls do not have to.
    func probeIfSilent() async {
        guard lastOutcome == .silent, !Self.isRecent(file.modificationDate, 5),
            let lock = try? FileLock.tryAcquire(folder.appending(path: "watch.lock"))
        else { return }
        defer { withExtendedLifetime(lock) {} }
        do {
            try await HubClient(settings: settings, connectTimeout: 10).ping()
            record(.answered)
        } catch HubClient.Failure.unreachable(_, .silence) { record(.silent) } catch { record(.failed) }
    }

    private var file: URL { folder.appending(path: "outcome") }

    private var lastOutcome: Outcome? {
        guard let words = try? String(contentsOf: file, encoding: .utf8).split(separator: " ", maxSplits: 1), words.count == 2,
            words[1] == settings.upstream, let outcome = Outcome(rawValue: String(words[0]))
        else { return nil }
        return Self.isRecent(file.modificationDate, outcome.lifetime) ? outcome : nil
    }

    private func record(_ outcome: Outcome) {
        try? MachineStore.makeFolder(folder)
        try? Data("\(outcome.rawValue) \(settings.upstream)".utf8).write(to: file, options: .atomic)
    }

    /// A time in the future is not recent: the clock was corrected.
    private static func isRecent(_ date: Date?, _ seconds: TimeInterval) -> Bool {
        date.map { (-1...seconds).contains(-$0.timeIntervalSinceNow) } ?? false
    }
}
