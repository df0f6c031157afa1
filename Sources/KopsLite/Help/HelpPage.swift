// SPDX-License-Identifier: Apache-2.0

/// The parser's help for one command, with its options as a list that can be changed.
struct HelpPage {
    struct Option {
        /// Such as `-o, --output <output>`.
        let label: String
        var text: String

        /// Such as `-o` and `--output`.
        var names: [String] {
            label.split { " ,/".contains($0) }.filter { $0.hasPrefix("-") }.map { String($0) }
        }
    }

    private static let heading = "OPTIONS:"
    private static let indent = String(repeating: " ", count: 26)

    /// The paragraphs above the options.
    var introduction: [String]
    var options: [Option] = []
    private let ending: [String]
    /// That of the terminal, as far as the parser's lines tell it.
    private var width = 79

    init(_ help: String) {
        let paragraphs: [String] = help.split(separator: "\n\n").map { String($0) }
        introduction = Array(paragraphs.prefix { !$0.hasPrefix(Self.heading) })
        ending = Array(paragraphs.dropFirst(introduction.count + 1))
        let listed: String = paragraphs.dropFirst(introduction.count).first ?? ""
        for line in listed.split(separator: "\n").dropFirst() {
            if line.hasPrefix("  -") {
                let column = line.prefix(Self.indent.count)
                // A label that reaches the texts' column has its line to itself.
                let rest = String(line.dropFirst(column.count))
                let goesOn = rest.hasPrefix("-") || rest.hasPrefix("<")
                let hasText = column.hasSuffix("  ") || column.hasSuffix(" ") && !goesOn
                if hasText { width = max(width, line.count) }
                let label = Self.trimmed(hasText ? column : line)
                options.append(Option(label: label, text: hasText ? rest : ""))
            } else if let last = options.indices.last {
                options[last].text += (options[last].text.isEmpty ? "" : " ") + Self.trimmed(line)
                width = max(width, line.count)
            }
        }
    }

    /// The page with a heading for each place, such as `On this cloud`, and there the options whose texts begin with it.
    func text(separating places: [String]) -> String {
        var common = options
        var sections: [String] = []
        for place in places {
            let own: [Option] = common.filter { $0.text.hasPrefix("\(place): ") }.map { option in
                let rest = option.text.dropFirst(place.count + 2)
                // A first word that a comma or "or" follows is a value, which keeps its spelling.
                let isValue = rest.prefixMatch(of: /[a-z]+(?:,| or )/) != nil
                let text = isValue ? String(rest) : rest.prefix(1).uppercased() + String(rest.dropFirst())
                return Option(label: option.label, text: text)
            }
            common.removeAll { $0.text.hasPrefix("\(place): ") }
            sections += section("OPTIONS \(place.uppercased()):", own)
        }
        let paragraphs: [String] = introduction + section(Self.heading, common) + sections + ending
        return paragraphs.joined(separator: "\n\n")
    }

    private func section(_ heading: String, _ options: [Option]) -> [String] {
        options.isEmpty ? [] : [([heading] + options.flatMap(lines)).joined(separator: "\n")]
    }

    private func lines(of option: Option) -> [String] {
        var lines: [String] = []
        for word in option.text.split(separator: " ") {
            if let last = lines.last, last.count + word.count < width {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append("\(Self.indent)\(word)")
            }
        }
        let label = "  \(option.label)"
        guard label.count < Self.indent.count, !lines.isEmpty else { return [label] + lines }
        lines[0] = label + String(lines[0].dropFirst(label.count))
        return lines
    }

    private static func trimmed(_ text: Substring) -> String { text.split(separator: " ").joined(separator: " ") }
}
