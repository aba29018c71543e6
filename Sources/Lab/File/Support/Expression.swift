// The toolchain has this module for Foundation, and does not promise to keep it.
#if canImport(_FoundationICU)
    internal import _FoundationICU
#else
    #error("this toolchain lacks _FoundationICU: build with the compiler that .swift-version names")
#endif

/// A compiled expression of ICU. `NSRegularExpression` uses the same engine, but cannot raise its limit of 8 MB for backtracking.
final class Expression: @unchecked Sendable {
    enum Limit: Error { case time, memory }

    /// Never used for a search, so that threads can share it.
    private let original: OpaquePointer

    /// Returns nil if the expression is invalid.
    init?(_ text: String) {
        var status = U_ZERO_ERROR
        let units = Array(text.utf16)
        guard let compiled = swift_uregex_open(units, Int32(units.count), UREGEX_MULTILINE.rawValue, nil, &status) else {
            return nil
        }
        original = compiled
    }

    deinit { swift_uregex_close(original) }

    /// Returns the first group of each match, or the whole match if that group has no part in it. Cancellation ends the time.
    func values(in text: String, limit: Int, until deadline: SuspendingClock.Instant) throws(Limit) -> [String] {
        let watch = Watch(deadline: deadline)
        guard watch.hasTime else { throw .time }
        var status = U_ZERO_ERROR
        let search = swift_uregex_clone(original, &status)
        defer { swift_uregex_close(search) }
        swift_uregex_setStackLimit(search, Self.stackBytes, &status)
        let context = Unmanaged.passUnretained(watch).toOpaque()
        swift_uregex_setMatchCallback(search, { context, _ in Watch.from(context).hasTime ? 1 : 0 }, context, &status)
        swift_uregex_setFindProgressCallback(search, { context, _ in Watch.from(context).advance() ? 1 : 0 }, context, &status)
        var values: [String] = []
        // ICU needs an address even for an empty text.
        (Array(text.utf16) + [0]).withUnsafeBufferPointer { units in
            swift_uregex_setText(search, units.baseAddress, Int32(units.count - 1), &status)
            let hasGroup = swift_uregex_groupCount(search, &status) > 0
            while values.count < limit, swift_uregex_findNext(search, &status) != 0, status.rawValue <= 0 {
                let group: Int32 = hasGroup && swift_uregex_start(search, 1, &status) >= 0 ? 1 : 0
                let range = Int(swift_uregex_start(search, group, &status))..<Int(swift_uregex_end(search, group, &status))
                values.append(String(decoding: units[range], as: UTF16.self))
            }
        }
        withExtendedLifetime(watch) {}
        guard status.rawValue <= 0 else { throw status == U_REGEX_STOPPED_BY_CALLER ? .time : .memory }
        return values
    }

    /// ICU counts half of the bytes, and takes only what a search needs. With twice this limit, it reports no match instead of an error.
    private static let stackBytes: Int32 = 1 << 29
}

/// The deadline of one search, for ICU's callbacks.
private final class Watch {
    private let deadline: SuspendingClock.Instant
    private var positions = 0

    init(deadline: SuspendingClock.Instant) { self.deadline = deadline }

    static func from(_ context: UnsafeRawPointer?) -> Watch {
        guard let context else { preconditionFailure("ICU has lost the context of its callback") }
        return Unmanaged<Watch>.fromOpaque(context).takeUnretainedValue()
    }

    var hasTime: Bool { SuspendingClock.now < deadline && !Task.isCancelled }

    /// Counts a position at which no match begins. Reading the clock at each would take longer than the search.
    func advance() -> Bool {
        positions += 1
        return !positions.isMultiple(of: 64) || hasTime
    }
}
