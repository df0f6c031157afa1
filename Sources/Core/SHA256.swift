// SPDX-License-Identifier: Apache-2.0
import Crypto

extension Sequence<UInt8> {
    /// The bytes as lower-case hexadecimal digits.
    package var hex: String {
        let digits = Array("0123456789abcdef".utf8)
        return String(decoding: flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
    }

    /// The SHA-256 of the bytes as 64 lower-case hexadecimal digits.
    package var sha256: String { SHA256.hash(data: Array(self)).hex }
}

extension String {
    /// Whether it has the form of a SHA-256: 64 lower-case hexadecimal digits.
    package var isSHA256: Bool {
        utf8.count == 64 && utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
    }
}
