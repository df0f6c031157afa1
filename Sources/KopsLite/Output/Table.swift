// SPDX-License-Identifier: Apache-2.0

/// A table in kops' layout.
///
/// - Shape: columns are separated by tabs and start at a multiple of 8; rows are sorted by their cells.
/// - Source: kops `util/pkg/tables`, Go's text/tabwriter with minimum width 0, tab width 8, padding 1, tabs.
struct Table {
    var columns: [String]
    var rows: [[String]]

    init(_ columns: [String], rows: [[String]], isSorted: Bool = true) {
        self.columns = columns
        self.rows = isSorted ? rows.sorted { $0.lexicographicallyPrecedes($1) } : rows
    }

    var text: String {
        let lines = [columns] + rows.map { row in row.map(Self.cell) }
        let widths = columns.indices.map { column in
            let widest = lines.map { $0[column].count }.max() ?? 0
            return (widest + 1 + 7) / 8 * 8
        }
        return lines.map { line in
            line.indices.map { column in
                guard column < line.count - 1 else { return line[column] }
                let missing = widths[column] - line[column].count
                return line[column] + String(repeating: "\t", count: (missing + 7) / 8)
            }.joined() + "\n"
        }.joined()
    }

    /// Agents' texts may contain line breaks and tabs, which would break the layout.
    private static func cell(_ text: String) -> String {
        // Most cells are printable ASCII, and splitting thousands of them into characters is slow.
        guard text.utf8.contains(where: { $0 < 0x20 || $0 > 0x7F }) else { return text }
        return String(text.map { $0.isNewline || $0 == "\t" || $0.asciiValue.map { $0 < 0x20 } == true ? " " : $0 })
    }
}
