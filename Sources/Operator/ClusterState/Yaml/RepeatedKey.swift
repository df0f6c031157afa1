// SPDX-License-Identifier: Apache-2.0
import Core

/// A key that a map in a YAML text has twice.
///
/// kops takes its last value, whereas Yams reads no such text.
package struct RepeatedKey: Error {
    /// A place in a text; both numbers start at 0, and a column counts Unicode scalars.
    struct Position {
        let line: Int
        let column: Int
    }

    /// The file, the line and the path.
    let message: String
    let refusal: CommandFailure
    /// Where the earlier entry begins.
    let start: Position
    /// Where the entry after that one begins.
    let end: Position

    /// Each of them costs one reading of the text.
    private static let limit = 100

    /// A text without the entries that later ones replace, and a warning for each.
    ///
    /// Other lines keep their numbers.
    package static func keepingLast(
        in text: String,
        file: String,
        isManifest: Bool = false
    ) throws -> (text: String, warnings: [String]) {
        // YAML has further line breaks, with which the positions would name other lines.
        guard !text.contains(where: { $0.isNewline && $0 != "\n" && $0 != "\r\n" }) else { return (text, []) }
        var text = text.withoutByteOrderMark
        var warnings: [String] = []
        while warnings.count < limit,
            let key = try YamlOutline.firstRepeatedKey(in: text, file: file, isManifest: isManifest)
        {
            text = key.removingEarlierEntry(from: text)
            warnings.append("\(key.message), so only the last value counts")
        }
        return (text, warnings)
    }

    private func removingEarlierEntry(from text: String) -> String {
        var lines: [[Unicode.Scalar]] = Array(text.unicodeScalars)
            .split(separator: "\n", omittingEmptySubsequences: false).map { Array($0) }
        guard lines.indices.contains(end.line) else { return text }
        let head = Array(lines[start.line].prefix(start.column))
        let tail = Array(lines[end.line].dropFirst(end.column))
        for number in start.line...end.line { lines[number] = [] }
        lines[start.line] = head
        if end.line > start.line { lines[end.line] = [Unicode.Scalar](repeating: " ", count: end.column) }
        lines[end.line] += tail
        return lines.map { String(String.UnicodeScalarView($0)) }.joined(separator: "\n")
    }
}
