// SPDX-License-Identifier: Apache-2.0
package import Convergence

extension Change {
    /// Names what is added (`+`), removed (`-`) or changed (`~`), without its value.
    package init(_ sign: String, _ name: String, parts: [Change] = []) {
        self.init(name, from: sign == "+" ? nil : Shown.omitted, to: sign == "-" ? nil : Shown.omitted)
        self.parts = parts
    }
}
