import Foundation
import Processes
import SeededRandom

/// A client that reads and changes random objects through random managers, and records each operation.
struct RandomClient {
    let number: Int
    let hosts: [Host]
    let start: ContinuousClock.Instant
    private var random: SeededRandom
    private var changes = 0
    private(set) var operations: [SwarmObject: [Operation]] = [:]

    /// Seconds to wait for a response. Some clients give up on requests that succeed later, others wait until managers have retried.
    private var patience: Int { number.isMultiple(of: 2) ? 20 : 4 }

    init(_ number: Int, hosts: [Host], start: ContinuousClock.Instant, seed: UInt64) {
        self.number = number
        self.hosts = hosts
        self.start = start
        random = SeededRandom(seed: seed &+ UInt64(number))
    }

    mutating func work(until end: ContinuousClock.Instant) async throws {
        while ContinuousClock.now < end {
            let object = SwarmObject.all[Int.random(in: 0..<SwarmObject.all.count, using: &random)]
            let reader = hosts[Int.random(in: 0..<hosts.count, using: &random)]
            let writer = hosts[Int.random(in: 0..<hosts.count, using: &random)]
            let choice = Int.random(in: 0..<20, using: &random)
            let pause = Int.random(in: 0...400, using: &random)
            if let json = try await read(object, through: reader) {
                try await change(object, json, choice, through: writer)
            }
            try await Task.sleep(for: .milliseconds(pause))
        }
    }

    /// Returns the API's representation, which is empty for a missing object; nil if the manager does not answer.
    mutating func read(_ object: SwarmObject, through host: Host) async throws -> String? {
        let asked = ContinuousClock.now
        guard let answer = try? await host.ask("GET", "\(object)", within: patience) else { return nil }
        guard answer.status < 400 || answer.status == 404 else { return nil }
        let json = answer.status == 404 ? "" : answer.text
        record(try json.isEmpty ? .read(nil, version: 0) : object.observed(in: json), .done, of: object, host, since: asked)
        return json
    }

    private mutating func change(_ object: SwarmObject, _ json: String, _ choice: Int, through host: Host) async throws {
        changes += 1
        let value = number * 1_000_000 + changes
        let asked = ContinuousClock.now
        let action: Operation.Action
        let outcome: Operation.Outcome
        if json.isEmpty {
            guard object.kind != .nodes else { return }
            action = .create(value)
            outcome = try await send("POST", "/\(object.kind.rawValue)/create", object.spec(value), to: host)
        } else if choice == 0, object.kind != .nodes {
            action = .remove
            outcome = try await send("DELETE", "\(object)", nil, to: host)
        } else if choice == 1, object.kind != .configs {
            action = .update(value, from: nil)
            let command = object.kind == .nodes ? "docker node update" : "docker service update --detach"
            let result = try await host.attempt("timeout \(patience) \(command) --label-add value=\(value) \(object.name)")
            outcome = result.succeeded ? .done : Self.outcome(of: result.errorText)
        } else {
            guard case .read(_, let version) = try object.observed(in: json) else { return }
            action = .update(value, from: version)
            outcome = try await send("POST", "\(object)/update?version=\(version)", object.spec(value, changing: json), to: host)
        }
        record(action, outcome, of: object, host, since: asked)
    }

    private func send(_ method: String, _ path: String, _ body: String?, to host: Host) async throws -> Operation.Outcome {
        do {
            let answer = try await host.ask(method, path, body, within: patience)
            return answer.status < 400 ? .done : answer.status < 500 ? .refused(answer.text) : Self.outcome(of: answer.text)
        } catch CommandError.failed(_, let status, _) {
            // curl's status 7 means that there was no connection.
            return status == 7 ? .refused("no connection") : .unknown("curl: \(status)")
        }
    }

    private static func outcome(of message: String) -> Operation.Outcome {
        message.contains("update out of sequence") ? .refused(message) : .unknown(message)
    }

    private mutating func record(
        _ action: Operation.Action, _ outcome: Operation.Outcome, of object: SwarmObject, _ host: Host,
        since asked: ContinuousClock.Instant
    ) {
        let operation = Operation(
            action: action, outcome: outcome, time: asked - start...ContinuousClock.now - start, path: "\(number)→\(host.name)")
        operations[object, default: []].append(operation)
    }
}
