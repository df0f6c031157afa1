// SPDX-License-Identifier: Apache-2.0
public import Core

/// A program and its arguments; no shell is involved, so nothing is quoted or expanded.
public struct Command: Sendable, Equatable, CustomStringConvertible {
    /// A name to look up on PATH, or an absolute path.
    public var program: String
    /// Without the program's name.
    public var arguments: [String]
    /// Added to the environment that every command gets (``CommandRunner``).
    public var environment: [String: String]
    /// After this time the program gets SIGTERM, and five seconds later SIGKILL.
    public var timeout: Duration
    /// The maximum size of standard output in bytes; a command that writes more fails.
    public var outputLimit: Int
    /// How many bytes from the end of standard error are kept.
    package var errorLimit = 8192
    /// Whether it stays in this process's group, so that Ctrl-C reaches it; a timeout then ends only the program itself.
    package var isInForeground = false
    /// Whether its arguments or its errors may have any secret, so that a trace shows only its name.
    package var isConfidential = false

    /// Creates a command; the defaults allow two minutes and 1 MiB of output.
    public init(
        _ program: String,
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        timeout: Duration = .seconds(120),
        outputLimit: Int = 1 << 20
    ) {
        self.program = program
        self.arguments = arguments
        self.environment = environment
        self.timeout = timeout
        self.outputLimit = outputLimit
    }

    /// The words joined by spaces, for messages; at most 200 characters.
    public var description: String {
        let line = ([program] + arguments).joined(separator: " ")
        return line.count <= 200 ? line : line.prefix(199) + "…"
    }
}

/// The outcome of a command.
public struct CommandResult: Sendable, Equatable {
    /// The exit code, or 128 plus the signal that ended it, as in a shell.
    public var code: Int32
    /// Standard output.
    public var output: [UInt8]
    /// The end of standard error, by default at most 8 KiB.
    public var errors: [UInt8]

    /// Creates a result.
    public init(code: Int32 = 0, output: [UInt8] = [], errors: [UInt8] = []) {
        self.code = code
        self.output = output
        self.errors = errors
    }

    /// Standard output as text.
    public var text: String { String(decoding: output, as: UTF8.self) }

    /// The last three non-empty lines of standard error, at most 300 characters each, joined by ` | `.
    public var lastErrors: String {
        let lines = String(decoding: errors, as: UTF8.self).split { $0 == "\n" || $0 == "\r" || $0 == "\r\n" }
        return lines.filter { $0.contains { !$0.isWhitespace } }.suffix(3).map { String($0.prefix(300)) }
            .joined(separator: " | ")
    }
}

/// Runs commands: on the machine, or from a script in tests.
public protocol CommandRunner: Sendable {
    /// Runs a command to completion; a non-zero exit code is a result, not an error.
    ///
    /// - Throws: ``Failure`` `command-not-found`, `command-timeout`, `command-output-limit` or `command-failed` if it
    ///   could not run to completion.
    func result(of command: Command) async throws -> CommandResult
}

extension CommandRunner {
    /// Runs a command that must succeed and returns its standard output.
    ///
    /// - Throws: ``Failure`` with the given code and the last lines of standard error if it exits non-zero.
    @discardableResult
    public func run(
        _ command: Command,
        failing code: String = "command-failed",
        _ kind: Failure.Class = .transient,
        hint: String? = nil
    ) async throws -> String {
        let result = try await result(of: command)
        guard result.code == 0 else { throw command.failure(result, code: code, kind, hint: hint) }
        return result.text
    }
}

extension Command {
    /// Turns an unsuccessful result into a failure.
    public func failure(
        _ result: CommandResult,
        code: String,
        _ kind: Failure.Class,
        hint: String? = nil
    ) -> Failure {
        let errors = result.lastErrors
        return Failure(
            kind,
            code: code,
            "`\(self)` exited with \(result.code)" + (errors.isEmpty ? "" : ": \(errors)"),
            hint: hint
        )
    }
}
