// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// One of the 256 subnets of a VPC's IPv6 network, which is not known before Amazon has chosen it.
package struct IPv6Slice: Sendable, Equatable, CustomStringConvertible {
    private static let prefix = "/64#"

    /// Which of them it is.
    package let number: UInt8

    /// As in kops, such as `/64#1a`; the number is hexadecimal.
    package var description: String { Self.prefix + String(number, radix: 16) }

    package init(number: UInt8) { self.number = number }

    /// Parses a ``description``.
    package init?(_ text: String) {
        let digits = text.dropFirst(Self.prefix.count)
        guard text.hasPrefix(Self.prefix), digits.allSatisfy(\.isHexDigit), let number = UInt8(digits, radix: 16) else {
            return nil
        }
        self.number = number
    }
}

extension IPv6Slice: SpecText {
    package static var shape: String { "a part of the VPC's IPv6 network, from /64#0 to /64#ff" }
}
