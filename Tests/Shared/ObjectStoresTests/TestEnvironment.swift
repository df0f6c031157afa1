// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Subprocess
import Synchronization
import SystemPackage
import TestSupport
import Testing

/// The Python environment created by `Tests/tools/test-servers`.
enum TestEnvironment {
    /// The path of its interpreter.
    static func python() throws -> FilePath {
        let python = TestPaths.pythonPrograms.appending("python")
        try #require(
            FileManager.default.isExecutableFile(atPath: python.string),
            "\(python) does not exist: run Tests/tools/test-servers"
        )
        return python
    }

    /// Runs a script and returns its output.
    static func run(_ script: String, _ arguments: String...) async throws -> String {
        let result = try await Subprocess.run(
            .path(python()),
            arguments: Arguments(["-c", script] + arguments),
            output: .string(limit: 64 << 20),
            error: .string(limit: 1 << 20)
        )
        try #require(result.terminationStatus.isSuccess, "\(result.standardError)")
        return result.standardOutput
    }

    /// Runs a server that prints its port first and ends when its standard input is closed.
    static func serve(
        _ script: String,
        _ arguments: [String] = [],
        _ body: @Sendable (Int) async throws -> Void
    ) async throws {
        try await ServerProcess.run(TestPaths.server(script) + arguments) { try await body($0.port) }
    }
}
