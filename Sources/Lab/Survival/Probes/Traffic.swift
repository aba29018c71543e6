import LabFile
import MachineHost
import Synchronization

/// Sends the requests of a trial at a steady rate, through all living nodes, as a load balancer in front of the swarm would.
final class Traffic: Sendable {
    private struct State {
        var requests: [Request] = []
        /// The times at which the requests without a result were sent.
        var open: [Double] = []
        /// By probe, the time of the last failure, and those of the good answers on new connections since then.
        var streaks: [Int: (failure: Double, answers: [Double])] = [:]
        /// The nodes that are off, or cut off.
        var lost: Set<String> = []
        /// By node, the probes that have not answered there since its return.
        var returning: [String: Set<Int>] = [:]
    }

    let probes: [Probe]
    /// The time after which a request has failed.
    let timeout: Duration
    private let nodes: [(name: String, address: String)]
    private let origin = Instant.now
    private let state = Mutex(State())

    /// Longer than the two seconds between a task's removal from the load balancer and its stop signal.
    static let slowness = Duration.seconds(4)
    /// The time between two new connections of a probe.
    static let interval = Duration.milliseconds(200)
    /// The time between two slow requests of a probe. Several have to be open when a task is killed, or chance decides on advice.
    static let slowInterval = Duration.milliseconds(400)
    /// With more probes, each asks less often, so that the requests do not slow the swarm down.
    private static let probesAtFullRate = 8

    init(_ probes: [Probe], nodes: [(name: String, address: String)], timeout: Duration) {
        (self.probes, self.nodes, self.timeout) = (probes, nodes, timeout)
    }

    /// The seconds since this traffic was created, which is the clock of a trial.
    var now: Double { origin.elapsed.seconds }
    var requests: [Request] { state.withLock { $0.requests } }

    /// Stops asking a node. Its open requests do not count, because a load balancer would repeat them.
    func leave(_ node: String) { state.withLock { _ = $0.lost.insert(node) } }

    /// Asks a node again. Its failures count from its first good answer on.
    func readmit(_ node: String) {
        state.withLock {
            $0.lost.remove(node)
            $0.returning[node] = Set(probes.indices.filter { !probes[$0].port.isOnHost })
        }
    }

    /// Returns the time from which a probe has had only good answers, through all nodes; nil if it has not.
    func steadySince(_ probe: Int) -> Double? {
        state.withLock { state in
            guard !state.returning.values.contains(where: { $0.contains(probe) }) else { return nil }
            return state.streaks[probe]?.answers.min()
        }
    }

    /// Waits until each request that has been sent so far has a result.
    func waitForOpenRequests() async throws {
        let time = now
        while state.withLock({ $0.open.contains { $0 <= time } }) { try await Time.sleep(for: Self.interval) }
    }

    /// Sends requests until `work` has ended. Those that are still open then do not count.
    ///
    /// - Parameter focus: the services whose probes get the full rate; empty for all.
    func during<Result: Sendable>(focus: [String] = [], _ work: () async throws -> Result) async throws -> Result {
        let main = probes.indices.filter { focus.isEmpty || focus.contains(where: probes[$0].concerns) }
        func stretch(_ count: Int) -> Int { min(5, 1 + max(0, count - 1) / Self.probesAtFullRate) }
        return try await withThrowingDiscardingTaskGroup { group in
            defer { group.cancelAll() }
            for (index, probe) in probes.enumerated() {
                let factor = main.contains(index) ? stretch(main.count) : min(5, 2 * stretch(probes.count))
                group.addTask { await self.repeatRequests(of: index, as: .new, every: Self.interval * factor) }
                guard main.contains(index), probe.scheme != .tcp, probe.holdsConnections else { continue }
                group.addTask { await self.repeatRequests(of: index, as: .slow, every: Self.slowInterval * factor) }
                for turn in nodes.indices {
                    group.addTask { await self.keepConnection(of: index, turn: turn, every: .seconds(factor)) }
                }
            }
            return try await work()
        }
    }

    /// Begins requests without waiting for earlier ones, as independent clients do.
    private func repeatRequests(of probe: Int, as client: Request.Client, every interval: Duration) async {
        await withDiscardingTaskGroup { group in
            var (turn, next) = (0, Instant.now)
            while !Task.isCancelled {
                group.addTask { [turn] in await self.ask(probe, as: client, turn: turn)?.close() }
                (turn, next) = (turn + 1, max(next + interval, .now))
                try? await Time.sleep(until: next)
            }
        }
    }

    private func keepConnection(of probe: Int, turn: Int, every interval: Duration) async {
        var kept: Link?
        defer { kept?.close() }
        while !Task.isCancelled {
            if let link = kept, state.withLock({ $0.lost.contains(link.node) }) { kept.take()?.close() }
            kept = await ask(probe, as: .kept, turn: turn, over: kept)
            try? await Time.sleep(for: interval)
        }
    }

    private struct Link {
        let node: String
        let connection: any ProbeClient

        func close() { connection.close() }
    }

    /// Sends one request, and records its result.
    ///
    /// - Returns: the connection, if it can carry another request.
    private func ask(_ index: Int, as client: Request.Client, turn: Int, over kept: Link? = nil) async -> Link? {
        let (probe, sent, lost) = (probes[index], now, state.withLock { $0.lost })
        state.withLock { $0.open.append(sent) }
        defer { state.withLock { if let position = $0.open.firstIndex(of: sent) { $0.open.remove(at: position) } } }
        let living = nodes.filter { !lost.contains($0.name) }
        let candidates = living.indices.map { living[($0 + turn) % living.count] }.prefix(probe.port.isOnHost ? living.count : 1)
        var (link, node, failure) = (kept, kept?.node ?? "", String?.some("no node is left"))
        do throws(ProbeConnection.Failure) {
            for (position, candidate) in candidates.enumerated() where link == nil {
                node = candidate.name
                do throws(ProbeConnection.Failure) {
                    link = Link(
                        node: node, connection: try await probe.connect(to: candidate.address, timeout: timeout))
                } catch { if position == candidates.count - 1 { throw error } }
            }
            if let connection = link?.connection, probe.scheme == .tcp {
                try await connection.checkOpen()
                failure = nil
            } else if let connection = link?.connection {
                let response = try await connection.request(
                    keepsAlive: client == .kept, pause: client == .slow ? Self.slowness : .zero)
                failure = probe.accepts(status: response.status) ? nil : "status \(response.status)"
                if !response.keepsConnection { link.take()?.close() }
            }
        } catch {
            link.take()?.close()
            // Servers may close an idle connection at any time, and clients then repeat the request on a new one.
            if kept != nil, error == .closed, !Task.isCancelled { return await ask(index, as: client, turn: turn) }
            failure = error.description
        }
        if !Task.isCancelled { record(Request(probe: index, client: client, node: node, sent: sent, failure: failure)) }
        return link
    }

    private func record(_ request: Request) {
        state.withLock { state in
            if request.failure == nil, !state.lost.contains(request.node) { state.returning[request.node]?.remove(request.probe) }
            let isExcused = state.lost.contains(request.node) || state.returning[request.node]?.contains(request.probe) == true
            guard request.failure == nil || !isExcused else { return }
            state.requests.append(request)
            var streak = state.streaks[request.probe] ?? (-.infinity, [])
            if request.failure != nil, request.client != .slow {
                streak = (max(streak.failure, request.sent), streak.answers.filter { $0 > request.sent })
            } else if request.client == .new, request.sent > streak.failure {
                streak.answers.append(request.sent)
            }
            state.streaks[request.probe] = streak
        }
    }
}
