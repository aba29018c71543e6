// The toolchain has this module for Foundation, and does not promise to keep it.
#if canImport(_FoundationICU)
    internal import _FoundationICU
#else
    #error("this toolchain lacks _FoundationICU: build with the compiler that .swift-version names")
#endif

/// A compiled expression of ICU. `NSRegularExpression` uses the same engine, but cannot raise its limit of 8 MB for backtracking.
final class Expression: @unchecked Sendable {
    enum Limit: Error { case time, memory, steps }

    /// Never used for a search, so that threads can share it.
    private let original: OpaquePointer
    private let source: String

    /// Returns nil if the expression is invalid.
    init?(_ text: String) {
        var status = U_ZERO_ERROR
        let units = Array(text.utf16)
        guard let compiled = swift_uregex_open(units, Int32(units.count), UREGEX_MULTILINE.rawValue, nil, &status) else {
            return nil
        }
        original = compiled
        source = text
    }

    deinit { swift_uregex_close(original) }

    /// Returns the first group of each match, or the whole match if that group has no part in it. Cancellation ends the time.
    func values(in text: String, limit: Int, until deadline: SuspendingClock.Instant) throws(Limit) -> [String] {
        let watch = Watch(deadline: deadline)
        guard watch.hasTime else { throw .time }
        // ICU needs an address even for an empty text.
        let units = Array(text.utf16) + [0]
        var values: [String] = []
        try search(units, watch) { search, status in
            let hasGroup = swift_uregex_groupCount(search, &status) > 0
            while values.count < limit, swift_uregex_findNext(search, &status) != 0, status.rawValue <= 0 {
                func range(of group: Int32) -> Range<Int> {
                    Int(swift_uregex_start(search, group, &status))..<Int(swift_uregex_end(search, group, &status))
                }
                watch.record(match: range(of: 0))
                let group: Int32 = hasGroup && swift_uregex_start(search, 1, &status) >= 0 ? 1 : 0
                values.append(String(decoding: units[range(of: group)], as: UTF16.self))
            }
        }
        for start in watch.longFailures { try confirmFailure(at: start, in: units, until: deadline) }
        return values
    }

    /// This ICU gives an attempt up after 2^28 steps, and reports that as no match. With an empty alternative, only such an attempt fails.
    private func confirmFailure(at start: Int, in units: [UInt16], until deadline: SuspendingClock.Instant) throws(Limit) {
        guard let lenient = Expression(source + "|") else { throw .steps }
        var hasEnded = true
        try lenient.search(units, Watch(deadline: deadline)) { search, status in
            // After a carriage return and a line feed, the attempt begins one position later.
            for position in start..<min(start + 2, units.count) where hasEnded {
                hasEnded = swift_uregex_lookingAt(search, Int32(position), &status) != 0
            }
        }
        guard hasEnded else { throw .steps }
    }

    /// Calls `body` with a matcher for the text, whose last unit does not count.
    private func search(_ units: [UInt16], _ watch: Watch, _ body: (OpaquePointer?, inout UErrorCode) -> Void) throws(Limit) {
        var status = U_ZERO_ERROR
        let search = swift_uregex_clone(original, &status)
        defer { swift_uregex_close(search) }
        swift_uregex_setStackLimit(search, Self.stackBytes, &status)
        let context = Unmanaged.passUnretained(watch).toOpaque()
        swift_uregex_setMatchCallback(search, { context, _ in Watch.from(context).tick() ? 1 : 0 }, context, &status)
        swift_uregex_setFindProgressCallback(
            search, { context, position in Watch.from(context).advance(to: Int(position)) ? 1 : 0 }, context, &status)
        units.withUnsafeBufferPointer { units in
            swift_uregex_setText(search, units.baseAddress, Int32(units.count - 1), &status)
            body(search, &status)
        }
        withExtendedLifetime(watch) {}
        guard status.rawValue <= 0 else { throw status == U_REGEX_STOPPED_BY_CALLER ? .time : .memory }
    }

    /// ICU counts half of the bytes, and takes only what a search needs.
    private static let stackBytes: Int32 = 1 << 29
}

/// The deadline and the progress of one search, for ICU's callbacks.
private final class Watch {
    /// ICU ticks after each 10,000 states that it saves. An attempt of 2^28 steps has hundreds of ticks.
    private static let ticksOfLongAttempt = 10

    private let deadline: SuspendingClock.Instant
    private var positions = 0
    private var attempt = (start: 0, ticks: 0)
    /// The positions at which long attempts have found no match.
    private(set) var longFailures: [Int] = []

    init(deadline: SuspendingClock.Instant) { self.deadline = deadline }

    static func from(_ context: UnsafeRawPointer?) -> Watch {
        guard let context else { preconditionFailure("ICU has lost the context of its callback") }
        return Unmanaged<Watch>.fromOpaque(context).takeUnretainedValue()
    }

    var hasTime: Bool { SuspendingClock.now < deadline && !Task.isCancelled }

    /// Returns true if the present attempt may go on.
    func tick() -> Bool {
        attempt.ticks += 1
        if attempt.ticks == Self.ticksOfLongAttempt { longFailures.append(attempt.start) }
        return hasTime
    }

    func record(match: Range<Int>) {
        if attempt.ticks >= Self.ticksOfLongAttempt { longFailures.removeLast() }
        attempt = (match.upperBound, 0)
    }

    /// Counts a position at which no match begins. Reading the clock at each would take longer than the search.
    func advance(to position: Int) -> Bool {
        attempt = (position, 0)
        positions += 1
        return !positions.isMultiple(of: 64) || hasTime
    }
}
