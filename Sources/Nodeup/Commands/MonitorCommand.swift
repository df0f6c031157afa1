// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// `monitor` tells the cluster's monitoring how this machine is.
struct MonitorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "monitor",
        abstract: "Check whether this machine works, and keep its metrics and conditions up to date, until stopped.",
        discussion: """
            nodeup-monitor.service runs this. The metrics are in /run/kopslite/metrics/nodeup.prom. It also starts \
            nodeup-follow.service when the API server tells of a new generation or of this machine's turn.
            """
    )

    func run() async throws {
        try Nodeup.requireRoot()
        let (node, http, clock) = (LiveNode(), CurlClient(), ContinuousClock())
        let inputs = try await SealedInputs.required(on: node, by: "monitor", for: "there is nothing to report")
        async let _ = RenewalKey.keepPublished(of: inputs, on: node, clock: clock)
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
        let copies = watch.copies
        async let _ = Self.watchAPI(of: inputs, on: node, for: copies)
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
                await monitor.pass(at: Date(), elapsed: elapsed, kubeletStart: watch.kubeletStart)
            }
            try await clock.sleep(for: watch.awaitsFirstPass ? Duration.seconds(2) : MachineMonitor.interval)
        }
    }

    private static func watchAPI(of inputs: NodeInputs, on node: LiveNode, for copies: CopyWatch) async {
        let clock = ContinuousClock()
        // A machine that joins has no time to spare for attempts that cannot work yet.
        while true {
            do {
                _ = try await inputs.nodeIdentity(on: node)
                break
            } catch {
                guard (try? await clock.sleep(for: .seconds(2))) != nil else { return }
            }
        }
        // Each connection has a client of its own, as in `nodeup network`, and the authorities of the day.
        let client: @Sendable () async throws -> KubeClient = {
            try await (SealedInputs.read(from: node) ?? inputs).apiClient(on: node, http: CurlClient())
        }
        async let _ = copies.run(on: inputs.boot.instance, client: client)
        await DoorbellRun(
            node: node,
            watch: DoorbellWatch(of: inputs.boot.instance, client: client),
            role: inputs.config.role,
            clock: clock,
            lock: { try RunLock.look(below: "/") },
            log: { Console.error("nodeup: \($0)") }
        ).run()
    }
}
