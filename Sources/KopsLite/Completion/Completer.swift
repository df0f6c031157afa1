// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import NodeAPI

/// Finds what the last word of a command line can become, by the parser's own description of the commands.
struct Completer {
    struct Candidate {
        var word: String
        var description = ""
    }

    private let context: CommandContext
    private let current: String
    private var command: any ParsableCommand.Type = Root.self
    private var arguments: [JSONValue]
    private var path: [String] = []
    private var operands: [String] = []
    /// The values that options have so far, by their long names.
    private var values: [String: String] = [:]
    /// The option whose value the last word is.
    private var pending: JSONValue?

    init(words: [String], context: CommandContext) throws {
        self.context = context
        current = words.last ?? ""
        arguments = try Self.arguments(of: command)
        for word in words.dropLast().drop(while: { $0 == "help" }) { try take(word) }
    }

    func candidates() async -> [Candidate] {
        var found: [Candidate]
        if let pending {
            found = await values(of: pending, beginning: current)
        } else if current.hasPrefix("-"), let equals = current.firstIndex(of: "=") {
            let name = String(current[..<equals])
            let typed = String(current[equals...].dropFirst())
            found = await values(of: option(named: name) ?? [:], beginning: typed)
            for index in found.indices { found[index].word = "\(name)=\(found[index].word)" }
        } else if current.hasPrefix("-") {
            found = arguments.filter { $0["shouldDisplay"] == true }.flatMap { argument in
                Self.names(of: argument).map {
                    Candidate(word: $0, description: Self.summary(argument["abstract"]?.string ?? ""))
                }
            }
        } else {
            found = subcommands.filter { operands.isEmpty && $0.configuration.shouldDisplay }.map {
                Candidate(word: $0._commandName, description: Self.summary($0.configuration.abstract))
            }
            if path.isEmpty, operands.isEmpty {
                found.append(Candidate(word: "help", description: "Show a command's help."))
            }
            if let operand { found += await values(of: operand, beginning: current) }
        }
        return found.filter { $0.word.hasPrefix(current) }
    }

    private var subcommands: [any ParsableCommand.Type] { command.configuration.subcommands }

    /// The parser describes a command together with all below it, which would take most of a completion's time.
    private struct WithoutSubcommands<Command: ParsableCommand>: ParsableCommand {
        static var configuration: CommandConfiguration { .init(commandName: "alone", version: Release.version) }
        @OptionGroup var command: Command
    }

    /// A command such as `get` takes the options of the subcommand that it stands for.
    private static func arguments(of command: any ParsableCommand.Type) throws -> [JSONValue] {
        func dump<Command: ParsableCommand>(_: Command.Type) -> String { WithoutSubcommands<Command>._dumpHelp() }
        let meant: any ParsableCommand.Type = command.configuration.defaultSubcommand ?? command
        return try JSONValue(parsing: Array(dump(meant).utf8)).member(at: "command.arguments")?.array ?? []
    }

    private var operand: JSONValue? {
        let all = arguments.filter { $0["kind"] == "positional" }
        guard subcommands.isEmpty || command.configuration.defaultSubcommand?._commandName == "cluster" else {
            return .none
        }
        return operands.count < all.count ? all[operands.count] : all.last { $0["isRepeating"] == true }
    }

    private mutating func take(_ word: String) throws {
        if let option = pending {
            values[Self.longName(of: option)] = word
            pending = .none
        } else if word.hasPrefix("-") {
            let parts = word.split(separator: "=", maxSplits: 1).map { String($0) }
            guard let option = option(named: parts[0]), option["kind"] == "option" else { return }
            if parts.count == 2 { values[Self.longName(of: option)] = parts[1] } else { pending = option }
        } else if operands.isEmpty, let next = subcommands.first(where: { Self.isNamed($0, word) }) {
            (command, arguments) = (next, try Self.arguments(of: next))
            path.append(next._commandName)
        } else {
            operands.append(word)
        }
    }

    /// `--name` and `--state` may stand before the command that has them.
    private func option(named name: String) -> JSONValue? {
        if let own = arguments.first(where: { Self.names(of: $0).contains(name) }) { return own }
        guard ["--name", "--state"].contains(name) else { return .none }
        return ["kind": "option", "preferredName": ["name": .string(String(name.dropFirst(2)))]]
    }

    private func values(of argument: JSONValue, beginning typed: String) async -> [Candidate] {
        if let all = argument["allValues"]?.array { return all.compactMap(\.string).map { Candidate(word: $0) } }
        let isOperand = argument["kind"] == "positional"
        let name = isOperand ? argument["valueName"]?.string ?? "" : "--\(Self.longName(of: argument))"
        let source = CompletionValues(command: path, options: values, operands: operands, context: context)
        return await source.candidates(for: name, beginning: typed)
    }

    private static func isNamed(_ command: any ParsableCommand.Type, _ word: String) -> Bool {
        command._commandName == word || command.configuration.aliases.contains(word)
    }

    private static func names(of argument: JSONValue) -> [String] {
        (argument["names"]?.array ?? []).map { ($0["kind"] == "long" ? "--" : "-") + ($0["name"]?.string ?? "") }
    }

    private static func longName(of option: JSONValue) -> String { option["preferredName"]?["name"]?.string ?? "" }

    private static func summary(_ abstract: String) -> String { String(abstract.prefix { $0 != ";" && $0 != "\n" }) }
}
