/// The origin of the present time, and of all pauses.
package protocol TimeSource: Sendable {
    var now: Instant { get }

    /// - Throws: `CancellationError`.
    func sleep(until end: Instant) async throws
}

/// The clock of all waits and durations.
package enum Time {
    /// A test can give its tasks another one, on which waiting takes no time.
    @TaskLocal package static var source: any TimeSource = SystemTime()

    package static func sleep(for duration: Duration) async throws { try await sleep(until: .now + duration) }

    package static func sleep(until end: Instant) async throws { try await source.sleep(until: end) }
}

/// A point on the clock of ``Time``.
package struct Instant: Sendable, Comparable {
    /// The time since the clock has begun.
    package let offset: Duration

    package init(offset: Duration) { self.offset = offset }

    package static var now: Instant { Time.source.now }

    /// The time that has passed since this point.
    package var elapsed: Duration { .now - self }

    package static func < (first: Instant, second: Instant) -> Bool { first.offset < second.offset }
    package static func + (start: Instant, duration: Duration) -> Instant { Instant(offset: start.offset + duration) }
    package static func - (end: Instant, duration: Duration) -> Instant { Instant(offset: end.offset - duration) }
    package static func - (end: Instant, start: Instant) -> Duration { end.offset - start.offset }
}

/// The time of this computer. It stands still while the computer sleeps, so that no time limit expires meanwhile.
private struct SystemTime: TimeSource {
    private static let origin = SuspendingClock.now

    var now: Instant { Instant(offset: Self.origin.duration(to: .now)) }

    func sleep(until end: Instant) async throws { try await Task.sleep(until: Self.origin + end.offset, clock: .suspending) }
}
