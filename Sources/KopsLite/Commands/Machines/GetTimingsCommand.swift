// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import Machines

struct GetTimings: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "timings",
        abstract: "Show where time was spent when a cluster's machines last started."
    )

    @OptionGroup var target: ClusterArguments

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store, withSpans: true)
        let ready = try await readyTimes(of: cluster, repository, context)
        let machines = try await context.world.cloud(named: cluster.cluster.spec.cloudProvider, for: repository)
            .inventory(
                of: cluster.name
            ).machines
        let rows = machines.sorted { $0.name < $1.name }.filter { !$0.isStopped }.map { machine in
            Waterfall.Machine(
                name: machine.name,
                launched: machine.launched,
                reports: board.reports.filter { $0.instance == machine.name },
                ready: ready[machine.name]
            )
        }
        context.console.line(Waterfall(machines: rows).text())
    }

    /// When each node last became Ready, by name; empty if the API server does not answer.
    private func readyTimes(
        of cluster: ResolvedCluster,
        _ repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> [String: Date] {
        let nodes = await forHint {
            try await context.world.kubeAPI(of: cluster, in: repository).items(at: "/api/v1/nodes")
        }
        var times: [String: Date] = [:]
        for node in nodes ?? [] {
            let condition = node["status"]?["conditions"]?.array?.first { $0["type"]?.string == "Ready" }
            guard condition?["status"]?.string == "True", let name = node["metadata"]?["name"]?.string,
                let text = condition?["lastTransitionTime"]?.string
            else { continue }
            times[name] = try? Date.ISO8601FormatStyle().parse(text)
        }
        return times
    }
}
