// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import NodeTasks
import SystemPackage

/// `status` shows the result of the last run, from the machine's own journal.
struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the result of the last run; needs no network.",
        discussion: "Exit status: 0 converged, 2 still running, 1 failed, interrupted or never run."
    )

    @Option(help: "Show the last run below this directory, as given to apply with --root.")
    var root = "/"

    func validate() throws {
        guard FilePath(root).isAbsolute else { throw ValidationError("--root needs an absolute path, not \"\(root)\"") }
    }

    func run() async throws {
        let node = LiveNode(root: FilePath(root))
        let history = try await RunHistory(on: node) { try RunLock.isHeld(below: FilePath(root), by: $0) }
        let report = try await report(on: node)
        guard history != nil || report != nil else {
            throw Failure(
                .permanent,
                code: "never-run",
                "nodeup has not run \(root == "/" ? "on this machine" : "below \(root)"): no \(RunJournal.path)",
                hint: "nodeup apply"
            )
        }
        Console.print([report.map(Self.text), history?.text].compactMap(\.self).joined(separator: "\n"))
        try Self.exit(history, report)
    }

    /// The report of a cluster's node; `nil` on any other machine.
    private func report(on node: LiveNode) async throws -> AgentStatus? {
        guard let bytes = try await node.readIfPresent(StatusReporter.journal) else { return nil }
        let journaled = try AgentStatus(parsing: bytes)
        return await StatusReporter.newest(on: node) ?? journaled
    }

    /// Exits with the status of the most recent of the two.
    private static func exit(_ history: RunHistory?, _ report: AgentStatus?) throws {
        let phase: RunHistory.Outcome
        if let report, report.updated >= history?.updated ?? .distantPast {
            phase = report.phase == .converged ? .converged : report.phase == .failed ? .failed : .running
        } else {
            phase = history?.outcome ?? .failed
        }
        switch phase {
        case .converged: if report?.faults.first != nil { throw ExitCode(1) }
        case .failed, .interrupted: throw ExitCode(1)
        case .running: throw ExitCode(2)
        }
    }

    static func text(_ status: AgentStatus) -> String {
        var lines = [
            "\(status.instance): \(status.phase.rawValue), \(status.activity)",
            "tasks: \(status.tasksDone) of \(status.tasksTotal) done, \(status.tasksChanged) changed",
        ]
        if let generation = status.generation { lines.append("generation: \(generation)") }
        if let kept = status.settingsGeneration, kept != status.generation {
            lines.append("settings: those of generation \(kept)")
        }
        if let failure = status.failure {
            lines.append("failure: \(failure.message) [\(failure.code)]")
            if !failure.hint.isEmpty { lines.append("hint: \(failure.hint)") }
        }
        if let health = status.health {
            lines.append("health: \(health.verdict.rawValue)")
            lines += (health.reasons + health.warnings).map { "  \($0.summary)" }
        }
        return lines.joined(separator: "\n")
    }
}
