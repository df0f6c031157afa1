// SPDX-License-Identifier: Apache-2.0
import Core
import NodeProtocols

/// The value of a kernel setting, compared as the kernel interprets it: numbers by value, lists regardless of white
/// space, ranges regardless of how they are combined.
struct SysctlValue: Sendable, Equatable {
    private let words: [String]

    /// Parses a value as declared or as reported by the kernel.
    ///
    /// - Parameters:
    ///   - text: The value.
    ///   - key: The setting, if known, since the kernel sorts the list in one of them.
    init(_ text: String, of key: SysctlKey? = nil) {
        let words = text.split(whereSeparator: \.isWhitespace).map { word in
            Self.number(word) ?? Self.ranges(word) ?? Self.address(word) ?? String(word)
        }
        self.words = key == "net.ipv4.tcp_allowed_congestion_control" ? words.sorted() : words
    }

    /// A number in C notation, octal after a leading zero (strtoul(3)).
    private static func number(_ word: Substring) -> String? {
        let digits = word.hasPrefix("-") ? word.dropFirst() : word
        guard let first = digits.utf8.first, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else { return nil }
        let value =
            digits.lowercased().hasPrefix("0x")
            ? UInt64(digits.dropFirst(2), radix: 16) : UInt64(digits, radix: first == UInt8(ascii: "0") ? 8 : 10)
        return value.map { digits.count < word.count && $0 > 0 ? "-\($0)" : "\($0)" }
    }

    /// An IPv6 address, which the kernel prints in full.
    private static func address(_ word: Substring) -> String? {
        IPAddressText.bytes(of: String(word)).flatMap { IPAddressText.text(of: $0) }
    }

    /// Numbers and ranges such as `8080,9000-9010`, which the kernel sorts and merges.
    private static func ranges(_ word: Substring) -> String? {
        var ranges: [ClosedRange<UInt32>] = []
        for part in word.split(separator: ",", omittingEmptySubsequences: false) {
            let ends = part.split(separator: "-", omittingEmptySubsequences: false).map { UInt32($0) }
            guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last else {
                return nil
            }
            ranges.append(first...last)
        }
        var joined: [ClosedRange<UInt32>] = []
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = joined.last, UInt64(range.lowerBound) <= UInt64(last.upperBound) + 1 {
                joined[joined.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
            } else {
                joined.append(range)
            }
        }
        return joined.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
            .joined(separator: ",")
    }
}
