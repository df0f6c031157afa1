// SPDX-License-Identifier: Apache-2.0

extension [String] {
    /// The values of a comma-separated option that may be repeated, as if it had been given once; `nil` if it was not.
    var commaSeparated: String? { isEmpty ? nil : joined(separator: ",") }

    /// The items in all values of such an option.
    var items: [String] { flatMap { $0.split(separator: ",").map(String.init) } }
}
