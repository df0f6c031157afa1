// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState

struct CompletionCommand: ContextCommand {
    enum Shell: String, CaseIterable, ExpressibleByArgument {
        case bash
        case fish
        case zsh
    }

    static let configuration = CommandConfiguration(
        commandName: "completion",
        abstract: "Print the script with which a shell completes commands, names and fields.",
        discussion:
            "The package installs these scripts. Without it, put a line such as source <(kopslite completion bash) into your shell's start-up file."
    )

    @Argument(help: "The shell.")
    var shell: Shell?
    @OptionGroup(visibility: .hidden) var nameOption: NameOption
    @OptionGroup(visibility: .hidden) var state: StateOption

    /// The parser's own scripts know neither files nor names, so its option leads here.
    static func replacingOption(in arguments: [String], environment: [String: String]) -> [String] {
        guard arguments.first == "--generate-completion-script" else { return arguments }
        let own = environment["SHELL"]?.split(separator: "/").suffix(1).map { String($0) } ?? []
        return ["completion"] + (arguments.count > 1 ? Array(arguments.dropFirst()) : own)
    }

    func run(in context: CommandContext) async throws {
        let script =
            switch shell {
            case .bash: PackageResources.kopslite_bash
            case .fish: PackageResources.kopslite_fish
            case .zsh: PackageResources.kopslite_zsh
            case nil: throw CommandFailure("no shell given", remedy: "name the shell, as in kopslite completion bash")
            }
        context.console.output(String(decoding: script, as: UTF8.self))
    }
}

struct CompleteCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "complete",
        abstract: "Print the completions of a command line's last word; the scripts of completion run this.",
        discussion: "Each line has a word, a tab and a description. No output means that a file name may follow."
    )

    @Argument(parsing: .postTerminator, help: "The words after the program's name.")
    var words: [String] = []

    func run(in context: CommandContext) async throws {
        for candidate in try await Completer(words: words, context: context).candidates() {
            context.console.output("\(candidate.word)\t\(candidate.description)\n")
        }
    }
}
