// SPDX-License-Identifier: Apache-2.0

/// A value in Terraform's language.
enum HCL: ExpressibleByStringInterpolation, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral {
    /// Written as it is.
    case expression(String)
    case map([String: String])
    /// Nested blocks of one type.
    case blocks([[String: HCL]])

    init(stringLiteral text: String) { self = .expression(Self.quoted(text)) }
    init(integerLiteral number: Int) { self = .expression("\(number)") }
    init(booleanLiteral flag: Bool) { self = .expression("\(flag)") }

    static func text(_ text: String) -> Self { Self(stringLiteral: text) }
    static func number(_ number: Int) -> Self { Self(integerLiteral: number) }
    static func flag(_ flag: Bool) -> Self { Self(booleanLiteral: flag) }
    static func block(_ body: [String: HCL]) -> Self { .blocks([body]) }

    static func list(_ values: [HCL]) -> Self { .expression("[\(joined(values))]") }
    static func call(_ function: String, _ values: [HCL]) -> Self { .expression("\(function)(\(joined(values)))") }

    private static func joined(_ values: [HCL]) -> String {
        let texts = values.compactMap { if case .expression(let text) = $0 { text } else { nil } }
        return texts.joined(separator: ", ")
    }

    /// A list with one element.
    var listed: Self { .list([self]) }

    /// The lines of a block, as `terraform fmt` leaves them.
    static func lines(_ header: String, _ body: [String: HCL]) -> [String] {
        var simple: [(String, String)] = []
        var paragraphs: [[String]] = []
        for (name, value) in body.sorted(by: { $0.key < $1.key }) {
            switch value {
            case .expression(let text): simple.append((name, text))
            case .blocks(let bodies): paragraphs += bodies.map { lines(name, $0) }
            case .map(let map):
                let pairs = map.sorted { $0.key < $1.key }.map { (quoted($0.key), quoted($0.value)) }
                paragraphs.append(braced("\(name) =", aligned(pairs)))
            }
        }
        return braced(header, Array(([aligned(simple)] + paragraphs).filter { !$0.isEmpty }.joined(separator: [""])))
    }

    private static func braced(_ header: String, _ lines: [String]) -> [String] {
        ["\(header) {"] + lines.map { $0.isEmpty ? "" : "  \($0)" } + ["}"]
    }

    private static func aligned(_ pairs: [(String, String)]) -> [String] {
        let width = pairs.map(\.0.count).max() ?? 0
        return pairs.map { "\($0)\(String(repeating: " ", count: width - $0.count)) = \($1)" }
    }

    private static func quoted(_ text: String) -> String {
        let escapes = [("\\", "\\\\"), ("\"", "\\\""), ("\n", "\\n"), ("\r", "\\r"), ("${", "$${"), ("%{", "%%{")]
        return "\"\(escapes.reduce(text) { $0.replacing($1.0, with: $1.1) })\""
    }
}
