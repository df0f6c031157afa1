// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Machines
import StateStore

struct WatchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch",
        abstract: "Watch a cluster's machines.",
        subcommands: [WatchClusterCommand.self],
        defaultSubcommand: WatchClusterCommand.self
    )
}

struct WatchClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Show the status of every machine until interrupted.",
        discussion: """
            AGE is the time since a machine's last report. nodeup reports at boot and with each change. protokube runs \
            on control-plane machines and reports at least every \(Int(AgentStatus.heartbeat)) s; if it stops, the \
            machine is shown as silent and does not count as converged. Nor does one whose Node is not ready.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Flag(help: "Show the current status once and exit.")
    var once = false
    @Flag(help: "Exit once every machine has converged.")
    var untilConverged = false
    @Option(help: "Exit with an error after this time, such as 10m.")
    var timeout: DurationArgument?

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let cloud = Result { try context.world.cloud(named: cluster.cluster.spec.cloudProvider, for: repository) }
        var screen = WatchScreen(console: context.console)
        var elapsed = context.world.stopwatch()
        var watch = ChangeWatch()
        var outage: String?
        var troubles = NodeTroubles(of: cluster, in: repository, context)
        while true {
            let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
            // Machines report an untrusted head themselves.
            let head = try await unlessDamaged {
                try await repository.generations(of: cluster.name).head()?.head.generation ?? 0
            }
            var (launched, shortages): ([CloudInventory.Machine]?, [GroupShortage]) = (nil, [])
            do {
                launched = try await cloud.get().inventory(of: cluster.name).machines
                shortages = try await GroupShortage.all(of: cluster, among: launched ?? [], in: cloud.get())
                outage = nil
            } catch {
                // An outage is waited for; whoever has no access to the cloud goes by the reports.
                let reason = (error as? Failure)?.kind == .transient ? CommandFailure.reason(of: error) : nil
                if let reason, outage == nil { context.console.note("warning: the cloud does not answer: \(reason)") }
                outage = reason
            }
            var view = WatchView(
                cluster: cluster,
                board: board,
                head: head ?? 0,
                launched: launched,
                shortages: shortages,
                now: context.world.now
            )
            // Before that, the API server may not have started.
            if view.rows.contains(where: \.isConverged) { view.doubt(try await troubles.current()) }
            let change = FollowProgress(cluster: cluster, head: head ?? 0, board: board).change
            screen.show(view, summary: change.summary)
            if untilConverged, watch.isMoving(change, at: context.world.now) { elapsed = context.world.stopwatch() }
            if once || (untilConverged && view.isConverged && head != nil && outage == nil) { return }
            let left = timeout.map { $0.duration - elapsed() } ?? .seconds(1)
            guard left > .zero else { throw timedOut(view, of: cluster.name) }
            try await context.world.clock.sleep(for: min(.seconds(1), left))
        }
    }

    private func timedOut(_ view: WatchView, of cluster: String) -> CommandFailure {
        let rest = view.unfinished
        return CommandFailure(
            rest.isEmpty ? "timed out" : "timed out before these machines converged: \(rest)",
            remedy: rest.isEmpty ? nil : "see kopslite validate cluster \(cluster)"
        )
    }
}
