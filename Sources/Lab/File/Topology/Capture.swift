/// Saves a value from the step's output as a variable for later steps.
public struct Capture: Sendable, Equatable {
    public enum Source: Sendable, Equatable {
        /// The first match: its first group if there is one, else the whole match.
        case pattern(Pattern)
        /// A cell of a table printed by Docker.
        case cell(row: [CellCondition], column: String)
        /// The whole output without surrounding white space.
        case whole
    }

    public var variable: String
    public var source: Source
    public var from: OutputSelection

    public init(_ variable: String, _ source: Source, from: OutputSelection = .stdout) {
        self.variable = variable
        self.source = source
        self.from = from
    }

    /// Returns nil if the output has no value, or an empty one.
    package func value(in outcome: Outcome, _ fill: Fill) throws -> String? {
        let text = outcome.text(from)
        let value: String? =
            switch source {
            case .whole: text.trimmed
            case .pattern(let pattern): try pattern.filled(fill).firstValue(in: text)
            case .cell(let conditions, let column):
                try DockerTable(text, needed: conditions.map(\.column) + [column]).flatMap { table in
                    try table.rows.first { row in try conditions.allSatisfy { try $0.holds(in: row, of: table, fill) } }
                        .flatMap { table.cell($0, column) }
                }
            }
        return value == "" ? nil : value
    }

    /// The failure of a step whose output has no value.
    package var mismatch: Mismatch {
        let place =
            switch source {
            case .whole: "all of it"
            case .pattern(let pattern): "/\(pattern.text)/"
            case .cell(let conditions, let column):
                "column \(column)"
                    + (conditions.isEmpty ? "" : " where \(conditions.map(\.description).joined(separator: " and "))")
            }
        return Mismatch(expected: "\(from.rawValue) to contain a value for ${\(variable)} (\(place))", actual: "it does not")
    }
}
