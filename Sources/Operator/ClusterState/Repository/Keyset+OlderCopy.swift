// SPDX-License-Identifier: Apache-2.0
package import PKI

extension Keyset {
    /// Brings a copy up to a revision; an older one keeps trusting only what machines still trust, since whoever has
    /// stolen a key may have put it back.
    package func raised(to newest: Int?, trustedByMachines trusted: [String]) -> Keyset {
        var copy = self
        copy.revision = newest
        guard (revision ?? 0) < (newest ?? 0) else { return copy }
        for index in pairs.indices where !trusted.contains(pairs[index].id) { copy.pairs[index].isDistrusted = true }
        return copy
    }
}
