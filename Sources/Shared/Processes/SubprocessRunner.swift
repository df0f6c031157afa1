// SPDX-License-Identifier: Apache-2.0
import Core
import Subprocess
import SystemPackage

/// Runs commands on this machine.
///
/// They inherit the environment, with `LC_ALL=C` so that messages can be parsed, `DEBIAN_FRONTEND=noninteractive` and
/// the administrator's PATH. Unless it is in the foreground, a command leads a session of its own, so that a timeout
/// also ends the processes it started.
public struct SubprocessRunner: CommandRunner {
    private let clock: any Clock<Duration>

    /// Creates a runner that measures timeouts with a clock.
    public init(clock: any Clock<Duration> = ContinuousClock()) { self.clock = clock }

    /// Runs a command to completion (``CommandRunner``).
    public func result(of command: Command) async throws -> CommandResult {
        let run = { try await LongOperation.within(command.timeout) { try await limitedResult(of: command) } }
        guard Trace.current != nil else { return try await run() }
        if command.isConfidential { return try await Trace.program(command.program, run, status: { Int($0.code) }) }
        let title = Secrets.hidden(inArguments: [command.program] + command.arguments)
        return try await Trace.program(title, run, status: { Int($0.code) }, errors: \.lastErrors)
    }

    private func limitedResult(of command: Command) async throws -> CommandResult {
        try await withThrowingTaskGroup(of: CommandResult?.self) { group in
            group.addTask { try await Self.execute(command) }
            group.addTask {
                try await clock.sleep(for: command.timeout)
                return nil
            }
            defer { group.cancelAll() }
            guard let first = try await group.next(), let result = first else {
                throw Failure(
                    .transient,
                    code: "command-timeout",
                    "`\(command)` did not finish within \(command.timeout)",
                    hint: "run it by hand to see what it is waiting for"
                )
            }
            return result
        }
    }

    static let path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

    private static func execute(_ command: Command) async throws -> CommandResult {
        var options = PlatformOptions()
        if !command.isInForeground {
            options.createSession = true
            options.teardownSequence = [.gracefulShutDown(toProcessGroup: true, allowedDurationToNextStep: .seconds(5))]
        }
        var environment: [Environment.Key: String?] = [
            "LC_ALL": "C", "DEBIAN_FRONTEND": "noninteractive", "PATH": path,
            // Only this process may notify systemd for its service (sd_notify(3)).
            "NOTIFY_SOCKET": nil, "WATCHDOG_USEC": nil, "WATCHDOG_PID": nil,
        ]
        for (name, value) in command.environment { environment[.init(stringLiteral: name)] = value }
        let program: Executable =
            command.program.hasPrefix("/") ? .path(FilePath(command.program)) : .name(command.program)
        do {
            let outcome = try await Subprocess.run(
                program,
                arguments: Arguments(command.arguments),
                environment: .inherit.updating(environment),
                platformOptions: options,
                input: .none,
                output: .sequence,
                error: .sequence
            ) { execution in
                async let errors = tail(of: execution.standardError, limit: command.errorLimit)
                let output = try await head(of: execution.standardOutput, limit: command.outputLimit, command)
                return (output, try await errors)
            }
            return CommandResult(
                code: outcome.terminationStatus.shellCode,
                output: outcome.closureResult.0,
                errors: outcome.closureResult.1
            )
        } catch let error as SubprocessError {
            throw failure(error, command)
        }
    }

    private static func head(
        of pieces: SubprocessOutputSequence,
        limit: Int,
        _ command: Command
    ) async throws -> [UInt8] {
        var bytes: [UInt8] = []
        for try await piece in pieces {
            piece.withUnsafeBytes { bytes.append(contentsOf: $0) }
            guard bytes.count <= limit else {
                throw Failure(
                    .permanent,
                    code: "command-output-limit",
                    "`\(command)` wrote more than \(limit) bytes of output",
                    hint: "run it by hand to see what it prints"
                )
            }
        }
        return bytes
    }

    private static func tail(of pieces: SubprocessOutputSequence, limit: Int) async throws -> [UInt8] {
        var bytes: [UInt8] = []
        for try await piece in pieces {
            piece.withUnsafeBytes { bytes.append(contentsOf: $0) }
            if bytes.count > 2 * limit { bytes.removeFirst(bytes.count - limit) }
        }
        return Array(bytes.suffix(limit))
    }

    private static func failure(_ error: SubprocessError, _ command: Command) -> Failure {
        guard error.code == .executableNotFound else {
            return Failure(
                .transient,
                code: "command-failed",
                "cannot run `\(command)`",
                hint: "check that the program is intact and that memory and process IDs are left (free -m)",
                cause: error
            )
        }
        return Failure(
            .permanent,
            code: "command-not-found",
            "cannot run `\(command)`: \(command.program) is not installed",
            hint: "install the package that provides \(command.program)"
        )
    }
}

extension TerminationStatus {
    /// As in a shell, a signal counts as 128 plus its number.
    fileprivate var shellCode: Int32 {
        switch self {
        case .exited(let code): code
        case .signaled(let signal): 128 + signal
        }
    }
}
