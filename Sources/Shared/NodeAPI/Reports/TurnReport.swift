// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// Which control plane may be out of service at the moment, and why.
package struct TurnReport: Codable, Sendable, Equatable, CustomStringConvertible {
    package let machine: String
    /// Words that follow "for", such as `a reboot`.
    package let purposes: [String]
    package let since: Date

    package init(machine: String, purposes: [String], since: Date) {
        self.machine = machine
        self.purposes = purposes
        self.since = since
    }

    package var description: String {
        "\(machine) has had the turn for \(purposes.joined(separator: " and ")) since \(since.formatted(.iso8601))"
    }
}
