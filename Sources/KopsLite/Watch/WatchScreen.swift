// SPDX-License-Identifier: Apache-2.0

/// Shows a view that changes: redrawn in place on a terminal, one line per change elsewhere.
struct WatchScreen {
    let console: Console
    private var last: WatchView?
    private var lastSummary: String?

    init(console: Console) { self.console = console }

    /// `summary` says where a change stands; elsewhere than on a terminal it is a note, so that the rows stay a table.
    mutating func show(_ view: WatchView, summary: String? = nil) {
        guard view != last || summary != lastSummary else { return }
        if console.isTerminal {
            draw(view, summary: summary)
        } else {
            list(view)
            if let summary, summary != lastSummary { console.note(summary) }
        }
        last = view
        lastSummary = summary
    }

    private func draw(_ view: WatchView, summary: String?) {
        // Moves up to the first line of the last table and clears the rest of the screen: console_codes(4).
        let extra = lastSummary?.split(separator: "; ").count ?? 0
        let back = last.map { "\u{1B}[\($0.rows.count + 1 + extra)A\u{1B}[J" } ?? ""
        console.rawOutput(back)
        console.output(view.table)
        for line in summary?.split(separator: "; ") ?? [] { console.line(String(line)) }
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
