// SPDX-License-Identifier: Apache-2.0
import NodeOS
import Synchronization

/// Programs with fixed answers, by the start of their command lines; all others succeed in silence.
final class TestPrograms: CommandRunner {
    private let answers: [String: String?]
    private let log = Mutex<[String]>([])

    /// An answer of `nil` is a failure.
    init(_ answers: [String: String?] = [:]) { self.answers = answers }

    var lines: [String] { log.withLock { $0 } }

    func result(of command: Command) -> CommandResult {
        let line = ([command.program] + command.arguments).joined(separator: " ")
        log.withLock { $0.append(line) }
        guard let answer = answers.first(where: { line.hasPrefix($0.key) }) else { return CommandResult() }
        return CommandResult(code: answer.value == nil ? 1 : 0, output: Array((answer.value ?? "").utf8))
    }
}
