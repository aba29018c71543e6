internal import CPCRE2

/// A regular expression compiled by PCRE2. It is immutable, so threads can share it.
///
/// Swift's `Regex` cannot limit the time or the memory of a search, and patterns may come from third-party lessons.
final class CompiledPattern: @unchecked Sendable {
    enum Limit: Error { case time, memory }

    private let code: OpaquePointer

    private static let maxBytes = 1 << 30

    init(_ text: String) throws(PatternError) {
        let context = pcre2_compile_context_create_8(nil)
        defer { pcre2_compile_context_free_8(context) }
        pcre2_set_newline_8(context, UInt32(PCRE2_NEWLINE_ANY))
        // The callouts check the deadline. `\C` could split a character.
        let options = PCRE2_UTF | PCRE2_UCP | PCRE2_MULTILINE | PCRE2_AUTO_CALLOUT | PCRE2_NEVER_BACKSLASH_C
        var error: Int32 = 0
        var offset = 0
        guard let code = pcre2_compile_8(text, text.utf8.count, options, &error, &offset, context) else {
            throw PatternError(reason: Self.message(for: error))
        }
        self.code = code
    }

    deinit { pcre2_code_free_8(code) }

    /// Returns the first group of each match, or the whole match if that group did not participate.
    ///
    /// - Throws: ``Limit/time`` also if the task is cancelled.
    func values(in text: String, limit: Int, until deadline: SuspendingClock.Instant) throws(Limit) -> [String] {
        // The JIT compiler needs a fraction of the interpreter's time and memory. It modifies the code, so it gets a copy.
        guard let code = pcre2_code_copy_8(code) else { throw .memory }
        let data = pcre2_match_data_create_from_pattern_8(code, nil)
        let context = pcre2_match_context_create_8(nil)
        let stack = pcre2_jit_stack_create_8(32 << 10, Self.maxBytes, nil)
        let timer = SearchTimer(deadline: deadline)
        defer {
            pcre2_jit_stack_free_8(stack)
            pcre2_match_context_free_8(context)
            pcre2_match_data_free_8(data)
            pcre2_code_free_8(code)
            withExtendedLifetime(timer) {}
        }
        guard let data, let context, let offsets = pcre2_get_ovector_pointer_8(data) else { throw .memory }
        pcre2_jit_compile_8(code, PCRE2_JIT_COMPLETE)
        pcre2_jit_stack_assign_8(context, nil, UnsafeMutableRawPointer(stack))
        pcre2_set_heap_limit_8(context, UInt32(Self.maxBytes >> 10))
        pcre2_set_match_limit_8(context, .max)
        pcre2_set_depth_limit_8(context, .max)
        pcre2_set_callout_8(context, { _, timer in SearchTimer.tick(timer) }, Unmanaged.passUnretained(timer).toOpaque())

        // The terminator gives an empty text an address.
        let bytes = Array(text.utf8) + [0]
        let length = bytes.count - 1
        var values: [String] = []
        var start = 0
        while values.count < limit, start <= length {
            guard timer.hasTime else { throw .time }
            let groups = pcre2_match_8(code, bytes, length, start, PCRE2_NO_UTF_CHECK, data, context)
            if groups == PCRE2_ERROR_NOMATCH { break }
            guard groups > 0 else { throw [PCRE2_ERROR_CALLOUT, PCRE2_ERROR_MATCHLIMIT].contains(groups) ? .time : .memory }
            let pair = groups > 1 && offsets[2] >= 0 ? 2 : 0
            values.append(String(decoding: bytes[offsets[pair]..<max(offsets[pair], offsets[pair + 1])], as: UTF8.self))
            start = offsets[1] > offsets[0] ? offsets[1] : Self.endOfCharacter(at: offsets[1], in: bytes)
        }
        return values
    }

    private static func endOfCharacter(at offset: Int, in bytes: [UInt8]) -> Int {
        if bytes[offset...].starts(with: "\r\n".utf8) { return offset + 2 }
        return offset + 1 + bytes[(offset + 1)...].prefix(while: UTF8.isContinuation).count
    }

    private static func message(for error: Int32) -> String {
        var buffer = [UInt8](repeating: 0, count: 256)
        let length = pcre2_get_error_message_8(error, &buffer, buffer.count)
        return String(decoding: buffer.prefix(max(0, Int(length))), as: UTF8.self)
    }
}

/// The deadline of one search.
private final class SearchTimer {
    private let deadline: SuspendingClock.Instant
    private var callouts = 0

    init(deadline: SuspendingClock.Instant) {
        self.deadline = deadline
    }

    var hasTime: Bool { SuspendingClock.now < deadline && !Task.isCancelled }

    /// Returns the result of a callout. Reading the clock in each one would take longer than the search.
    static func tick(_ pointer: UnsafeMutableRawPointer?) -> Int32 {
        guard let pointer else { return 0 }
        let timer = Unmanaged<SearchTimer>.fromOpaque(pointer).takeUnretainedValue()
        timer.callouts += 1
        return !timer.callouts.isMultiple(of: 64) || timer.hasTime ? 0 : PCRE2_ERROR_CALLOUT
    }
}
