// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Site
import StateStore

struct PreflightCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "preflight",
        abstract: "Check every read, write and download that a cluster's machines will need, before creating them.",
        discussion: """
            Uses the machines' own credentials if KOPSLITE_MACHINE_CREDENTIALS is set, otherwise yours, restricted to \
            what each role may do. Exit status: 0 if all checks passed, 2 if any failed.
            """
    )

    @OptionGroup var target: ClusterArguments

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let checks = try await Preflight.run(for: cluster, in: repository, context.world)
        for check in checks {
            guard let failure = check.failure else {
                context.console.line("\(check.note)\t\(check.subject)")
                continue
            }
            context.console.line("FAILED\t\(check.subject): \(failure.message) [\(failure.code)]")
            if !failure.hint.isEmpty { context.console.line("\thint: \(failure.hint)") }
        }
        let failed = checks.count { $0.failure != nil }
        context.console.line()
        context.console.line("\(checks.count - failed) passed, \(failed) failed")
        guard failed == 0 else { throw CommandFailure(reasons: [], exitCode: 2) }
    }
}
