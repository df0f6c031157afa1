// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Foundation
import Testing

@testable import ClusterState
@testable import KopsLite

/// Finds the kopslite commands in messages and runs them as an operator would.
enum Remedy {
    /// The characters that end a command in a message.
    private static let ends: Set<Character> = [";", ",", "`", "'", "\n", ")", "\t"]

    /// A suggested command as the operator repeats it after its preview, if it is a deletion.
    static func confirmed(_ command: String) -> String {
        command.hasPrefix("delete ") && !command.contains("--yes") ? "\(command) --yes" : command
    }

    /// The commands in a text, without the program's name.
    static func commands(in text: String) -> [String] {
        text.split(separator: "kopslite ", omittingEmptySubsequences: false).dropFirst().compactMap { rest in
            let line = String(rest.prefix { !ends.contains($0) })
            let name = line.prefix { $0.isLowercase || $0 == "-" }
            guard Root.configuration.subcommands.contains(where: { $0._commandName == name }) else { return nil }
            return line.hasSuffix(".") ? String(line.dropLast()) : line.trimmingCharacters(in: .whitespaces)
        }
    }
}

extension Bench {
    /// Runs a command; while it fails, runs the commands that it suggests and tries again.
    ///
    /// - Returns: The suggested commands that were run, in their order.
    /// - Throws: If a failure suggests no command, or one that was run before.
    @discardableResult
    func obey(_ line: String, after followed: [String] = []) async throws -> [String] {
        var followed = followed
        while true {
            let result = await run(line)
            if result.code == 0 { return followed }
            let hints = Remedy.commands(in: result.notes)
            try #require(!hints.isEmpty, "\(line) fails and names no command:\n\(result.text)")
            for hint in hints {
                try #require(!followed.contains(hint), "\(line) leads in circles, by \(followed):\n\(result.text)")
                followed = try await obey(Remedy.confirmed(hint), after: followed + [hint])
            }
        }
    }
}
