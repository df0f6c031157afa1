// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import StateStore

struct PreflightCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "preflight",
        abstract: "Check every read, write and download that a cluster's machines will need, before creating them.",
        discussion: """
            Uses the machines' own credentials if KOPSLITE_MACHINE_CREDENTIALS is set, otherwise yours, restricted to \
            what each role may do. Exit status: 0 if all checks passed, 2 if any failed.
            """
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let cluster = try await repository.resolved(try nameOption.resolve(clusterName, in: session))
        let checks = await session.preflight(repository, cluster).run()
        for trace in try RoleAccessCheck.traces(of: cluster.machines, in: ClusterLayout(clusterName: cluster.name)) {
            try? await repository.store.remove(trace, when: .always)
        }
        for check in checks {
            guard let failure = check.failure else {
                session.console.line("\(check.note)\t\(check.subject)")
                continue
            }
            session.console.line("FAILED\t\(check.subject): \(failure.message) [\(failure.code)]")
            if !failure.hint.isEmpty { session.console.line("\thint: \(failure.hint)") }
        }
        let failed = checks.count { $0.failure != nil }
        session.console.line()
        session.console.line("\(checks.count - failed) passed, \(failed) failed")
        guard failed == 0 else { throw CommandFailure(reasons: [], exitCode: 2) }
    }
}
