// SPDX-License-Identifier: Apache-2.0
package import Core

/// A number of machines, or a percentage of a group.
public struct MachineCount: Sendable, Equatable, CustomStringConvertible {
    package let value: Int
    package let isPercentage: Bool

    /// Parses `3` or `25%`; `nil` for anything else.
    public init?(_ text: String) {
        isPercentage = text.hasSuffix("%")
        guard let value = Int(isPercentage ? String(text.dropLast()) : text), (0...(isPercentage ? 100 : 1000)) ~= value
        else { return nil }
        self.value = value
    }

    /// The number for a group, which is at most the group's size.
    public func of(_ size: Int, roundingUp: Bool) -> Int {
        min(size, isPercentage ? (size * value + (roundingUp ? 99 : 0)) / 100 : value)
    }

    /// How many machines of a group may restart services at a time: those of its limit or else a tenth, and at least one.
    package static func wave(of size: Int, limit: MachineCount?) -> Int {
        max(1, limit?.of(size, roundingUp: false) ?? size / 10)
    }

    /// `3` or `25%`.
    public var description: String { "\(value)\(isPercentage ? "%" : "")" }
}

extension MachineCount: SpecText {
    package static var shape: String { "a number of machines, or a percentage such as 25%" }
    package var encoded: JSONValue { isPercentage ? .string(description) : .int(value) }
}
