// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore

/// An error that ends a command.
package struct CommandFailure: PossibleDamage, CustomStringConvertible {
    /// What failed and how to fix it, one line per reason.
    package let reasons: [String]
    /// Further lines to read or run as they are: a difference, commands, the next steps.
    package let details: [String]
    /// The exit code; 2 only if a check has failed, such as `validate` or `get drift`.
    package let exitCode: Int32
    package private(set) var isDamage = false
    /// kops' words for the object that does not exist, which programs look for.
    package private(set) var absence: String?

    package init(_ message: String, remedy: String? = nil, exitCode: Int32 = 1) {
        self.init(reasons: [message + (remedy.map { "; \($0)" } ?? "")], exitCode: exitCode)
    }

    package init(reasons: [String], details: [String] = [], exitCode: Int32 = 1) {
        self.reasons = reasons
        self.details = details
        self.exitCode = exitCode
    }

    /// The same failure, saying that what was read is damaged or lost.
    package var asDamage: CommandFailure {
        var failure = self
        failure.isDamage = true
        return failure
    }

    /// The same failure, saying that there is no object of a kind with a name, if one was named.
    package func lacking(_ kind: String, _ name: String?) -> CommandFailure {
        var failure = self
        failure.absence = name.map { "\(kind) not found \"\($0)\"" }
        return failure
    }

    package var lines: [String] { reasons + details }

    /// The reasons and the details, one per line.
    package var description: String { lines.joined(separator: "\n") }

    /// The lines to print for any error, with each cause once.
    package static func lines(of error: any Error) -> [String] {
        switch error {
        case let failure as CommandFailure: failure.lines
        case let failure as Failure: [failure.chain + (failure.hint.map { "; \($0)" } ?? "")]
        case is InvalidCluster, is SpecError: "\(error)".split(separator: "\n").map(String.init)
        case let error as StoreError: [error.description + (error.hint.map { "; \($0)" } ?? "")]
        case let error as KeyringError: ["\(error); \(error.hint)"]
        case let error as GenerationError: [error.description + (error.hint.map { "; \($0)" } ?? "")]
        default: ["\(error)".split(separator: "\n").joined(separator: " ")]
        }
    }

    /// The same in one line.
    package static func reason(of error: any Error) -> String { lines(of: error).joined(separator: "; ") }
}
