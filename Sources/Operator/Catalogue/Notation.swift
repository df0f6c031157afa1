// SPDX-License-Identifier: Apache-2.0

/// What stands between `${` and `}`: parameters of which the first that is set counts, and then a filter.
struct Placeholder {
    enum Filter: String { case text, json, prettyJSON, not }

    let paths: [Substring]
    let filter: Filter?

    init(_ text: Substring) throws(Misfit) {
        let parts = text.split(separator: " | ")
        guard let first = parts.first, parts.count <= 2 else {
            throw Misfit(description: "${\(text)} needs a parameter, and can have one filter")
        }
        paths = first.split(separator: " ?? ")
        filter = parts.dropFirst().first.flatMap { Filter(rawValue: String($0)) }
        if parts.count == 2, filter == nil { throw Misfit(description: "there is no filter \(parts[1])") }
    }

    /// The first placeholder in a text: its range with the braces, and what stands between them.
    static func first(in text: Substring) -> (range: Range<String.Index>, content: Substring)? {
        // Few texts have one, and a search for a byte is much faster.
        guard text.utf8.contains(UInt8(ascii: "$")) else { return nil }
        guard let start = text.firstRange(of: "${"), let end = text[start.upperBound...].firstIndex(of: "}") else {
            return nil
        }
        return (start.lowerBound..<text.index(after: end), text[start.upperBound..<end])
    }
}

/// The value of `$if`: alternatives, each of which holds if all its tests do.
struct Condition {
    enum Test {
        case isSet(Bool)
        case equals(String, Bool)
        case isLess(Int, Bool)
    }

    let alternatives: [[(path: Substring, test: Test)]]

    init(_ text: String) throws {
        alternatives = try text.split(separator: " || ").map { try $0.split(separator: " && ").map(Self.test) }
        if alternatives.isEmpty { throw Misfit(description: "a condition is empty") }
    }

    private static func test(_ text: Substring) throws -> (path: Substring, test: Test) {
        let words = text.split(separator: " ")
        if words.count == 1 { return (words[0].trimmingPrefix("!"), .isSet(!words[0].hasPrefix("!"))) }
        guard words.count == 3 else { throw Misfit(description: "\(text) is neither a parameter nor a comparison") }
        switch words[1] {
        case "==", "!=": return (words[0], .equals(String(words[2]), words[1] == "=="))
        case "<", ">=":
            guard let limit = Int(words[2]) else { throw Misfit(description: "\(text) compares with no number") }
            return (words[0], .isLess(limit, words[1] == "<"))
        default: throw Misfit(description: "there is no operator \(words[1])")
        }
    }
}
