// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Glibc
import HostFiles
import Subprocess
import SystemPackage

/// Runs programs without ssh where root asks for this very machine, which may have no ssh server.
package struct DirectShell: ForegroundShell {
    /// This machine, whoever runs the program and whatever its addresses are.
    package static let thisMachine = SSHLogin(address: "localhost")

    private let remote: any RemoteShell

    /// Leaves other machines, and logins that name a user or a port, to another shell.
    package init(otherwise remote: any RemoteShell) { self.remote = remote }

    package func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
        guard try await isDirect(login) else {
            return try await remote.execute(arguments, at: login, input: input)
        }
        return try await Trace.program(
            Secrets.hidden(inArguments: arguments),
            { try await run(arguments, input: input) },
            status: \.status,
            errors: { $0.errorLines.suffix(3).joined(separator: " | ") }
        )
    }

    /// The program and its arguments that do the same with the caller's streams; `nil` if the other shell is not ssh.
    package func commandLine(_ arguments: [String], at login: SSHLogin) async throws -> [String]? {
        if try await isDirect(login) { return ["env"] + arguments }
        return (remote as? OpenSSH).map { ["ssh"] + $0.commandLine(arguments, at: login) }
    }

    /// Through env(1), so that a missing program ends with the status 127, as it does in a shell.
    private func run(_ arguments: [String], input: [UInt8]) async throws -> Execution {
        let result = try await Subprocess.run(
            .path(.init("/usr/bin/env")),
            arguments: Arguments(arguments),
            input: .fileDescriptor(.memory(input), closeAfterSpawningProcess: true),
            output: .bytes(limit: 64 << 20),
            error: .bytes(limit: 64 << 20)
        )
        let status: Int
        switch result.terminationStatus {
        case .exited(let code): status = Int(code)
        case .signaled(let signal): status = 128 + Int(signal)
        }
        return Execution(status: status, standardOutput: result.standardOutput, standardError: result.standardError)
    }

    private func isDirect(_ login: SSHLogin) async throws -> Bool {
        if login == Self.thisMachine { return true }
        guard geteuid() == 0, login.user == nil, login.port == nil, login.isValid else { return false }
        let listed = try await run(["ip", "-4", "-oneline", "address", "show", "to", "\(login.address)/32"], input: [])
        return listed.status == 0 && !listed.standardOutput.isEmpty
    }
}
