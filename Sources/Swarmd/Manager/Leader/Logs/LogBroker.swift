import AsyncAlgorithms
import SwarmModel
import SwarmRPC
import Synchronization

/// Delivers container logs from nodes to readers. Each reader becomes a subscription on the nodes that run the containers, and
/// each node publishes its lines in batches, no faster than the reader consumes them.
final class LogBroker: Sendable {
    typealias Batches = AsyncThrowingChannel<WireLogBatch, any Error>

    private struct Reader {
        var selection: LogSelection
        var batches: Batches
        /// Nodes that have not finished. A reader that follows the logs waits for none.
        var pending: Set<String>
        var started: Set<String> = []
        var publishers: [Int: @Sendable () -> Void] = [:]
        /// The reason why lines are missing, by node.
        var missing: [String: String] = [:]
    }

    private struct Inner {
        var readers: [String: Reader] = [:]
        var next = 0
    }

    private let inner = Mutex(Inner())
    private let sessions: Sessions
    private let assignments: AssignmentTable
    /// Time for a node to start publishing.
    private let startTimeout: Duration

    init(sessions: Sessions, assignments: AssignmentTable, startTimeout: Duration = .seconds(5)) {
        self.sessions = sessions
        self.assignments = assignments
        self.startTimeout = startTimeout
    }

    // MARK: - Readers

    /// Passes batches to `deliver` until all nodes have finished; without end if the selection follows the logs.
    func read(_ selection: LogSelection, deliver: (WireLogBatch) async throws -> Void) async throws {
        var generator = SystemRandomNumberGenerator()
        let id = Identifier.make(using: &generator)
        let batches = Batches()
        let nodes = Set(assignments.nodes(of: selection.source).keys)
        if case .task(let task) = selection.source, nodes.isEmpty, !selection.follows {
            throw LogsIncomplete(reasons: "task \(task) has not been scheduled")
        }
        inner.withLock { $0.readers[id] = Reader(selection: selection, batches: batches, pending: nodes) }
        defer { remove(id) }
        let timer = Task { [startTimeout] in
            try await Task.sleep(for: startTimeout)
            skipSilentNodes(id)
        }
        defer { timer.cancel() }
        for node in selection.follows ? sessions.connected : nodes {
            if !sessions.send(Self.subscription(id, selection), to: node) { markMissing(node, of: id) }
        }
        endIfComplete(id)
        for try await batch in batches { try await deliver(batch) }
    }

    private static func subscription(_ id: String, _ selection: LogSelection) -> WireManagerMessage {
        .with {
            $0.logs.id = id
            $0.logs.request = selection.wire
        }
    }

    /// Returns the open subscriptions, for a node that has just connected.
    func subscriptions() -> [WireManagerMessage] {
        inner.withLock { $0.readers.filter(\.value.selection.follows).map { Self.subscription($0.key, $0.value.selection) } }
    }

    private func remove(_ id: String) {
        let reader = inner.withLock { $0.readers.removeValue(forKey: id) }
        reader?.batches.finish()
        for end in reader?.publishers.values ?? [:].values { end() }
    }

    /// Ends all readers.
    func finish() {
        for id in inner.withLock({ Array($0.readers.keys) }) { remove(id) }
    }

    // MARK: - Publishers

    /// Registers a node's publisher for a reader.
    ///
    /// - Parameter end: called when the reader disconnects.
    /// - Returns: the publisher's key and the channel for its batches; nil if the reader has already disconnected.
    func open(_ id: String, node: String, end: @escaping @Sendable () -> Void) -> (key: Int, batches: Batches)? {
        inner.withLock { inner in
            guard let reader = inner.readers[id] else { return nil }
            inner.next += 1
            inner.readers[id]?.publishers[inner.next] = end
            inner.readers[id]?.started.insert(node)
            return (inner.next, reader.batches)
        }
    }

    /// Returns the lines that a node may publish for a reader: those of its own tasks that the reader has selected.
    func accepted(_ lines: [WireLogLine], from node: String, for id: String) -> [WireLogLine] {
        guard let source = inner.withLock({ $0.readers[id]?.selection.source }) else { return [] }
        let tasks = Set(lines.map(\.taskID)).filter { assignments.task($0, of: node).map(source.includes) == true }
        return lines.filter { tasks.contains($0.taskID) }
    }

    /// Records why a node that runs some of a reader's tasks cannot send all their lines.
    func note(gap reason: String, from node: String, for id: String) {
        inner.withLock { if $0.readers[id]?.pending.contains(node) == true { $0.readers[id]?.missing[node] = reason } }
    }

    /// - Parameter isComplete: true if the node has sent everything.
    func close(_ id: String, publisher: Int, node: String, isComplete: Bool) {
        let wasThere = inner.withLock { $0.readers[id]?.publishers.removeValue(forKey: publisher) != nil }
        guard wasThere else { return }
        if isComplete {
            inner.withLock { _ = $0.readers[id]?.pending.remove(node) }
        } else {
            markMissing(node, of: id)
        }
        endIfComplete(id)
    }

    private func markMissing(_ node: String, of id: String) {
        inner.withLock { inner in
            if inner.readers[id]?.pending.remove(node) != nil {
                inner.readers[id]?.missing[node] = "node \(node) is not available"
            }
        }
    }

    /// Gives up on nodes that have not started publishing.
    private func skipSilentNodes(_ id: String) {
        let silent = inner.withLock { inner in inner.readers[id].map { $0.pending.subtracting($0.started) } ?? [] }
        for node in silent { markMissing(node, of: id) }
        endIfComplete(id)
    }

    private func endIfComplete(_ id: String) {
        let reader = inner.withLock { inner in
            inner.readers[id].flatMap { $0.pending.isEmpty && !$0.selection.follows ? $0 : nil }
        }
        guard let reader else { return }
        guard !reader.missing.isEmpty else { return reader.batches.finish() }
        let reasons = Set(reader.missing.values).sorted().joined(separator: ", ")
        reader.batches.fail(LogsIncomplete(reasons: reasons))
    }
}

/// Some nodes could not deliver their logs.
struct LogsIncomplete: Error, CustomStringConvertible {
    var reasons: String

    var description: String {
        "warning: incomplete log stream. some logs could not be retrieved for the following reasons: \(reasons)"
    }
}
