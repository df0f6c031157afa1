// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Foundation

@testable import KopsLite

/// A command as the parser describes it, hidden options included.
struct DeclaredCommand: Decodable, Sendable {
    struct Parameter: Decodable, Sendable {
        struct Name: Decodable, Sendable {
            let kind: String
            let name: String
        }

        /// `positional`, `option` or `flag`.
        let kind: String
        let valueName: String?
        let abstract: String?
        let names: [Name]?

        var longNames: [String] { (names ?? []).filter { $0.kind == "long" }.map { "--\($0.name)" } }
    }

    private struct Dump: Decodable {
        let command: DeclaredCommand
    }

    let commandName: String
    let superCommands: [String]?
    let subcommands: [DeclaredCommand]?
    let arguments: [Parameter]?

    /// Every command of the program; the parser takes long to describe them, so that is done once.
    static let all = Result<[DeclaredCommand], any Error> {
        let root = try JSONDecoder().decode(Dump.self, from: Data(Root._dumpHelp().utf8)).command
        return root.descendants.filter { $0.commandName != "help" }
    }

    /// The options that choose the cluster and its store, which all commands share.
    static let common = ["--name", "--state", "--keyring", "--config"]

    /// Without the program's name.
    var path: [String] { Array((superCommands ?? []).dropFirst()) + [commandName] }

    /// Without those that the parser adds.
    var parameters: [Parameter] {
        (arguments ?? []).filter { $0.longNames != ["--help"] && $0.longNames != ["--version"] }
    }

    private var descendants: [DeclaredCommand] { (subcommands ?? []).flatMap { [$0] + $0.descendants } }
}
