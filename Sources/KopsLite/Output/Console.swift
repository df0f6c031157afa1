// SPDX-License-Identifier: Apache-2.0
import Foundation

/// A command's output.
struct Console: Sendable {
    /// Writes results to standard output.
    var output: @Sendable (String) -> Void
    /// Writes everything else to standard error.
    var diagnostics: @Sendable (String) -> Void
    /// Whether standard output is a terminal, on which lines can be redrawn.
    var isTerminal: Bool

    /// Prints a line to standard output.
    func line(_ text: String = "") { output(text + "\n") }
    /// Prints a line to standard error.
    func note(_ text: String) { diagnostics(text + "\n") }

    /// The streams of the process.
    static let standard = Console(
        output: { FileHandle.standardOutput.write(Data($0.utf8)) },
        diagnostics: { FileHandle.standardError.write(Data($0.utf8)) },
        isTerminal: isatty(STDOUT_FILENO) == 1
    )
}
