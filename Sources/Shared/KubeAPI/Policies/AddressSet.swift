// SPDX-License-Identifier: Apache-2.0
package import Core

/// Any IPv4 addresses.
///
/// - Shape: addresses and ranges in ascending order, such as `10.0.0.2,10.0.1.0-10.0.1.255`.
package struct AddressSet: Hashable, Sendable, LosslessStringConvertible {
    /// No two of them overlap or touch.
    private var ranges: [ClosedRange<Int>] = []

    private init(ranges unsorted: [ClosedRange<Int>]) {
        for range in unsorted.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = ranges.last, range.lowerBound <= last.upperBound + 1 {
                ranges[ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
            } else {
                ranges.append(range)
            }
        }
    }

    package init(_ addresses: [IPv4Address]) { self.init(ranges: addresses.map { Int($0.number)...Int($0.number) }) }

    package init(networks: [IPv4CIDR]) { self.init(ranges: networks.map { Int($0.base.number)...Int($0.last.number) }) }

    package init(union sets: [Self]) { self.init(ranges: sets.flatMap(\.ranges)) }

    package init?(_ text: String) {
        var ranges: [ClosedRange<Int>] = []
        for part in text.split(separator: ",") {
            let ends = part.split(separator: "-", maxSplits: 1).map { IPv4Address(String($0)) }
            guard case let first?? = ends.first, case let last?? = ends.last, first <= last else { return nil }
            ranges.append(Int(first.number)...Int(last.number))
        }
        self.init(ranges: ranges)
    }

    package var description: String {
        ranges.map { range in
            let first = IPv4Address(number: UInt32(range.lowerBound))
            return range.count == 1 ? "\(first)" : "\(first)-\(IPv4Address(number: UInt32(range.upperBound)))"
        }.joined(separator: ",")
    }

    package var isEmpty: Bool { ranges.isEmpty }

    package func contains(_ address: IPv4Address) -> Bool { ranges.contains { $0.contains(Int(address.number)) } }

    package func subtracting(_ other: Self) -> Self { Self(union: [complement, other]).complement }

    private var complement: Self {
        let starts = [0] + ranges.map { $0.upperBound + 1 }
        let ends = ranges.map { $0.lowerBound - 1 } + [Int(UInt32.max)]
        return Self(ranges: zip(starts, ends).filter { $0 <= $1 }.map { $0...$1 })
    }
}
