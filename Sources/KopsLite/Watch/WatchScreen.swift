// SPDX-License-Identifier: Apache-2.0

/// Shows a view that changes: redrawn in place on a terminal, one line per change elsewhere.
struct WatchScreen {
    let console: Console
    private var last: WatchView?

    init(console: Console) { self.console = console }

    mutating func show(_ view: WatchView) {
        guard view != last else { return }
        if console.isTerminal { draw(view) } else { list(view) }
        last = view
    }

    private func draw(_ view: WatchView) {
        // Moves up to the first line of the last table and clears the rest of the screen: console_codes(4).
        let back = last.map { "\u{1B}[\($0.rows.count + 1)A\u{1B}[J" } ?? ""
        console.rawOutput(back)
        console.output(view.table)
    }

    /// Prints the heading once, then every row that has changed.
    private func list(_ view: WatchView) {
        if last == nil { console.line(WatchView.columns.joined(separator: "\t")) }
        for row in view.rows where row.isNews(after: last?.rows.first { $0.name == row.name }) {
            console.line(
                row.cells.map { $0.split(whereSeparator: \.isNewline).joined(separator: " ") }.joined(separator: "\t")
            )
        }
    }
}
