// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Subprocess
import SystemPackage

/// The operator's own programs, which share the terminal with this one.
enum Program {
    /// Runs a program without a shell, and returns its exit status; 128 plus the signal's number if one has ended it.
    static func run(_ arguments: [String], _ variables: [String: String]) async throws -> Int32 {
        let title = Secrets.hidden(inArguments: arguments)
        return try await Trace.program(title, { try await execute(arguments, variables) }, status: { Int($0) })
    }

    private static func execute(_ arguments: [String], _ variables: [String: String]) async throws -> Int32 {
        let additions = variables.reduce(into: [Environment.Key: String?]()) {
            $0[Environment.Key(stringLiteral: $1.key)] = $1.value
        }
        let status: TerminationStatus
        do {
            status = try await Subprocess.run(
                arguments[0].contains("/") ? .path(.init(arguments[0])) : .name(arguments[0]),
                arguments: Arguments(Array(arguments.dropFirst())),
                environment: .inherit.updating(additions),
                input: .currentStandardInput,
                output: .currentStandardOutput,
                error: .currentStandardError
            ).terminationStatus
        } catch {
            throw CommandFailure("cannot run \(arguments[0]): \(error)")
        }
        switch status {
        case .exited(let code): return code
        case .signaled(let signal): return 128 + signal
        }
    }
}
