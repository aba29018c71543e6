/// The pauses between the attempts of a wait, and its deadline.
///
/// ```swift
/// var polling = Polling(within: timeout, every: .seconds(1))
/// repeat {
///     if try await isReady() { return }
/// } while try await polling.next()
/// ```
package struct Polling: Sendable {
    private let deadline: Instant
    private let longestPause: Duration
    private var pause: Duration

    /// - Parameter firstPause: doubles after each attempt, until it has reached the interval.
    package init(until deadline: Instant, every interval: Duration, beginningWith firstPause: Duration? = nil) {
        self.deadline = deadline
        longestPause = interval
        pause = min(firstPause ?? interval, interval)
    }

    package init(within timeout: Duration, every interval: Duration, beginningWith firstPause: Duration? = nil) {
        self.init(until: .now + timeout, every: interval, beginningWith: firstPause)
    }

    package var hasExpired: Bool { .now >= deadline }

    /// Waits for the next attempt. The last one is at the deadline.
    ///
    /// - Parameter least: a longer pause for this time.
    /// - Returns: false if the deadline has passed.
    package mutating func next(pausingAtLeast least: Duration = .zero) async throws -> Bool {
        try Task.checkCancellation()
        guard !hasExpired else { return false }
        try await Time.sleep(until: min(.now + max(pause, least), deadline))
        pause = min(pause * 2, longestPause)
        return true
    }
}
