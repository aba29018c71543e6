/// TabWriter aligns columns like Go's `text/tabwriter`, as far as docker-machine uses it.
///
/// Cells end with a tab. A column is a block of consecutive lines that all have such a cell, and is as wide as its widest cell.
/// The text after a line's last tab belongs to no column and is not padded. Widths count Unicode scalars, as in Go.
public struct TabWriter: Sendable, Equatable {
    /// The characters that fill a cell.
    public enum Padding: Sendable, Equatable {
        case spaces
        /// Tabs of `tabWidth`. Column widths are rounded up to a multiple of it.
        case tabs
    }

    /// The minimum width of a cell, including padding.
    public let minimumWidth: Int
    public let tabWidth: Int
    /// Added to the widest cell of a column.
    public let padding: Int
    public let fill: Padding

    /// The format of `ls`.
    public static let listing = TabWriter(minimumWidth: 5, tabWidth: 1, padding: 3, fill: .spaces)
    /// The format of help texts.
    public static let help = TabWriter(minimumWidth: 0, tabWidth: 8, padding: 1, fill: .tabs)

    /// Aligns a text whose cells end with tabs.
    public func format(_ text: String) -> String {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map {
            $0.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
        }
        var widths = lines.map { [Int](repeating: 0, count: max($0.count - 1, 0)) }
        measure(lines, rows: lines.startIndex..<lines.endIndex, column: 0, into: &widths)
        return zip(lines, widths).map(render).joined(separator: "\n")
    }

    /// Sets the common width of each block of lines with a cell in `column`, then continues to the right within the block.
    private func measure(_ lines: [[String]], rows: Range<Int>, column: Int, into widths: inout [[Int]]) {
        var row = rows.lowerBound
        while row < rows.upperBound {
            guard lines[row].count - 1 > column else {
                row += 1
                continue
            }
            let start = row
            var longest = 0
            while row < rows.upperBound, lines[row].count - 1 > column {
                longest = max(longest, lines[row][column].unicodeScalars.count)
                row += 1
            }
            let width = columnWidth(longest)
            for line in start..<row { widths[line][column] = width }
            measure(lines, rows: start..<row, column: column + 1, into: &widths)
        }
    }

    private func columnWidth(_ longest: Int) -> Int {
        // Go can omit the padding of a column that is empty in every line. docker-machine does not use that.
        max(minimumWidth, longest + padding)
    }

    private func render(_ cells: [String], _ widths: [Int]) -> String {
        var line = ""
        for (index, cell) in cells.enumerated() {
            line += cell
            guard index < widths.count else { continue }
            let length = cell.unicodeScalars.count
            switch fill {
            case .spaces:
                line += String(repeating: " ", count: widths[index] - length)
            case .tabs:
                let rounded = (widths[index] + tabWidth - 1) / tabWidth * tabWidth
                line += String(repeating: "\t", count: (rounded - length + tabWidth - 1) / tabWidth)
            }
        }
        return line
    }
}
