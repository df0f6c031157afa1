// SPDX-License-Identifier: Apache-2.0
import Core

/// The one spelling of an IPv6 network (RFC 5952), in which clouds list it; any other would never match in a plan.
package enum IPv6Network {
    /// Whether a text is a network in that spelling, without host bits.
    package static func isCanonical(_ text: String) -> Bool {
        let parts: [Substring] = text.split(separator: "/")
        guard parts.count == 2, let prefix = Int(parts[1]), (0...128).contains(prefix),
            let bytes = IPAddressText.bytes(of: String(parts[0])), bytes.count == 16,
            (prefix..<128).allSatisfy({ bytes[$0 / 8] & (0x80 >> ($0 % 8)) == 0 }),
            let spelling = IPAddressText.text(of: bytes)
        else { return false }
        // inet_ntop(3) ends an address that could embed one of IPv4 in that one's notation.
        let tail = [12, 14].map { String(Int(bytes[$0]) << 8 | Int(bytes[$0 + 1]), radix: 16) }.joined(separator: ":")
        return text == "\(spelling.replacing(/[0-9]+(?:\.[0-9]+){3}/, with: tail))/\(prefix)"
    }
}
