// SPDX-License-Identifier: Apache-2.0
import Core

extension Failure {
    /// The failure on one line: what was attempted and why it failed, the code, the remedy.
    var line: String { "\(chain) [\(code)]\(hint.map { "; \($0)" } ?? "")" }
}
