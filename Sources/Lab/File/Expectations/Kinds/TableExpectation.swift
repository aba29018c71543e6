/// Conditions on the columnar output of Docker commands.
struct TableExpectation {
    /// The number of rows without the heading.
    var rows = CountExpectation()
    /// Required columns.
    var columns: [String] = []
    var has: [RowExpectation] = []
}

extension TableExpectation: Condition {
    private static let keys = ["rows", "columns", "has"], rowKeys = ["where", "cells", "count"]
    static let mappings = ["table": keys, "row": rowKeys]

    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let table = expect.mapping(key, "\"table\" of \(expect.what)", keys: Self.keys) else { return nil }
        self.init(
            rows: table["rows"].map { reader.count($0, "\"rows\" of \(table.what)") } ?? .init(),
            columns: table.strings("columns") ?? [])
        guard let list = table["has"] else { return }
        guard case .sequence(let rows) = list else {
            reader.findings.error(list, "\"has\" of \(table.what) must be a list of rows, not \(list.kind)")
            return nil
        }
        has = rows.compactMap { node in
            MappingReader(node, what: "a row of \(table.what)", keys: Self.rowKeys, findings: reader.findings).map { row in
                RowExpectation(
                    where: reader.cells(row, "where"), cells: reader.cells(row, "cells"),
                    count: row["count"].map { reader.count($0, "\"count\" of \(row.what)") } ?? .init(atLeast: 1))
            }
        }
    }

    private var cells: [CellCondition] { has.flatMap { $0.where + $0.cells } }
    var texts: [String] { cells.map(\.text) }

    func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch] {
        let needed = columns + cells.map(\.column)
        guard let table = DockerTable(outcome.stdout.withPlainSpaces, needed: needed) else {
            return [Mismatch(expected: "a table with headings", actual: "stdout contains none")]
        }
        if let missing = needed.first(where: { !table.columns.contains($0) }) {
            let present = table.columns.joined(separator: ", ")
            return [Mismatch(expected: "a table with column \(missing)", actual: "its columns are \(present)")]
        }
        let size = Mismatch(expected: "\(rows.description) rows", actual: "the table has \(table.rows.count)")
        return try (rows.holds(for: table.rows.count) ? [] : [size]) + has.flatMap { try $0.mismatches(table, fill) }
    }
}

/// Selects rows, and checks their number and cells.
struct RowExpectation: Sendable, Equatable {
    /// The rows that match all of these; empty for all rows.
    var `where`: [CellCondition] = []
    /// Conditions on every selected row.
    var cells: [CellCondition] = []
    var count = CountExpectation(atLeast: 1)

    fileprivate func mismatches(_ table: DockerTable, _ fill: Fill) throws -> [Mismatch] {
        let rows = try table.rows.filter { row in try self.where.allSatisfy { try $0.holds(in: row, of: table, fill) } }
        let which = self.where.isEmpty ? "rows" : "rows with \(self.where.map(\.description).joined(separator: " and "))"
        guard count.holds(for: rows.count) else {
            return [Mismatch(expected: "\(count.description) \(which)", actual: "there are \(rows.count)")]
        }
        if let cell = cells.first, rows.isEmpty, !count.namesZero {
            return [Mismatch(expected: "\(cell.description) in \(which)", actual: "there are no such rows")]
        }
        return try rows.flatMap { row in
            try cells.filter { try !$0.holds(in: row, of: table, fill) }.map { cell in
                let (value, name) = (table.cell(row, cell.column) ?? "", row.first { !$0.isEmpty } ?? "")
                return Mismatch(
                    expected: "\(cell.description) in \(which)",
                    actual: "\(cell.column) is \(value.quoted()) in the row of \(name.quoted())")
            }
        }
    }
}

/// A condition on the cell of one column.
public struct CellCondition: Sendable, Equatable {
    enum Value: Sendable, Equatable {
        /// Equals this text after variable substitution.
        case text(String)
        /// Written `/…/`; matches anywhere in the cell.
        case pattern(Pattern)
    }

    let column: String
    let value: Value

    init(_ column: String, _ value: Value) { (self.column, self.value) = (column, value) }

    /// The text or the pattern, with its variables.
    var text: String {
        switch value {
        case .text(let text): text
        case .pattern(let pattern): pattern.text
        }
    }

    var description: String {
        switch value {
        case .text(let text): "\(column) \(text.quoted())"
        case .pattern(let pattern): "\(column) /\(pattern.text)/"
        }
    }

    func holds(in row: [String], of table: DockerTable, _ fill: Fill) throws -> Bool {
        guard let cell = table.cell(row, column) else { return false }
        switch value {
        case .text(let text): return try fill(text) == cell
        case .pattern(let pattern): return try pattern.filled(fill).matches(cell)
        }
    }
}
