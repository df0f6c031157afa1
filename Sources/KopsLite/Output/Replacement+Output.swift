// SPDX-License-Identifier: Apache-2.0
import Specs

extension Replacement {
    func print(to console: Console, isDryRun: Bool = false) {
        for outcome in outcomes {
            let verb =
                switch outcome.action {
                case .create: isDryRun ? "Would create" : "Created"
                case .replace: isDryRun ? "Would replace" : "Replaced"
                case .nothing: "Unchanged"
                }
            console.line("\(verb) \(outcome.reference)")
            for line in outcome.difference { console.line("  \(line)") }
            for line in outcome.kept { console.line("  kept \(line)") }
        }
    }
}
