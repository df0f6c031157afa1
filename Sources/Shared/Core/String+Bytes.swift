// SPDX-License-Identifier: Apache-2.0

extension StringProtocol {
    /// The text without the mark with which some editors begin a file.
    package var withoutByteOrderMark: String { String(unicodeScalars.first == "\u{FEFF}" ? dropFirst() : self[...]) }
}

extension String {
    /// Whether both have the same bytes; `==` also treats two spellings of a letter as equal.
    public func isSpelled(like other: String) -> Bool {
        self == other && (utf8Span.isKnownASCII ? utf8.count == other.utf8.count : utf8.elementsEqual(other.utf8))
    }
}
