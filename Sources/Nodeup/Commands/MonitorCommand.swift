// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import HTTP
import NodeOS

/// `monitor` tells the cluster's monitoring how this machine is.
struct MonitorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "monitor",
        abstract: "Keep this machine's metrics and its Node's conditions up to date, until stopped.",
        discussion: "nodeup-monitor.service runs this. The metrics are in /run/kopslite/metrics/nodeup.prom."
    )

    func run() async throws {
        try Nodeup.requireRoot()
        let (node, http, clock) = (LiveNode(), CurlClient(), ContinuousClock())
        _ = try await SealedInputs.required(on: node, by: "monitor", for: "there is nothing to report")
        var monitor = MachineMonitor(
            node: node,
            log: { Console.error("nodeup: \($0)") },
            client: { try await LiveNodeRegistry(inputs: $0, node: node, http: http).client() }
        )
        let start = clock.now
        while true {
            await monitor.pass(at: Date(), elapsed: start.duration(to: clock.now))
            try await clock.sleep(for: MachineMonitor.interval)
        }
    }
}
