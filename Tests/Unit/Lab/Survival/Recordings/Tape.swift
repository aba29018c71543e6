import Foundation
import LabFile
import MachineHost
import Synchronization

/// The calls that one deployment got, with their results and times.
struct Tape: Codable {
    struct Call: Codable {
        let key: String
        /// True if it changes the swarm.
        let isAction: Bool
        /// Seconds since the deployment.
        let start: Double
        let duration: Double
        /// As JSON; nil after an error.
        var result: String?
        var error: String?
    }

    /// The trial, and the changes of the stack.
    let title: String
    /// The reason why the stack did not start.
    var refusal: String?
    var calls: [Call] = []
    var duration = 0.0
}

/// Stands between a trial and its swarm.
protocol Deck: Sendable {
    /// - Parameter live: makes the call on a real swarm.
    func call<Value: Codable>(_ key: String, isAction: Bool, live: () async throws -> Value) async throws -> Value
}

/// Makes all calls, and writes them down.
final class RecordingDeck: Deck {
    private let origin = Instant.now
    private let calls = Mutex<[Tape.Call]>([])

    func call<Value: Codable>(_ key: String, isAction: Bool, live: () async throws -> Value) async throws -> Value {
        let start = Instant.now
        func note(result: String? = nil, error: String? = nil) {
            let call = Tape.Call(
                key: key, isAction: isAction, start: Self.seconds(start - origin), duration: Self.seconds(start.elapsed),
                result: result, error: error)
            calls.withLock { $0.append(call) }
        }
        do {
            let value = try await live()
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            note(result: String(decoding: try encoder.encode(value), as: UTF8.self))
            return value
        } catch {
            // A sample is cancelled after its time limit, and all else only at the end of the trial.
            if !Task.isCancelled || key == TapedSwarm.key { note(error: "\(error)") }
            throw error
        }
    }

    /// Returns the calls, without the questions that got the same answer as before.
    func tape(_ title: String) -> Tape {
        var tape = Tape(title: title)
        var latest: [String: Tape.Call] = [:]
        for call in calls.withLock({ $0 }).sorted(by: { $0.start < $1.start }) {
            tape.duration = max(tape.duration, call.start + call.duration)
            let former = latest.updateValue(call, forKey: call.key)
            if call.isAction || former?.result != call.result || former?.error != call.error { tape.calls.append(call) }
        }
        return tape
    }

    private static func seconds(_ duration: Duration) -> Double { (duration.seconds * 1000).rounded() / 1000 }
}

/// Answers each question as the real swarm did at the same time after the last action, and takes as long for it.
///
/// The tape waits before each action until the trial does it. So nothing recovers from a fault or an update that the trial leaves out.
final class PlayingDeck: Deck {
    private struct Position {
        /// The place on the tape at ``time``.
        var seconds = 0.0
        var time = Instant.now
        var actions: [Tape.Call]
    }

    private let tape: Tape
    private let questions: [String: [Tape.Call]]
    private let position: Mutex<Position>
    private let complain: @Sendable (String) -> Void

    /// The seconds for which the last answers stay valid. A trial that asks at other moments needs a little longer.
    private static let overrun = 10.0

    /// - Parameter complain: learns of each call that the tape lacks, because a trial ignores some errors.
    init(_ tape: Tape, complain: @escaping @Sendable (String) -> Void) {
        self.tape = tape
        self.complain = complain
        questions = Dictionary(grouping: tape.calls.filter { !$0.isAction }, by: \.key)
        position = Mutex(Position(actions: tape.calls.filter(\.isAction)))
    }

    /// The actions that the real trial did, and this one has not.
    var omissions: [String] { position.withLock { $0.actions.map { "\(tape.title): left out \($0.key)" } } }

    func call<Value: Codable>(_ key: String, isAction: Bool, live: () async throws -> Value) async throws -> Value {
        guard let call = isAction ? take(action: key) : answer(to: key) else {
            complain("\(tape.title): no \(isAction ? "action" : "answer to") \(key)")
            throw LabError("\(key) was not recorded")
        }
        try await Time.sleep(for: .seconds(call.duration))
        guard let result = call.result else { throw LabError(call.error ?? "") }
        return try JSONDecoder().decode(Value.self, from: Data(result.utf8))
    }

    private func take(action key: String) -> Tape.Call? {
        position.withLock { position in
            guard let index = position.actions.firstIndex(where: { $0.key == key }) else { return nil }
            let action = position.actions.remove(at: index)
            position.seconds = action.start
            position.time = .now
            return action
        }
    }

    private func answer(to key: String) -> Tape.Call? {
        let seconds = position.withLock { min($0.seconds + $0.time.elapsed.seconds, $0.actions.first?.start ?? .infinity) }
        guard seconds < tape.duration + Self.overrun, let calls = questions[key] else { return nil }
        return calls.last { $0.start <= seconds } ?? calls.first
    }
}
