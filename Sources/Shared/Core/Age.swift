// SPDX-License-Identifier: Apache-2.0

/// Formats the age of something.
public enum Age {
    /// The age in the largest unit that gives at least two: `90s`, `45m`, `30h`, `12d`; `-12d` for a date in the future.
    public static func text(_ seconds: Double) -> String {
        if seconds <= -1 { return "-" + text(-seconds) }
        let seconds = Int(max(0, seconds))
        switch seconds {
        case ..<120: return "\(seconds)s"
        case ..<7200: return "\(seconds / 60)m"
        case ..<172_800: return "\(seconds / 3600)h"
        default: return "\(seconds / 86_400)d"
        }
    }

    /// When something is dated: `45m ago`, or `12d in the future`.
    public static func ago(_ seconds: Double) -> String {
        seconds <= -1 ? "\(text(-seconds)) in the future" : "\(text(seconds)) ago"
    }

    /// What something is: `45m old`, or `dated 12d in the future`.
    public static func old(_ seconds: Double) -> String {
        seconds <= -1 ? "dated \(ago(seconds))" : "\(text(seconds)) old"
    }
}
