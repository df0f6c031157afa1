// SPDX-License-Identifier: Apache-2.0
import NodeOS
import Synchronization
import SystemPackage

/// Programs with fixed answers, by the start of their command lines; all others succeed in silence.
final class TestPrograms: CommandRunner {
    private let answers: [String: String?]
    private let node: (any NodeReader)?
    private let log = Mutex<[String]>([])

    /// An answer of `nil` is a failure.
    ///
    /// With a machine, the lines of a batch file on it count as commands, and fail the batch after all have run.
    init(_ answers: [String: String?] = [:], batchesOn node: (any NodeReader)? = nil) {
        // A machine without links still lists them.
        self.answers =
            answers.keys.contains { $0.hasPrefix("ip -json") } ? answers : answers.merging(["ip -json": "[]"]) { $1 }
        self.node = node
    }

    var lines: [String] { log.withLock { $0 } }

    func result(of command: Command) async throws -> CommandResult {
        guard let node, command.arguments.starts(with: ["-force", "-batch"]) else {
            return result(of: ([command.program] + command.arguments).joined(separator: " "))
        }
        let lines = String(decoding: try await node.read(FilePath(command.arguments[2])), as: UTF8.self).split(
            separator: "\n"
        )
        return CommandResult(code: lines.map { result(of: "\(command.program) \($0)").code }.max() ?? 0)
    }

    private func result(of line: String) -> CommandResult {
        log.withLock { $0.append(line) }
        guard let answer = answers.first(where: { line.hasPrefix($0.key) }) else { return CommandResult() }
        return CommandResult(code: answer.value == nil ? 1 : 0, output: Array((answer.value ?? "").utf8))
    }
}
