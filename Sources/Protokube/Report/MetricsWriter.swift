// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import Monitoring

/// Renews protokube's metrics beside the pipeline, whose steps may wait for the very thing that is to be reported.
struct MetricsWriter: Sendable {
    let machine: String
    let nodeState: NodeState
    let reporter: Reporter
    /// By the names of their etcd clusters.
    let members: [(name: String, runner: EtcdMemberRunner)]
    var file: MetricsFile

    mutating func pass() async {
        var health = await reporter.health
        for (name, runner) in members { health.etcd[name] = await runner.health() }
        await file.write(health.samples(of: machine, forHint { [nodeState] in try await nodeState.inputs() }))
    }

    /// Runs until the task is cancelled.
    func run(on clock: any Clock<Duration>) async {
        var writer = self
        while (try? await clock.sleep(for: .seconds(15))) != nil { await writer.pass() }
    }
}
