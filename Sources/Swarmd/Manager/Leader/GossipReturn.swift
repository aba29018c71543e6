/// Computes when Docker's workers would find the only manager in their gossip again, after a restart of its engine.
///
/// That manager knows no peer, and each worker looks for it only once a minute. Until then, their tasks do not find each other.
struct GossipReturn: Sendable {
    private static let interval: Duration = .seconds(60)

    /// The time at which each node has joined the gossip.
    private var starts: [String: ContinuousClock.Instant] = [:]

    /// - Parameter age: see `NodeReport.gossipAge`.
    mutating func record(_ node: String, age: Duration, now: ContinuousClock.Instant) { starts[node] = now - age }

    mutating func forget(_ node: String) { starts[node] = nil }

    /// Returns the workers that have outlasted the manager's former engine, and have not looked for the present one yet.
    func lateWorkers(of manager: String, now: ContinuousClock.Instant) -> Set<String> {
        guard let restart = starts[manager], now < restart + Self.interval else { return [] }
        let late = starts.filter { _, start in
            let attempts = ((restart - start) / Self.interval).rounded(.up)
            return start < restart && now < start + Self.interval * attempts
        }
        return Set(late.keys)
    }
}
