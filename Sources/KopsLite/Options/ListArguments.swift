// SPDX-License-Identifier: Apache-2.0

extension [String] {
    /// The values of a comma-separated option that may be repeated, as if it had been given once; `nil` if it was not.
    ///
    /// An item that an earlier value has is left out.
    var commaSeparated: String? {
        guard !isEmpty else { return nil }
        let all = reduce(into: [Substring]()) { all, value in
            all += value.split(separator: ",", omittingEmptySubsequences: false).filter { !all.contains($0) }
        }
        return all.joined(separator: ",")
    }

    /// The items in all values of such an option.
    var items: [String] { commaSeparated?.split(separator: ",").map(String.init) ?? [] }
}
