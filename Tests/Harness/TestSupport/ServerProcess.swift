// SPDX-License-Identifier: Apache-2.0
import Subprocess
import SystemPackage
import Testing

/// A server that prints one line once it listens, and ends with its standard input, so that it outlives no test.
public struct ServerProcess: Sendable {
    /// The server has ended before it was ready.
    public struct NotStarted: Error, CustomStringConvertible {
        /// Its last errors.
        public let description: String
    }

    /// The line that it has printed.
    public let announcement: String

    /// The number with which that line begins.
    public var port: Int {
        get throws { try #require(Int(announcement.prefix(while: \.isNumber)), "no port in \(announcement)") }
    }

    /// The address of that port on loopback.
    public var url: String { get throws { "http://127.0.0.1:\(try port)" } }

    /// Fails a test that plain `swift test` would run, where there are no servers.
    public static func requireTier() throws {
        try #require(Tier.isStated, "a test that starts a server needs a trait such as .tier(.integration)")
    }

    /// Runs a server during the body, and copies its errors to the tests' output.
    public static func run(_ command: [String], _ body: @Sendable (ServerProcess) async throws -> Void) async throws {
        try requireTier()
        let outcome = try await Subprocess.run(
            command[0].hasPrefix("/") ? .path(FilePath(command[0])) : .name(command[0]),
            arguments: Arguments(Array(command.dropFirst())),
            input: .inputWriter,
            output: .sequence,
            error: .sequence
        ) { process -> (any Error)? in
            async let errors = copy(process.standardError)
            guard let line = try await process.standardOutput.strings().first(where: { _ in true }) else {
                return NotStarted(description: "the server did not start: \(try await errors)")
            }
            // Throwing here would kill the server before it has cleaned up.
            var failure: (any Error)?
            do {
                try await body(ServerProcess(announcement: line.filter { !$0.isNewline }))
            } catch {
                failure = error
            }
            try await process.standardInputWriter.finish()
            _ = try await errors
            return failure
        }
        if let failure = outcome.closureResult { throw failure }
    }

    /// Prints each line, and returns the last ones.
    private static func copy(_ errors: SubprocessOutputSequence) async throws -> String {
        var lines: [String] = []
        for try await text in errors.strings() {
            let line = text.filter { !$0.isNewline }
            print("server: \(line)")
            lines = lines.suffix(9) + [line]
        }
        return lines.joined(separator: "\n")
    }
}
