// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Convergence
import Core
import Glibc
import NodeAPI
import NodeOS
import NodeTasks

/// `apply` acquires the state, converges the machine and reports.
struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Converge this machine.",
        discussion: "Reads the cluster's state store or, with --tasks, a list of tasks that needs no cluster."
    )

    @OptionGroup var source: SourceOptions
    @OptionGroup var output: OutputOptions

    @Option(help: "Change nothing unless the plan has this digest, as printed by `nodeup plan`.")
    var expectPlan: String?

    @Option(help: "Number of tasks to run in parallel.")
    var jobs = ConvergeOptions().width

    @Flag(help: "Leave changes that pods would not survive to a manual run, as nodeup.service does.")
    var unattended = false

    func validate() throws {
        if unattended, source.tasksFile != nil { throw ValidationError("--unattended cannot be used with --tasks") }
        guard jobs >= 1 else { throw ValidationError("--jobs must be at least 1, not \(jobs)") }
        guard expectPlan?.isSHA256 ?? true else {
            throw ValidationError("--expect-plan needs the 64 hex digits at the end of `nodeup plan`'s output")
        }
    }

    func run() async throws {
        // Before taking the lock, which creates a file: a refused command must leave nothing behind.
        let run = try source.tasksRun()?.prepared()
        // Runs for a cluster all have the same goal, so one can wait for another; runs of task lists may not.
        let wait: ((String) -> Void)? = if run == nil { { Console.error("nodeup: \($0)") } } else { nil }
        let lock = try RunLock.acquire(below: source.rootPath, waiting: wait)
        defer { lock.release() }
        let request = ListRun.Request(prunes: source.prune, expected: expectPlan)
        let options = ConvergeOptions(width: jobs)
        var result = RunResult()
        if let run {
            result.report = try await run.converge(request, pid: getpid(), options: options, observer: WaitPrinter())
        } else {
            result = try await NodeRun(configFile: source.configPath, isAttended: !unattended)
                .converge(request, options: options)
        }
        if let report = result.report {
            Console.print(unattended && output.output == .text ? report.logText : try output.render(report))
        }
        if let error = result.error(isAttended: !unattended) { throw error }
        if result.report?.failed == true { throw ExitCode(1) }
        if let rollback = result.failure { Console.error(ErrorReport(rollback).text(usage: nil)) }
        if let health = result.health, !unattended {
            for doubt in health.reasons + health.warnings { Console.error("nodeup: warning: \(doubt.summary)") }
        }
    }
}
