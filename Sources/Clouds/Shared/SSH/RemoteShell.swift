// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import HostFiles
import Subprocess

/// Runs programs as root on other machines.
package protocol RemoteShell: Sendable {
    /// Runs a program to completion with some standard input; a non-zero exit status is a result, not an error.
    func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution
}

/// A shell that works through a program on this computer, whose input and output the caller can then connect.
package protocol ForegroundShell: RemoteShell {
    /// The program and its arguments that run a command as root on a machine; `nil` if there is no such program.
    func commandLine(_ arguments: [String], at login: SSHLogin) async throws -> [String]?
}

/// The operator's own ssh(1), so that their keys, agent, jump hosts and known hosts apply.
package struct OpenSSH: RemoteShell {
    private let configuration: String?

    /// Uses a configuration file, or ssh's default for `nil`.
    package init(configuration: String?) { self.configuration = configuration }

    /// Runs a program, through sudo unless the user is root.
    ///
    /// - Throws: `Failure` `ssh-failed`.
    package func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
        let end = try await Trace.program(
            "ssh \(login.address) \(Secrets.hidden(inArguments: arguments))",
            { try await ssh(commandLine(arguments, at: login), input: input) },
            status: \.status,
            errors: { $0.errorLines.suffix(3).joined(separator: " | ") }
        )
        // ssh(1) reserves this status for its own errors.
        guard end.status == 255 else { return end }
        throw Failure(
            .transient,
            code: "ssh-failed",
            "ssh to \(login.address) failed: \(end.errorLines.joined(separator: " "))",
            hint: "check that `ssh \(login.user.map { $0 + "@" } ?? "")\(login.address)` works"
        )
    }

    /// The protocol has no way to pass arguments other than as a line for the user's shell.
    func commandLine(_ arguments: [String], at login: SSHLogin) -> [String] {
        let asRoot = #"if [ "$(id -u)" = 0 ]; then exec "$@"; else exec sudo -n -- env "$@"; fi"#
        let remote = (["sh", "-c", asRoot, "sh"] + arguments).map(\.shellQuoted).joined(separator: " ")
        let options = [("-F", configuration), ("-l", login.user), ("-p", login.port.map(String.init))]
        return options.flatMap { name, value in value.map { [name, $0] } ?? [] }
            + ["-T", "-a", "-o", "ConnectTimeout=15", "-o", "ServerAliveInterval=15", "--", login.address, remote]
    }

    /// It keeps this process' terminal and environment, for prompts and proxy commands.
    private func ssh(_ arguments: [String], input: [UInt8]) async throws -> Execution {
        do {
            let result = try await Subprocess.run(
                .name("ssh"),
                arguments: Arguments(arguments),
                input: .fileDescriptor(.memory(input), closeAfterSpawningProcess: true),
                output: .bytes(limit: 64 << 20),
                error: .bytes(limit: 64 << 20)
            )
            let status = if case .exited(let code) = result.terminationStatus { Int(code) } else { 255 }
            return Execution(status: status, standardOutput: result.standardOutput, standardError: result.standardError)
        } catch let error as SubprocessError {
            throw Failure(
                .permanent,
                code: "ssh-failed",
                "cannot run ssh",
                hint: "install openssh-client",
                cause: error
            )
        }
    }
}

extension Execution {
    package var errorLines: [String] {
        String(decoding: standardError, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
    }
}

extension String {
    /// The text as one word for a POSIX shell.
    package var shellQuoted: String { "'" + unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'" }
}
