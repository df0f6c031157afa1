// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import NodeAPI

/// When machines that need a reboot get one without an operator.
package struct RebootSpec: Sendable, Equatable {
    private static let weekdays = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"]

    /// `nil` for every day.
    var days: JSONValue?
    /// Such as `22:00-04:00`.
    var hours = ""
    var timeZone: String?
    var onlyControlPlane: Bool?

    package init() {}

    private var dayNames: [String] { days?.array?.map { $0.scalarText?.filter { $0 != " " } ?? "" } ?? Self.weekdays }

    private static func number(ofDay name: String) -> Int? {
        weekdays.firstIndex { name.count >= 3 && $0.lowercased().hasPrefix(name.lowercased()) }.map { $0 + 1 }
    }

    /// In minutes of the day; `nil` if the text is malformed.
    private var limits: (start: Int, end: Int)? {
        let times = hours.filter { $0 != " " }.split(separator: "-", omittingEmptySubsequences: false).map {
            time -> Int? in
            let parts = time.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2, parts[1].count == 2, let hour = UInt8(parts[0]), let minute = UInt8(parts[1]),
                minute < 60
            else { return nil }
            return Int(hour) * 60 + Int(minute)
        }
        guard times.count == 2, let start = times[0], let end = times[1], start < 1440, end <= 1440 else { return nil }
        return (start, end)
    }

    /// `nil` if there are ``problems``.
    package var window: RebootWindow? {
        guard let (start, end) = limits else { return nil }
        var window = RebootWindow(
            days: Set(dayNames.compactMap(Self.number)).sorted(),
            start: start,
            minutes: end - start + (end < start ? 1440 : 0)
        )
        window.timeZone = timeZone == "UTC" ? nil : timeZone
        window.includesOnlyControlPlane = onlyControlPlane == true
        return window
    }

    var problems: [SpecProblem] {
        let path = SpecPath("spec", "reboots")
        var problems = dayNames.enumerated().filter { Self.number(ofDay: $1) == nil }.map {
            SpecProblem(
                path.key("days").index($0),
                value: $1,
                isNot: "a day of the week",
                remedy: "use Mon, Tue, Wed, Thu, Fri, Sat or Sun"
            )
        }
        if dayNames.isEmpty {
            problems.append(
                SpecProblem(
                    path.key("days"),
                    "is empty, so the window never opens",
                    remedy: "name a day, or remove the field for every day"
                )
            )
        }
        if let window {
            if window.minutes == 0 {
                problems.append(
                    SpecProblem(
                        path.key("hours"),
                        "ends when it begins, so the window never opens",
                        remedy: "for the whole day, use 00:00-24:00"
                    )
                )
            }
        } else {
            problems.append(
                SpecProblem(
                    path.key("hours"),
                    value: hours,
                    isNot: "a range of hours",
                    remedy: "write it as 22:00-04:00"
                )
            )
        }
        // Abbreviations and offsets mean other things to the machines' C library.
        if let timeZone, timeZone != "UTC", !timeZone.contains("/") || TimeZone(identifier: timeZone) == nil {
            problems.append(
                SpecProblem(
                    path.key("timeZone"),
                    value: timeZone,
                    isNot: "a known time zone",
                    remedy: "use UTC, or a name such as Europe/Berlin"
                )
            )
        }
        return problems
    }
}

extension RebootSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("days", &days)
        fields.required("hours", &hours, remedy: "write it as 22:00-04:00")
        fields.field("onlyControlPlane", &onlyControlPlane)
        fields.field("timeZone", &timeZone)
    }
}
