// SPDX-License-Identifier: Apache-2.0
package import Core

/// Checks of text formats defined by Go and Kubernetes.
package enum GoText {
    private static let units: [Substring: Double] = [
        "ns": 1e-9, "us": 1e-6, "µs": 1e-6, "μs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600,
    ]
    private static let suffixes: [Substring: Double] = [
        "": 1, "n": 1e-9, "u": 1e-6, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15, "E": 1e18,
        "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50, "Ei": 0x1p60,
    ]

    /// Go keeps a duration in 63 bits of nanoseconds.
    private static let longest = 0x1p63 / 1e9

    /// Whether a program in Go reads a value as a duration.
    package static func isDuration(_ value: JSONValue) -> Bool {
        value.string.flatMap(seconds).map { abs($0) < longest } == true
    }

    package static func isQuantity(_ value: JSONValue) -> Bool { value.scalarText.flatMap(amount) != nil }

    /// Parses numbers with units, such as `1h30m` (Go, `time.ParseDuration`).
    package static func seconds(_ text: String) -> Double? { seconds(text, in: units) }

    /// A duration such as `1d12h` in the units that Go and earlier agents know; any other text stays as it is.
    ///
    /// So does one that is too long for Go, which ``seconds(_:)`` then refuses for its unit.
    package static func withoutDays(_ text: String) -> String {
        guard text.contains("d"), let seconds = seconds(text, in: units.merging(["d": 86_400]) { $1 }),
            abs(seconds) < longest
        else { return text }
        var rest = Int((abs(seconds) * 1e6).rounded())
        var parts = ""
        for (unit, length) in [("h", 3_600_000_000), ("m", 60_000_000), ("s", 1_000_000), ("us", 1)]
        where rest >= length {
            parts += "\(rest / length)\(unit)"
            rest %= length
        }
        return parts.isEmpty ? "0s" : (seconds < 0 ? "-" : "") + parts
    }

    private static func seconds(_ text: String, in units: [Substring: Double]) -> Double? {
        var rest = text.drop { $0 == "-" || $0 == "+" }
        guard text.count - rest.count < 2, !rest.isEmpty else { return nil }
        if rest == "0" { return 0 }
        var sum = 0.0
        while !rest.isEmpty {
            guard let number = takeNumber(from: &rest) else { return nil }
            let unit = rest.prefix { $0.isLetter }
            guard let factor = units[unit] else { return nil }
            sum += number * factor
            rest = rest.dropFirst(unit.count)
        }
        // Some 139,000 years, which dates and counts of microseconds still hold.
        guard sum < 0x1p42 else { return nil }
        return text.first == "-" ? -sum : sum
    }

    /// Parses a number with a suffix, such as `100m`, `1.5Gi` or `1e3` (Kubernetes, `resource.Quantity`).
    package static func amount(_ text: String) -> Double? {
        var rest = text.drop { $0 == "-" || $0 == "+" }
        guard text.count - rest.count < 2, let number = takeNumber(from: &rest) else { return nil }
        if let factor = suffixes[rest] { return (text.first == "-" ? -number : number) * factor }
        return (rest.first == "e" || rest.first == "E") && Int(rest.dropFirst()) != nil ? Double(text) : nil
    }

    /// Parses `FIRST-LAST`, `FIRST+OFFSET` or a single port (Kubernetes, `net.PortRange`).
    package static func ports(_ text: String) -> ClosedRange<Int>? {
        let ends = text.split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "+" }.map {
            UInt16($0).map(Int.init)
        }
        guard ends.count <= 2, let first = ends[0], let second = ends[ends.count - 1] else { return nil }
        let last = text.contains("+") ? first + second : second
        return first > 0 && first <= last && last <= 65535 ? first...last : nil
    }

    /// Removes leading digits with at most one decimal point; `nil` if they are not a number.
    private static func takeNumber(from text: inout Substring) -> Double? {
        let number = text.prefix { $0.isASCII && $0.isNumber || $0 == "." }
        text = text.dropFirst(number.count)
        return Double(number)
    }
}

extension Bool {
    /// Reads what Go's `strconv.ParseBool` does.
    package init?(spelledInGo text: String) {
        self = ["1", "t", "T", "true", "True", "TRUE"].contains(text)
        guard self || ["0", "f", "F", "false", "False", "FALSE"].contains(text) else { return nil }
    }
}
