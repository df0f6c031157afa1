// SPDX-License-Identifier: Apache-2.0

/// What becomes of kops' commands and options.
///
/// A line names a command, in which `*` is any word, and the indented lines below it name its options: `--flag`, `--option=`, or
/// `--option=VALUE` for one value, with a short name as in `-y,--yes`. `--flag=*` is a flag with a value that is no Boolean. `old`
/// marks spellings that kops 1.36 does not document. A line may end with one of these:
///
/// | End | Meaning |
/// |---|---|
/// | `> WORDS` | It is short for these words, in which `$` is its value. |
/// | `= REASON` | It asks for what is the case anyway, and gets a note. |
/// | `~ REASON` | It is harmless, and gets a warning. |
/// | `! REMEDY` | It is refused. |
struct CommandTable: Sendable {
    enum Treatment: Equatable {
        case same
        case rewritten([String])
        case implied(String)
        case ignored(String)
        case refused(String)
    }

    struct Option {
        /// The last one is the long name.
        let names: [String]
        /// `nil` for a flag, and empty for any value.
        let value: String?
        let isOld: Bool
        let treatment: Treatment
    }

    struct Command {
        let words: [String]
        let treatment: Treatment
        var options: [Option] = []
    }

    static let kops = Self(rows)

    /// The first one has the options of all commands.
    private(set) var commands: [Command] = []

    init(_ text: String) {
        for line in text.split(separator: "\n") {
            let all = line.split(separator: " ").map(String.init)
            let words = all.prefix { ![">", "=", "~", "!"].contains($0) }
            let treatment = Self.treatment(all[words.count...])
            guard line.hasPrefix(" ") else {
                commands.append(Command(words: Array(words), treatment: treatment))
                continue
            }
            commands[commands.count - 1].options += words.filter { $0 != "old" }.map { word in
                let parts = word.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
                return Option(
                    names: [parts[0]].items,
                    value: parts.dropFirst().first,
                    isOld: words[0] == "old",
                    treatment: treatment
                )
            }
        }
    }

    /// The longest command that some words begin with.
    func command(for words: [String]) -> Command? {
        commands.dropFirst().filter { words.starts(with: $0.words) { $0 == $1 || $1 == "*" } }.max {
            $0.words.count < $1.words.count
        }
    }

    private static func treatment(_ words: ArraySlice<String>) -> Treatment {
        let text = words.dropFirst().joined(separator: " ")
        return switch words.first {
        case ">": .rewritten(Array(words.dropFirst()))
        case "=": .implied(text)
        case "~": .ignored(text)
        case "!": .refused(text)
        default: .same
        }
    }
}
