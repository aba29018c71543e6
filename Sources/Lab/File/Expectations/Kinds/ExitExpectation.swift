/// A condition on the exit status of each repetition.
enum ExitExpectation: Condition {
    case status(Int32)
    case nonzero
    case any

    static let mappings: [String: [String]] = [:]

    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let node = expect[key] else { return nil }
        let text = node.scalar?.string ?? ""
        let status = Int32(text).flatMap { (0...255).contains($0) ? Self.status($0) : nil }
        guard let expected = status ?? ["nonzero": .nonzero, "any": .any][text] else {
            reader.findings.error(
                node, "\"exit\" of \(expect.what) must be a status from 0 to 255, nonzero or any, not \(node.kind)")
            return nil
        }
        self = expected
    }

    var texts: [String] { [] }

    func mismatches(_ outcome: Outcome, _ fill: Fill) -> [Mismatch] {
        let statuses = outcome.statuses
        guard self != .any, let index = statuses.firstIndex(where: { self == .nonzero ? $0 == 0 : self != .status($0) }) else {
            return []
        }
        let words = if case .status(let status) = self { "exit status \(status)" } else { "an exit status other than 0" }
        let which = statuses.count > 1 ? " of run \(index + 1) of \(statuses.count)" : ""
        return [Mismatch(expected: words, actual: "it was \(statuses[index])\(which)")]
    }
}
