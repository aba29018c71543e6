import CYaml

/// Limits on the structure of a YAML text. With aliases, a short text can stand for a document of any size.
package enum YAMLLimits {
    static let values = 100_000
    static let depth = 64
    /// For all texts together.
    static let bytes = 2 << 20

    /// Finds the first place where a text exceeds the limits.
    ///
    /// Reads only libyaml's events, so the cost depends on the length of the text.
    /// - Returns: nil if there is none, and for a text that is not YAML, which the parser reports.
    package static func problem(in text: String) -> (line: Int, column: Int, message: String)? {
        var parser = yaml_parser_t()
        return withUnsafeMutablePointer(to: &parser) { parser in
            guard yaml_parser_initialize(parser) == 1 else { return nil }
            defer { yaml_parser_delete(parser) }
            yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
            // libyaml requires an address even for an empty text.
            return (Array(text.utf8) + [0]).withUnsafeBufferPointer { bytes in
                yaml_parser_set_input_string(parser, bytes.baseAddress, bytes.count - 1)
                return problem(in: parser)
            }
        }
    }

    private static func problem(in parser: UnsafeMutablePointer<yaml_parser_t>) -> (line: Int, column: Int, message: String)? {
        var scan = Scan()
        while true {
            var event = yaml_event_t()
            guard yaml_parser_parse(parser, &event) == 1 else { return nil }
            defer { yaml_event_delete(&event) }
            if event.type == YAML_STREAM_END_EVENT { return nil }
            guard let message = scan.problem(with: event) else { continue }
            return (event.start_mark.line + 1, event.start_mark.column + 1, message)
        }
    }

    private struct Scan {
        struct Size {
            var values = 0
            var bytes = 0

            mutating func add(_ other: Size) { (values, bytes) = (values + other.values, bytes + other.bytes) }
        }

        /// A mapping or a list whose end has not been read yet.
        struct Collection {
            var anchor: String?
            var isMapping: Bool
            /// The size of what comes before it.
            var start: Size
            /// The number of keys and values, or of entries.
            var children = 0
        }

        /// The values so far, with those that aliases repeat.
        var total = Size()
        var open: [Collection] = []
        /// By anchor.
        var sizes: [String: Size] = [:]

        mutating func problem(with event: yaml_event_t) -> String? {
            switch event.type {
            case YAML_SCALAR_EVENT:
                let size = Size(values: 1, bytes: event.data.scalar.length)
                total.add(size)
                if let anchor = YAMLLimits.text(event.data.scalar.anchor) { sizes[anchor] = size }
                addChild()
            case YAML_ALIAS_EVENT:
                let size = YAMLLimits.text(event.data.alias.anchor).flatMap { sizes[$0] } ?? Size(values: 1)
                if size.values > 1, isKey { return "a key must be a word, not an alias for a list or a mapping" }
                total.add(size)
                addChild()
            case YAML_SEQUENCE_START_EVENT, YAML_MAPPING_START_EVENT:
                let isMapping = event.type == YAML_MAPPING_START_EVENT
                if isKey { return "a key must be a word, not a \(isMapping ? "mapping" : "list")" }
                let anchor = isMapping ? event.data.mapping_start.anchor : event.data.sequence_start.anchor
                open.append(Collection(anchor: YAMLLimits.text(anchor), isMapping: isMapping, start: total))
                total.values += 1
                if open.count > YAMLLimits.depth { return "the file is nested more than \(YAMLLimits.depth) levels deep" }
            case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT:
                guard let ended = open.popLast() else { return nil }
                if let anchor = ended.anchor {
                    sizes[anchor] = Size(values: total.values - ended.start.values, bytes: total.bytes - ended.start.bytes)
                }
                addChild()
            default: break
            }
            if total.bytes > YAMLLimits.bytes {
                return "the file has more than \(YAMLLimits.bytes >> 20) MiB of text, including what aliases repeat"
            }
            return total.values > YAMLLimits.values
                ? "the file has more than \(YAMLLimits.values) values, including those that aliases repeat" : nil
        }

        /// True if the next value is the key of a mapping.
        private var isKey: Bool { open.last.map { $0.isMapping && $0.children.isMultiple(of: 2) } ?? false }

        private mutating func addChild() {
            if !open.isEmpty { open[open.count - 1].children += 1 }
        }
    }

    private static func text(_ anchor: UnsafeMutablePointer<yaml_char_t>?) -> String? {
        anchor.map { String(cString: $0) }
    }
}
