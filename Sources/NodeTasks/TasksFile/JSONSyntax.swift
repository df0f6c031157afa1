// SPDX-License-Identifier: Apache-2.0

/// Finds the line at which a text stops being JSON, and the reason; the decoder tells neither.
///
/// No reason quotes the text, which may hold secrets.
struct JSONSyntax {
    private enum Expectation {
        case value, valueOrEnd, keyOrEnd, colon, commaOrEnd
    }

    private var rest: ArraySlice<UInt8>
    private var line = 1
    /// The closing bracket of each open object and list.
    private var open: [Unicode.Scalar] = []
    private var next = Expectation.value

    /// Such as `line 3: a comma is missing`; `nil` if the structure is right.
    static func fault(in bytes: [UInt8]) -> String? {
        var syntax = Self(rest: bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? bytes.dropFirst(3) : bytes[...])
        while let byte = syntax.rest.popFirst() {
            if let reason = syntax.take(Unicode.Scalar(byte)) { return "line \(syntax.line): \(reason)" }
        }
        if let bracket = syntax.open.last { return "line \(syntax.line): the file ends before a closing \(bracket)" }
        return syntax.next == .value ? "the file is empty" : nil
    }

    private mutating func take(_ sign: Unicode.Scalar) -> String? {
        switch (sign, next) {
        case ("\n", _): line += 1
        case (" ", _), ("\t", _), ("\r", _): break
        case ("/", _), ("#", _): return "JSON has no comments"
        case (_, .commaOrEnd) where open.isEmpty: return "there is more after the end of the document"
        case ("}", .keyOrEnd), ("]", .valueOrEnd), ("}", .commaOrEnd), ("]", .commaOrEnd):
            if let bracket = open.popLast(), bracket != sign { return "a closing \(bracket) is missing" }
            next = .commaOrEnd
        // The decoder takes a comma before a closing bracket.
        case (",", .commaOrEnd): next = open.last == "}" ? .keyOrEnd : .valueOrEnd
        case (_, .commaOrEnd): return "a comma is missing before this value"
        case (":", .colon): next = .value
        case (_, .colon): return "a colon is missing after the key"
        case ("\"", _):
            next = next == .keyOrEnd ? .colon : .commaOrEnd
            return skipText()
        case (_, .keyOrEnd): return "a key in double quotes is missing"
        case ("{", _), ("[", _):
            open.append(sign == "{" ? "}" : "]")
            next = sign == "{" ? .keyOrEnd : .valueOrEnd
        default:
            next = .commaOrEnd
            return skipWord(after: sign)
        }
        return nil
    }

    private mutating func skipText() -> String? {
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "\"") { return nil }
            if byte < 0x20 {
                return #"a text is not closed, or has a line break or tab that is not written as \n or \t"#
            }
            if byte == UInt8(ascii: "\\"), !#""\/bfnrtu"#.utf8.contains(rest.popFirst() ?? 0) {
                return #"a backslash has to be written as \\"#
            }
        }
        return "a text is not closed"
    }

    private mutating func skipWord(after first: Unicode.Scalar) -> String? {
        let tail = rest.prefix { $0 > 0x20 && !",]}".utf8.contains($0) }
        rest = rest.dropFirst(tail.count)
        let word = String(first) + String(decoding: tail, as: UTF8.self)
        if ["true", "false", "null"].contains(word)
            || word.wholeMatch(of: /-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?/) != nil
        {
            return nil
        }
        return "a value is missing, or a text lacks its double quotes"
    }
}
