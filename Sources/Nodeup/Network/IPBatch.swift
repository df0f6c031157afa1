// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage

/// Runs many commands of ip(8) or bridge(8) in one process; one that fails does not hold up the others.
struct IPBatch {
    static let file: FilePath = "/run/kopslite-network.batch"

    let node: any NodeWriter
    let runner: any CommandRunner

    func run(_ program: String, _ lines: [String], failing code: String, hint: String) async throws {
        guard !lines.isEmpty else { return }
        let text = lines.joined(separator: "\n") + "\n"
        try await node.write(Array(text.utf8), to: Self.file, attributes: FileAttributes(mode: 0o600))
        try await runner.run(Command(program, ["-force", "-batch", Self.file.string]), failing: code, hint: hint)
    }
}
