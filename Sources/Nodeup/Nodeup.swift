// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Glibc
import NodeOS

/// Converges a machine to its declared state.
@main
struct Nodeup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "nodeup",
        abstract: "Converge this machine to its declared state.",
        discussion: "Exit status: 0 converged, 2 changes pending, 1 failed.\n\n" + Trace.help,
        version: Release.version,
        subcommands: [
            ApplyCommand.self, PlanCommand.self, FollowCommand.self, DriftCommand.self, RenewCommand.self,
            PauseCommand.self, StatusCommand.self, PreflightCommand.self, JoinCommand.self, ResetCommand.self,
            NetworkCommand.self, DiscoveryCommand.self, BakeCommand.self, CredentialProviderCommand.self,
            PullCommand.self, MonitorCommand.self, RepairCommand.self, PackagesCommand.self,
        ]
    )

    static func main() async {
        // The caller's umask must not change the declared modes.
        umask(0o022)
        EgressProxy.current = await MachineProxy.read(on: LiveNode())
        do {
            let verbosity = try Verbosity(in: Array(CommandLine.arguments.dropFirst()))
            try await Trace.$current.withValue(.ofAgent(verbosity)) { try await execute(verbosity.arguments) }
        } catch let exit as ExitCode {
            Self.exit(withError: exit)
        } catch let help as CleanExit {
            Console.error(HelpExamples.refusal(showing: examples.prepended(to: fullMessage(for: help))))
            Self.exit(withError: ExitCode.failure)
        } catch {
            guard exitCode(for: error) != .success else {
                exit(withError: CleanExit.message(examples.prepended(to: fullMessage(for: error))))
            }
            Console.error(
                ErrorReport(error).text(usage: exitCode(for: error) == .validationFailure ? message(for: error) : nil)
            )
            Self.exit(withError: ExitCode.failure)
        }
    }

    private static func execute(_ arguments: [String]) async throws {
        var command = try parse(commandLine: arguments)
        if var command = command as? any AsyncParsableCommand {
            try await command.run()
        } else {
            try command.run()
        }
    }

    /// Throws `needs-root` before a command meets the first thing that it may not see or change.
    static func requireRoot() throws {
        if geteuid() != 0 { throw Failure(.permanent, code: "needs-root", "only root can do this", hint: "use sudo") }
    }

    /// Parses the program's arguments.
    ///
    /// - Throws: ``Failure`` `unknown-command`, and the parser's errors.
    static func parse(commandLine arguments: [String]) throws -> any ParsableCommand {
        let unknown = Spelling.unknownCommand(in: arguments, of: Nodeup.self as any ParsableCommand.Type) {
            ([$0._commandName] + $0.configuration.aliases, $0.configuration.subcommands)
        }
        if let unknown { throw Failure(.permanent, code: "unknown-command", unknown.message, hint: unknown.remedy) }
        return try parseAsRoot(arguments)
    }
}
