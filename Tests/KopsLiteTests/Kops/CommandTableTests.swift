// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

struct CommandTableTests {
    private static let table = CommandTable.kops

    private func line(of command: CommandTable.Command) -> [String] { command.words.map { $0 == "*" ? "admin" : $0 } }

    /// Goes by the help, since the parser names a missing argument before an unknown option.
    @Test(.tier(.integration), arguments: table.commands.indices.dropFirst())
    func eachOptionIsKnownWarnedOfOrRefused(index: Int) throws {
        let command = Self.table.commands[index]
        if case .refused(let remedy) = command.treatment {
            let refusal = #expect(throws: CommandFailure.self) { try Invocation(line(of: command), in: .kops) }
            return #expect(refusal?.description.contains(remedy) == true)
        }
        let bare = try Invocation(line(of: command), in: .kops)
        let isCompletion = command.words[0] == "completion"
        var parser: any ParsableCommand.Type = Root.self
        for name in isCompletion ? [] : bare.path where !parser.configuration.subcommands.isEmpty {
            parser = try #require(parser.configuration.subcommands.first { $0._commandName == name })
        }
        let help = (parser.configuration.defaultSubcommand ?? parser).helpMessage(includeHidden: true, columns: 400)
        let known = Set(help.matches(of: /(?m)(?:^  |, |\/)(-[\w-]+)/).map(\.1))
        let inherited = Self.table.commands.filter {
            !isCompletion && ($0.words == ["*"] || $0.words == ["get"] && command.words[0] == "get")
        }
        for option in command.options + inherited.flatMap(\.options) {
            for name in option.names {
                let word =
                    name
                    + (option.value.map { $0.count < 2 ? (option.names.last == "--v" ? "=4" : "=1h") : "=\($0)" } ?? "")
                if case .refused = option.treatment {
                    #expect(throws: CommandFailure.self) { try Invocation(line(of: command) + [word], in: .kops) }
                    continue
                }
                let after = try Invocation(line(of: command) + [word], in: .kops)
                #expect(
                    try Invocation([command.words[0], word] + line(of: command).dropFirst(), in: .kops).arguments
                        .sorted() == after.arguments.sorted()
                )
                let passed = after.arguments.dropFirst().filter { $0.hasPrefix("-") }.map { $0.prefix { $0 != "=" } }
                #expect(Set(passed).subtracting(known) == [], "\(command.words) \(word)")
                switch option.treatment {
                case .ignored:
                    #expect(after.warnings.count == bare.warnings.count + 1 && after.arguments == bare.arguments)
                case .implied: #expect(after.arguments == bare.arguments)
                default:
                    let hasEffect = after.arguments != bare.arguments || after.verbosity.level != bare.verbosity.level
                    #expect(hasEffect && after.warnings == bare.warnings, "\(word)")
                }
            }
        }
    }

    @Test(arguments: [
        ("export --kubeconfig cluster kubecfg a.b", "export kubeconfig --kubeconfig cluster a.b"),
        ("--yes update -v 4 cluster --admin=2h", "update cluster --yes --admin --validity=2h"),
        ("create secret --name a.b sshpublickey admin -i k", "create sshpublickey --name a.b --ssh-public-key=k"),
        ("create secret sshpublickey -f k", "create secret sshpublickey -f k"),
        ("rolling-update cluster -y=False --ig a -i", "rolling-update cluster --instance-group=a -i"),
        (
            "create cluster --image= --kubernetes-feature-gates -A",
            "create cluster --image= --kubernetes-feature-gates=-A"
        ),
        ("--generate-completion-script bash", "--generate-completion-script bash"),
        ("create -f x --validate warn", "create -f x --validate warn"),
        ("rolling-update -i cluster", "rolling-update cluster -i"),
        ("-oyaml get a.b", "get a.b -o yaml"),
    ])
    func optionsStandAnywhere(typed: String, parsed: String) throws {
        #expect(
            try Invocation(typed.split(separator: " ").map(String.init), in: .kopslite).arguments.joined(separator: " ")
                == parsed
        )
    }

    @Test func theNameOrTheVariableChoosesTheDialect() throws {
        #expect(try Dialect(program: "/usr/bin/kops", environment: [:]) == .kops)
        #expect(try Dialect(program: "/kops/kopslite", environment: ["KOPSLITE_COMPAT": ""]) == .kopslite)
        #expect(try Dialect(program: "kopslite", environment: ["KOPSLITE_COMPAT": "kops"]) == .kops)
        #expect(throws: CommandFailure.self) { try Dialect(program: "kops", environment: ["KOPSLITE_COMPAT": "1"]) }
    }

    @Test func theReferenceShowsTheTable() throws {
        let current = Self.table.commands.flatMap(\.options).filter { !$0.isOld && ($0.value ?? "").isEmpty }
        let effective = current.count { option in
            !["Gets", "Is refused"].contains { sentence(option.treatment).hasPrefix($0) }
        }
        var text = """
            # kops' commands and options

            This page is generated. The commands of kops 1.36 that kopslite has take \(current.count) options, of which \(effective) take effect or
            ask for what is done anyway. Older and undocumented spellings are in italics. [Some defaults](../start/kops.md#running-scripts-for-kops) depend on the program's name.

            | Command | Options | What happens |
            |---|---|---|

            """
        for command in Self.table.commands {
            let title = command.words == ["*"] ? "any" : "`\(line(of: command).joined(separator: " "))`"
            if command.treatment != .same || command.options.isEmpty {
                text += "| \(title) | | \(sentence(command.treatment)) |\n"
            }
            for (what, options) in Dictionary(grouping: command.options, by: { sentence($0.treatment) }).sorted(by: {
                $0.key > $1.key
            }) {
                let names = options.map { option in
                    let name =
                        "`\(option.names.joined(separator: "/"))\((option.value ?? "").isEmpty ? "" : "=")\(option.value ?? "")`"
                    return option.isOld ? "*\(name)*" : name
                }
                // A row that only hands a value on is no rewriting to the reader.
                let effect = what == "Stands for \(names[0])." ? sentence(.same) : what
                text += "| \(title) | \(names.joined(separator: ", ").replacing("=*", with: "=VALUE")) | \(effect) |\n"
            }
        }
        try expectGolden(text, "../../../docs/reference/commands.md")
        #expect(effective * 10 >= current.count * 9)
    }

    private func sentence(_ treatment: CommandTable.Treatment) -> String {
        switch treatment {
        case .same: "Takes effect."
        case .rewritten(let words): "Stands for `\(words.joined(separator: " ").replacing("$", with: "VALUE"))`."
        case .implied(let reason): "Is done anyway: \(reason)."
        case .ignored(let reason): "Gets a warning: \(reason)."
        case .refused(let remedy): "Is refused: \(remedy)."
        }
    }
}
