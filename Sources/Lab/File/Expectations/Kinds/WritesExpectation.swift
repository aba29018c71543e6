/// The condition that every acknowledged write can be read back. The runner of the step asks the lab's writer.
struct WritesExpectation {}

extension WritesExpectation: Condition {
    static let mappings: [String: [String]] = [:]

    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let word = expect.string(key) else { return nil }
        if word != "kept" { reader.findings.error(expect.keyNode(key), "\"\(key)\" of \(expect.what) can only be kept") }
    }

    var texts: [String] { [] }

    func mismatches(_ outcome: Outcome, _ fill: Fill) -> [Mismatch] { [] }
}
