// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import HTTP
import NodeBuilders
import NodeOS
import SystemPackage

/// `monitor` tells the cluster's monitoring how this machine is.
struct MonitorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "monitor",
        abstract: "Check whether this machine works, and keep its metrics and conditions up to date, until stopped.",
        discussion: "nodeup-monitor.service runs this. The metrics are in /run/kopslite/metrics/nodeup.prom."
    )

    func run() async throws {
        try Nodeup.requireRoot()
        let (node, http, clock) = (LiveNode(), CurlClient(), ContinuousClock())
        _ = try await SealedInputs.required(on: node, by: "monitor", for: "there is nothing to report")
        var monitor = MachineMonitor(
            node: node,
            log: { Console.error("nodeup: \($0)") },
            client: { try await $0.apiClient(on: node, http: http) }
        )
        var watch = HealthWatch(
            node: node,
            lock: { try RunLock.look(below: "/") },
            context: { ProbeContext(required: try NodeRequirements($0), node: node) }
        )
        let start = clock.now
        var nextMetrics = Duration.zero
        while true {
            do {
                try await watch.pass(elapsed: start.duration(to: clock.now))
            } catch {
                Console.error(ErrorReport(error).text(usage: nil))
            }
            let elapsed = start.duration(to: clock.now)
            if elapsed >= nextMetrics {
                nextMetrics = elapsed + MachineMonitor.interval
                await monitor.pass(at: Date(), elapsed: elapsed)
            }
            try await clock.sleep(for: watch.awaitsFirstPass ? Duration.seconds(2) : MachineMonitor.interval)
        }
    }
}
