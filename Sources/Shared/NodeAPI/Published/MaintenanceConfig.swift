// SPDX-License-Identifier: Apache-2.0

/// What control planes do for the cluster's machines without an operator.
package struct MaintenanceConfig: Codable, Sendable, Equatable {
    /// `nil` if machines are never rebooted.
    package var reboots: RebootWindow?
    /// For how many seconds a worker has to be dead before it is replaced, by instance group.
    package var repairs: [String: Int]

    package init(reboots: RebootWindow? = nil, repairs: [String: Int] = [:]) {
        self.reboots = reboots
        self.repairs = repairs
    }
}

/// The hours of the week in which machines may be rebooted.
package struct RebootWindow: Codable, Sendable, Equatable {
    /// The days on which it opens, with 1 for Monday.
    package let days: [Int]
    /// The minute of the day at which it opens, and for how many it stays open.
    package let start, minutes: Int
    /// A name in the tz database; `nil` for UTC.
    package var timeZone: String?
    package var includesOnlyControlPlane = false

    package init(days: [Int], start: Int, minutes: Int) {
        self.days = days
        self.start = start
        self.minutes = minutes
    }

    /// Whether it is open at a local time.
    package func contains(day: Int, minute: Int) -> Bool {
        let week = 7 * 1440
        return days.contains { ((day - $0) * 1440 + minute - start + week) % week < minutes }
    }
}
