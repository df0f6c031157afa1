// SPDX-License-Identifier: Apache-2.0
/// Makes the changes that a locked bucket may refuse, and stops asking once it has refused a few.
///
/// A bucket that keeps everything for a year would otherwise refuse thousands of requests an hour.
package struct RefusalBudget {
    private var left = 3

    package init() {}

    /// Returns whether the change was made.
    @discardableResult
    package mutating func attempt(_ change: () async throws -> Void) async throws -> Bool {
        guard left > 0 else { return false }
        do {
            try await change()
            return true
        } catch StoreError.refused {
            left -= 1
            return false
        }
    }
}
