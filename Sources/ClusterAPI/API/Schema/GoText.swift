// SPDX-License-Identifier: Apache-2.0
import Core

/// Checks of text formats defined by Go and Kubernetes.
enum GoText {
    /// Numbers with units, such as `1h30m` (Go, `time.ParseDuration`).
    static func isDuration(_ value: JSONValue) -> Bool {
        guard let text = value.string else { return false }
        var rest = text.drop { $0 == "-" || $0 == "+" }
        guard text.count - rest.count < 2, !rest.isEmpty else { return false }
        if rest == "0" { return true }
        while !rest.isEmpty {
            guard let number = takeNumber(from: &rest), !number.isEmpty else { return false }
            let unit = rest.prefix { $0.isLetter }
            guard ["ns", "us", "µs", "μs", "ms", "s", "m", "h"].contains(unit) else { return false }
            rest = rest.dropFirst(unit.count)
        }
        return true
    }

    /// A number with a suffix, such as `100m`, `1.5Gi` or `1e3` (Kubernetes, `resource.Quantity`).
    static func isQuantity(_ value: JSONValue) -> Bool {
        guard let text = value.scalarText, value != .bool(true), value != .bool(false) else { return false }
        var rest = text.drop { $0 == "-" || $0 == "+" }
        guard text.count - rest.count < 2, let number = takeNumber(from: &rest), !number.isEmpty else { return false }
        if let first = rest.first, first == "e" || first == "E", rest.count > 1 {
            return Int(rest.dropFirst()) != nil
        }
        return ["", "n", "u", "m", "k", "M", "G", "T", "P", "E", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"].contains(rest)
    }

    /// Removes leading digits with at most one decimal point; `nil` if there is only a point.
    private static func takeNumber(from text: inout Substring) -> Substring? {
        let number = text.prefix { $0.isASCII && $0.isNumber || $0 == "." }
        text = text.dropFirst(number.count)
        return number.count { $0 == "." } < 2 && number != "." ? number : nil
    }
}
