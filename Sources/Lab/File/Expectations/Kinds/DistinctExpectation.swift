/// A condition on the number of distinct values that a pattern finds in the output of all repetitions.
struct DistinctExpectation {
    var pattern: Pattern
    var count: CountExpectation
    /// True if the values must repeat in the order of their first appearance, as under round-robin balancing.
    var rotating = false
}

extension DistinctExpectation: Condition {
    private static let keys = ["pattern"] + CountExpectation.keys + ["rotating"]
    static let mappings = ["distinct": keys]

    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let distinct = expect.mapping(key, "\"distinct\" of \(expect.what)", keys: Self.keys), distinct.require("pattern")
        else { return nil }
        let count = reader.bounds(distinct)
        if count == .init(), !reader.findings.hasErrors {
            reader.findings.error(distinct.node, "\(distinct.what) needs \"exactly\", \"atLeast\" or \"atMost\"")
        }
        guard let pattern = reader.pattern(distinct, "pattern") else { return nil }
        self.init(pattern: pattern, count: count, rotating: distinct.bool("rotating") ?? false)
    }

    var texts: [String] { [pattern.text] }

    func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch] {
        let pattern = try pattern.filled(fill)
        let values = try pattern.values(in: outcome.stdout)
        var known = Set<String>()
        let seen = values.filter { known.insert($0).inserted }
        guard count.holds(for: seen.count) else {
            let actual = "there are \(seen.count) in \(values.count) matches: \(seen.prefix(12).joined(separator: ", "))"
            return [Mismatch(expected: "\(count.description) different values of /\(pattern.text)/", actual: actual)]
        }
        if values.isEmpty, !count.namesZero {
            return [Mismatch(expected: "values of /\(pattern.text)/", actual: "there are none")]
        }
        if rotating, !values.isEmpty, values.count == seen.count {
            return [Mismatch(expected: "the \(seen.count) values to repeat in the same order", actual: "none of them repeats")]
        }
        guard rotating, let odd = values.indices.first(where: { values[$0] != seen[$0 % seen.count] }) else { return [] }
        let actual = "number \(odd + 1) is \(values[odd].quoted()), not \(seen[odd % seen.count].quoted())"
        return [Mismatch(expected: "the \(seen.count) values to repeat in the same order", actual: actual)]
    }
}
