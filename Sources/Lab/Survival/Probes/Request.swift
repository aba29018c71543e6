/// One request of a probe. Its times are seconds since the beginning of the trial.
struct Request: Sendable, Equatable {
    enum Client: String, Sendable, CaseIterable {
        /// Opens a connection for each request.
        case new
        /// Keeps its connection, as browsers and proxies do.
        case kept
        /// Needs seconds for its request, which the service has to finish although it stops.
        case slow
    }

    /// The index of the probe.
    let probe: Int
    let client: Client
    let node: String
    let sent: Double
    /// The status or the error; nil after a good answer.
    let failure: String?
}

/// The requests of a trial in figures.
struct Tally: Sendable, Equatable {
    var sent = 0
    var failed = 0
    /// The longest time in which the requests of one probe kept failing, all or some of them.
    var outage = Duration.zero

    /// Failures that are further apart belong to different outages.
    private static let longestGap = 2.0

    init(sent: Int = 0, failed: Int = 0, outage: Duration = .zero) {
        (self.sent, self.failed, self.outage) = (sent, failed, outage)
    }

    init(_ requests: [Request]) {
        let failures = requests.filter { $0.failure != nil }
        // A slow request is sent long before it fails.
        let byProbe = Dictionary(grouping: failures.filter { $0.client != .slow }, by: \.probe)
        var longest = 0.0
        for (probe, own) in byProbe {
            let answers = requests.filter { $0.probe == probe && $0.client == .new && $0.failure == nil }.map(\.sent).sorted()
            var (start, last) = (0.0, -Double.infinity)
            for time in own.map(\.sent).sorted() {
                if time - last > Self.longestGap { start = time }
                last = time
                // The outage lasts until the next good answer.
                longest = max(longest, (answers.first { $0 > time && $0 <= time + Self.longestGap } ?? time) - start, 0.1)
            }
        }
        self.init(sent: requests.count, failed: failures.count, outage: .milliseconds(Int((longest * 10).rounded()) * 100))
    }
}
