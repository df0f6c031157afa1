// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// Runs commands, such as apt, with the proxy of this process.
struct ProxiedRunner: CommandRunner {
    private let base = SubprocessRunner()

    func result(of command: Command) async throws -> CommandResult {
        var command = command
        for (name, value) in EgressProxy.current?.variables ?? [] where command.environment[name] == nil {
            command.environment[name] = value
        }
        return try await base.result(of: command)
    }
}
