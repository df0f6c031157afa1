// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Synchronization

@testable import KopsLite

/// Parses each command line once: in debug builds, the parser spends more time checking our declarations than most
/// commands take to run.
enum ParsedCommands {
    private static let known = Mutex<[[String]: any ContextCommand]>([:])

    static func parse(_ arguments: [String]) throws -> any ParsableCommand {
        if let command = known.withLock({ $0[arguments] }) { return command }
        let parsed = try Root.parseAsRoot(arguments)
        if let command = parsed as? any ContextCommand { known.withLock { $0[arguments] = command } }
        return parsed
    }
}
