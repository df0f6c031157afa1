// SPDX-License-Identifier: Apache-2.0

/// The command lines with which the help of a program's commands begins.
package struct HelpExamples: Sendable {
    /// Without the program's name.
    package let lines: [String]

    /// Takes one example from each line.
    package init(_ table: String) { lines = table.split(separator: "\n").map { String($0) } }

    /// The first three examples of a command, which may be those of the commands below it.
    package func examples(of command: [String]) -> [String] {
        Array(lines.filter { Self.words(of: $0).starts(with: command) }.prefix(3))
    }

    /// The words of an example.
    package static func words(of line: String) -> [String] { line.split(separator: " ").map { String($0) } }

    /// The names of the program and of the command that a text is the parser's help for; `nil` for any other text.
    package static func subject(of help: String) -> [String]? {
        guard help.hasPrefix("OVERVIEW: ") || help.hasPrefix("USAGE: "),
            let usage = help.split(separator: "\n").first(where: { $0.hasPrefix("USAGE: ") })
        else { return nil }
        let names = Array(words(of: String(usage)).dropFirst().prefix { $0.first?.isLetter == true })
        return names.isEmpty ? nil : names
    }

    /// What a program writes to standard error, before it fails, if the parser has only a help that nobody has asked for.
    ///
    /// A script that has left out a word must not take that for success.
    package static func refusal(showing help: String) -> String {
        "\(help)\n\nerror: nothing was done; add one of the subcommands above"
    }

    /// A help that begins with its command's examples; any other text, such as the version, stays as it is.
    package func prepended(to help: String) -> String {
        guard let names = Self.subject(of: help) else { return help }
        let shown: [String] = examples(of: Array(names.dropFirst())).map { "  \(names[0]) \($0)\n" }
        guard !shown.isEmpty else { return help }
        return (shown.count == 1 ? "EXAMPLE:\n" : "EXAMPLES:\n") + shown.joined() + "\n" + help
    }
}
