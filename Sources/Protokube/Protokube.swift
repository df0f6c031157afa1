// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import NodeOS

/// Runs etcd, the API server and the add-ons of a control-plane machine.
@main
struct Protokube: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "protokube",
        abstract: "Run etcd, the API server and the add-ons of a control-plane machine.",
        discussion: Trace.help,
        version: Release.version,
        subcommands: [RunCommand.self, EtcdCommand.self, DiscoveryCommand.self, AddonsCommand.self],
        defaultSubcommand: RunCommand.self
    )

    static func main() async {
        let verbosity: Verbosity
        do { verbosity = try Verbosity(in: Array(CommandLine.arguments.dropFirst())) } catch {
            exit(withError: ValidationError("\(error.message); \(error.hint ?? "")"))
        }
        if let unknown = unknownCommand(in: verbosity.arguments) { exit(withError: unknown) }
        await Trace.$current.withValue(.ofAgent(verbosity)) { await execute(verbosity.arguments) }
    }

    private static func execute(_ arguments: [String]) async {
        do {
            var command = try parseAsRoot(arguments)
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch let help as CleanExit {
            Console.error(HelpExamples.refusal(showing: examples.prepended(to: fullMessage(for: help))))
            exit(withError: ExitCode.failure)
        } catch {
            guard exitCode(for: error) == .success else { exit(withError: error) }
            exit(withError: CleanExit.message(examples.prepended(to: fullMessage(for: error))))
        }
    }

    /// The usage error for a command that does not exist; `nil` if there is none.
    static func unknownCommand(in arguments: [String]) -> ValidationError? {
        let unknown = Spelling.unknownCommand(in: arguments, of: Protokube.self as any ParsableCommand.Type) {
            ([$0._commandName] + $0.configuration.aliases, $0.configuration.subcommands)
        }
        return unknown.map { ValidationError("\($0.message); \($0.remedy)") }
    }
}
