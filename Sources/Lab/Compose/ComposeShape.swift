import LabFile

/// The form that a value of a Compose file must have.
indirect enum ComposeShape: Sendable {
    case anything, null, text, count, number, truth, duration, size, port
    /// A text, a number or a truth value.
    case scalar
    case choice([String])
    case list(ComposeShape)
    /// A mapping with keys that users choose.
    case named(ComposeShape)
    case keys([String: ComposeShape], required: [String] = [])
    case either([ComposeShape])

    /// Returns a value without its extensions, whose keys begin with `x-`, and with plain truth values.
    ///
    /// - Throws: ``LabError`` with the path of the first part that has another form.
    func checked(_ value: ComposeValue, at path: String = "") throws(LabError) -> ComposeValue {
        let inner = { (key: String) in path.isEmpty ? key : "\(path).\(key)" }
        switch (self, value) {
        case (.list(let shape), .list(let items)):
            return .list(
                try items.indices.map { index throws(LabError) in try shape.checked(items[index], at: inner("\(index)")) })
        case (.named(let shape), .mapping(var values)):
            for (key, value) in value.entries { values[key] = try shape.checked(value, at: inner(key)) }
            return .mapping(values)
        case (.keys(let shapes, let required), .mapping(var values)):
            for (key, value) in value.entries where key != ComposeLongSyntax.localSource {
                guard shapes[key] != nil || key.hasPrefix("x-") else {
                    let meant = Spelling.closest(to: key, among: Array(shapes.keys)).map { "; did you mean \"\($0)\"?" } ?? ""
                    throw LabError("\(path.isEmpty ? "a Compose file" : path) has no key \(key.quoted())\(meant)")
                }
                values[key] = try shapes[key]?.checked(value, at: inner(key))
            }
            if let missing = required.first(where: { values[$0] == nil }) {
                throw LabError("\(path) needs the key \"\(missing)\"")
            }
            return .mapping(values)
        case (.either(let shapes), _):
            if let shape = shapes.first(where: { $0.admits(value) }) { return try shape.checked(value, at: path) }
        default:
            guard admits(value) else { break }
            // Stacks only know these two words.
            if case .truth = self { return .literal(value.isFalse ? "false" : "true") }
            return value
        }
        let isQuotable = value.string != nil && admits(value.asText)
        let actual = value.string?.quoted() ?? (value == .null ? "empty" : value.items == [value] ? "a mapping" : "a list")
        throw LabError("\(path) must be \(words), not \(actual)" + (isQuotable ? ": put it in quotes" : ""))
    }

    /// Returns true if a value is of this kind, whatever it contains.
    private func admits(_ value: ComposeValue) -> Bool {
        let text = value.string?.lowercased()
        switch (self, value) {
        case (.anything, _), (.null, .null), (.text, .text), (.list, .list), (.named, .mapping), (.keys, .mapping): return true
        // Only Swift takes these for numbers.
        case (.text, .literal(let word)): return word.wholeMatch(of: #/(?i)[+-]?(inf|infinity|nan|snan)/#) != nil
        case (.scalar, _): return text != nil
        case (.count, _): return text.flatMap { UInt($0) } != nil
        case (.number, _): return text.map { Double($0) != nil || $0.hasPrefix("0o") } ?? false
        case (.truth, _): return value.isFalse || ["true", "yes", "y", "on"].contains(text)
        case (.duration, .text(let time)): return time.wholeMatch(of: #/0|((\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h|d|w))+/#) != nil
        case (.size, _): return text == "-1" || text.flatMap(StackService.amount) != nil
        case (.port, _): return value.string.flatMap(ComposePort.init) != nil
        case (.choice(let words), _): return value.string.map(words.contains) ?? false
        case (.either(let shapes), _): return shapes.contains { $0.admits(value) }
        default: return false
        }
    }

    private var words: String {
        switch self {
        case .anything, .scalar: "a single value"
        case .null: "empty"
        case .text: "a text"
        case .count: "a whole number from 0"
        case .number: "a number"
        case .truth: "true or false"
        case .duration: "a time such as 30s or 1m30s"
        case .size: "a size such as 512m"
        case .port: "a port such as 8080:80"
        case .choice([""]): "empty"
        case .choice(let words): "one of \(words.joined(separator: ", "))"
        case .list: "a list"
        case .named, .keys: "a mapping"
        case .either(let shapes): shapes.map(\.words).joined(separator: " or ")
        }
    }
}
