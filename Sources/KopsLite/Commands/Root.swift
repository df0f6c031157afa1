// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import CCommit
import ClusterState
import Core

struct Root: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kopslite",
        abstract: "Create and operate Kubernetes clusters from a state store.",
        discussion: Trace.help,
        version: Release.version,
        groupedSubcommands: [
            CommandGroup(
                name: "Set-up",
                subcommands: [
                    InitCommand.self, ToolboxEnroll.self, CreateCommand.self, PreflightCommand.self, ExportCommand.self,
                ]
            ),
            CommandGroup(
                name: "Inspection",
                subcommands: [
                    ClusterStatusCommand.self, ValidateCommand.self, WatchCommand.self, GetCommand.self,
                    LogCommand.self, DiffCommand.self,
                ]
            ),
            CommandGroup(
                name: "Configuration",
                subcommands: [
                    SetCommand.self, UnsetCommand.self, EditCommand.self, ReplaceCommand.self, ExplainCommand.self,
                ]
            ),
            CommandGroup(
                name: "Rollout",
                subcommands: [
                    ReconcileCommand.self, UpgradeCommand.self, RevertCommand.self, UpdateCommand.self,
                    RollingUpdateCommand.self,
                ]
            ),
            CommandGroup(name: "Backup and recovery", subcommands: [EtcdCommand.self, RecoverCommand.self]),
            CommandGroup(name: "Removal", subcommands: [DeleteCommand.self, ResetCommand.self]),
            CommandGroup(
                name: "Key rotation",
                subcommands: [PromoteCommand.self, TrustCommand.self, DistrustCommand.self, ImportCommand.self]
            ),
            CommandGroup(
                name: "Other",
                subcommands: [
                    ToolboxCommand.self, BundleCommand.self, AdoptCommand.self, CompletionCommand.self,
                    HelpersCommand.self, VersionCommand.self,
                ]
            ),
        ]
    )
}

/// A command that needs access to the outside world.
protocol ContextCommand: ParsableCommand, Sendable {
    func run(in context: CommandContext) async throws
}

/// Runs a command line and returns its exit code: 0 for success, 1 for an error, 2 if a check fails, such as
/// `validate`.
struct Runner: Sendable {
    var context: CommandContext
    /// The name or path by which the program was called.
    var program = "kopslite"
    var parse: @Sendable ([String]) throws -> any ParsableCommand = { try Root.parseAsRoot($0) }

    func run(_ typed: [String]) async -> Int32 {
        var context = self.context
        context.arguments = typed
        context.program = program
        do {
            context.dialect = try Dialect(program: program, environment: context.world.environment)
            let invocation = try Invocation(typed, in: context.dialect)
            context.usesKubectlContext = context.dialect.usesKubectlContext(for: invocation)
            for line in invocation.warnings { context.console.note("warning: \(line)") }
            if invocation.path.first != "helpers" {
                for line in FeatureFlags(in: context).warnings { context.console.note("warning: \(line)") }
            }
            let environment = context.world.environment
            let arguments = ProviderOptions.expanding(
                CompletionCommand.replacingOption(in: invocation.arguments, environment: environment),
                environment: environment
            )
            let unknown = Spelling.unknownCommand(in: arguments, of: Root.self as any ParsableCommand.Type) {
                ([$0._commandName] + $0.configuration.aliases, $0.configuration.subcommands)
            }
            if let unknown {
                throw CommandFailure(unknown.message, remedy: CommandHints.remedy(for: arguments) ?? unknown.remedy)
            }
            try CommandHints.refuseMissingNoun(in: arguments)
            var command = try parse(arguments)
            for line in IdleOptions(in: invocation, typed: typed, dialect: context.dialect).warnings {
                context.console.note("warning: \(line)")
            }
            if let command = command as? any ContextCommand {
                let display = ActivityDisplay(on: context.console)
                context.console = display.console
                context.showsFullPlans = (command as? any PlanningCommand)?.detail.full
                let level = invocation.verbosity.level(or: context.world.environment[Trace.variable])
                let trace = Trace(level: level) { [console = context.console] in console.note($0) }
                try await Trace.$current.withValue(trace) {
                    try await Activity.$listener.withValue(display) { try await command.run(in: context) }
                }
            } else {
                try command.run()
            }
            return 0
        } catch {
            return report(error, in: context.dialect)
        }
    }

    private func report(_ error: any Error, in dialect: Dialect) -> Int32 {
        if let failure = error as? CommandFailure {
            let absence = dialect == .kops ? failure.absence.map { "\($0): " } : nil
            for reason in failure.reasons { complain((absence ?? "") + reason) }
            failure.details.forEach(context.console.note)
            return failure.exitCode
        }
        if Root.exitCode(for: error) == .success {
            let text = HelpWriter(dialect: dialect, program: program).completed(Root.fullMessage(for: error))
            // Only a command that has nothing to run throws this; help that is asked for comes as another error.
            if error is CleanExit {
                context.console.note(HelpExamples.refusal(showing: text))
                return 1
            }
            context.console.output(text.withFinalNewline)
            return 0
        }
        // On a bad command line the parser would print its usage and exit with 64; here every error is one line and
        // exit code 1.
        if Root.exitCode(for: error) == .validationFailure {
            complain(usageLine(Root.message(for: error), full: Root.fullMessage(for: error)))
        } else {
            CommandFailure.lines(of: error).forEach(complain)
        }
        return 1
    }

    private func usageLine(_ message: String, full: String) -> String {
        let text = message.split(separator: "\n").map(String.init).joined(separator: " ")
        let hint = full.split(separator: "\n").last { $0.contains("See '") }
        guard let hint, let open = hint.firstIndex(of: "'"), let close = hint.lastIndex(of: "'"), open < close else {
            return text
        }
        let end = text.last == "." ? text.dropLast() : text[...]
        return "\(end)\(end.last == "?" ? " See" : "; see") \(hint[hint.index(after: open)..<close])"
    }

    private func complain(_ line: String) { context.console.note("error: \(line)") }
}

extension String {
    fileprivate var withFinalNewline: String { hasSuffix("\n") ? self : self + "\n" }
}

struct VersionCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Print the version and its commit."
    )

    @Flag(help: "Print only the version's number.")
    var short = false
    @OptionGroup(visibility: .hidden) var nameOption: NameOption
    @OptionGroup(visibility: .hidden) var state: StateOption

    func run(in context: CommandContext) async throws {
        let title = context.dialect == .kops ? "Client version:" : "kopslite"
        context.console.line(
            short ? Release.version : "\(title) \(Release.version) (git-\(String(cString: kopslite_commit())))"
        )
    }
}
