// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

extension JSONEncoder {
    /// Sorts keys, so that equal values give equal bytes, and leaves slashes as they are.
    package static func sorted(pretty: Bool = false) -> JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes, pretty ? .prettyPrinted : []]
        return encoder
    }
}
