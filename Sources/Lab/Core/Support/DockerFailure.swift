import Foundation

/// The errors of Docker that `lab` reacts to. Docker has no error codes, so this is the only place that reads its messages.
package enum DockerFailure: CaseIterable, Sendable {
    case noLeader
    /// The node is a worker.
    case worker
    /// The node is in no swarm.
    case notInSwarm
    case locked
    /// A join has outlasted the engine's timeout, and goes on.
    case joinContinues
    /// A new swarm exists, but its settings were not stored in time.
    case settingsNotApplied
    /// `docker cp` has not found the path in the container.
    case containerPathNotFound
    /// The client has not found a local file.
    case fileNotFound
    /// A secret, config or network does not exist.
    case objectNotFound

    /// Classifies a message of the engine or the client. The first matching case wins.
    package init?(_ message: String) {
        guard let failure = Self.allCases.first(where: { $0.phrases.contains(where: message.contains) }) else { return nil }
        self = failure
    }

    package init?(_ error: any Error) {
        self.init("\(error)")
    }

    private var phrases: [String] {
        switch self {
        case .noLeader: ["does not have a leader"]
        case .worker: ["Worker nodes can't be used"]
        case .notInSwarm: ["not a swarm manager"]
        case .locked: ["needs to be unlocked"]
        case .joinContinues: ["will continue in the background"]
        case .settingsNotApplied: ["error updating cluster settings"]
        case .containerPathNotFound: ["Could not find the file", "No such container:path"]
        case .fileNotFound: ["no such file"]
        case .objectNotFound: ["not found"]
        }
    }
}
