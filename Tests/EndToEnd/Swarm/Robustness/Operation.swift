import Foundation

/// An operation of a client on one object of the swarm, such as a config.
struct Operation: Sendable {
    /// Each written value is unique, so a read shows which write it saw.
    enum Action: Hashable, Sendable {
        case create(Int)
        /// `from` is the version that the change is based on. It is nil for the `docker` client, which reads it itself.
        case update(Int, from: UInt64?)
        case remove
        /// The value is nil if the object does not exist.
        case read(Int?, version: UInt64)
    }
    enum Outcome: Hashable, Sendable {
        case done
        /// The response says that nothing was changed.
        case refused(String)
        /// The operation may happen at any later time, or never.
        case unknown(String)
    }

    var action: Action
    var outcome = Outcome.done
    /// Time of the request and of its response, since the start of the test.
    var time: ClosedRange<Duration>
    /// Names the client and the manager that it asked.
    var path = ""
}

extension Operation.Action: CustomStringConvertible {
    var description: String {
        switch self {
        case .create(let value): "create with \(value)"
        case .update(let value, let version?): "update version \(version) to \(value)"
        case .update(let value, nil): "update to \(value)"
        case .remove: "remove"
        case .read(let value?, let version): "read \(value) in version \(version)"
        case .read(nil, _): "read nothing"
        }
    }
}

extension Operation: CustomStringConvertible {
    var description: String {
        let result =
            switch outcome {
            case .done: "done"
            case .refused(let reason): "refused: \(reason)"
            case .unknown(let reason): "unknown: \(reason)"
            }
        return "\(time.lowerBound.inSeconds) to \(time.upperBound.inSeconds) \(path) \(action): \(result)"
    }
}

extension Duration {
    /// For example `12.345`.
    var inSeconds: String { String(format: "%.3f", self / .seconds(1)) }
}
